import { setImmediate as nextTurn } from 'node:timers/promises';
import { parseKeyText } from '../../../pkg/apiserver/storage/keys.ts';
import type { StorageResource } from '../../../pkg/apiserver/storage/storage.ts';
import { createValueCodec } from '../../../pkg/apiserver/storage/value-codec.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import type { Snapshot } from '../../../pkg/embedded/control-plane.ts';
import { Store } from '../../../pkg/etcd/mvcc/store.ts';
import { keyBytes, keyOfBytes, type Version } from '../../../pkg/etcd/mvcc/types.ts';
import { decodeDatabase, DatabaseFormat, hasDigest, verifyDigest } from '../../../pkg/etcd/snapshot/database-format.ts';
import { initialMembersOf } from '../../../pkg/etcd/snapshot/membership.ts';
import {
  builtInResources,
  customResource,
  StateBuilder,
  type SavedState,
} from '../../../pkg/embedded/state/saved-state.ts';

const codec = createValueCodec('application/vnd.kubernetes.protobuf');
const definitionsPrefix = '/apiextensions.k8s.io/customresourcedefinitions/';
/** What API servers keep for themselves: which addresses and ports are taken, and which servers there are. */
const internal = /^\/(ranges|masterleases|peerserverleases)\//;

interface StoredValue {
  /** Without the prefix of the cluster, /registry in most. */
  readonly path: string;
  readonly value: Buffer;
}

function valuesOf(versions: readonly Version[]): readonly StoredValue[] {
  return versions.map(({ key, value }) => ({
    path: keyBytes(key)
      .toString()
      .replace(/^\/?[^/]+/, ''),
    value,
  }));
}

/** The resource whose prefix the path has: objects are one or two segments below it. */
function resourceOf(path: string, resources: ReadonlyMap<string, StorageResource>): StorageResource | undefined {
  const cut = path.lastIndexOf('/');
  const resource = resources.get(path.slice(0, cut));
  if (resource?.namespaced === false) return resource;
  const namespaced = resources.get(path.slice(0, path.lastIndexOf('/', cut - 1)));
  return namespaced?.namespaced === true ? namespaced : undefined;
}

/**
 * Reads a snapshot of `etcdctl snapshot save`, by any etcd 3.x, or the file "db" of a member that has stopped. Throws
 * SnapshotError when the file is damaged. Secrets stay as they are; encrypted ones are left out.
 */
export function readEtcdState(name: string, bytes: Buffer): SavedState {
  const source = {
    name,
    size: bytes.length,
    read: (at: number, length: number) => bytes.subarray(at, at + length),
  };
  if (hasDigest(source)) verifyDigest(source);
  const store = new Store(() => undefined);
  store.restore(decodeDatabase(source).store);
  const values = valuesOf(store.range({ key: '', end: '', revision: 0, limit: 0 }).versions);
  const resources = new Map(
    builtInResources()
      .stored()
      .map((resource) => [resource.prefix.replace('/registry', ''), resource]),
  );
  const builder = new StateBuilder();
  const add = ({ path, value }: StoredValue): void => {
    const resource = resourceOf(path, resources);
    const key = resource && parseKeyText(resource, path.slice(resource.prefix.length - '/registry'.length + 1));
    if (resource === undefined || key === undefined) {
      if (!internal.test(path)) builder.leaveOut(path, 'this server has no such resource');
      return;
    }
    try {
      const object = codec.decode(resource, path, value);
      builder.add(resource, key, object);
      if (!path.startsWith(definitionsPrefix)) return;
      const custom = customResource(object);
      resources.set(custom.prefix.replace('/registry', ''), custom);
    } catch (err) {
      builder.leaveOut(path, errorMessage(err));
    }
  };
  // Definitions say where the objects of their kinds are.
  for (const value of values) if (value.path.startsWith(definitionsPrefix)) add(value);
  for (const value of values) if (!value.path.startsWith(definitionsPrefix)) add(value);
  return builder.build();
}

/** The same form: etcdutl restores it, and a kube-apiserver on that store serves it. */
export async function writeEtcdState(snapshot: Snapshot): Promise<Buffer> {
  const store = new Store(() => undefined);
  for (const { resource, items } of snapshot.values()) {
    for (const [key, { object }] of items)
      store.write((txn) => txn.put(keyOfBytes(Buffer.from(key)), codec.encode(resource, key, object), 0n));
    await nextTurn();
  }
  const { members } = initialMembersOf(new Map([['default', ['http://localhost:2380']]]), 'control-plane');
  const conf = {
    voters: members.map(({ id }) => id),
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  const chunks: Buffer[] = [];
  const state = {
    mark: { index: store.revision, term: 1, conf },
    store: store.capture(),
    leases: [],
    members,
    removed: [],
    alarms: [],
    clusterVersion: '3.6.0',
  };
  for await (const chunk of new DatabaseFormat(() => nextTurn()).encode(state)) chunks.push(chunk);
  return Buffer.concat(chunks);
}
