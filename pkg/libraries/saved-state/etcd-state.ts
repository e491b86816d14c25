import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Features } from '../../api/features/features.ts';
import { dataVersionKey, dataVersionResource, versionOfRecord } from '../../apiserver/storage/data-version.ts';
import { parseKeyText, storeKey } from '../../apiserver/storage/keys.ts';
import type { StorageResource } from '../../apiserver/storage/storage.ts';
import { createValueCodec } from '../../apiserver/storage/value-codec.ts';
import { errorMessage } from '../../base/errors.ts';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';
import { Store } from '../../etcd/mvcc/store.ts';
import { keyBytes, keyOfBytes, type Version } from '../../etcd/mvcc/types.ts';
import { decodeDatabase, DatabaseFormat, hasDigest, verifyDigest } from '../../etcd/snapshot/database-format.ts';
import { initialMembersOf } from '../../etcd/snapshot/membership.ts';
import { builtInResources, customResource, StateBuilder, type SavedState, featuresForReading } from './saved-state.ts';

const codec = createValueCodec('application/vnd.kubernetes.protobuf');
const definitionsPrefix = '/apiextensions.k8s.io/customresourcedefinitions/';
const versionPath = storeKey(dataVersionResource, dataVersionKey).replace('/registry', '');
/** The API server's internal keys: allocated addresses and ports, server leases, and the last compaction. */
const internal = /^\/(ranges|masterleases|peerserverleases)\/|^compact_rev_key$/;

interface StoredValue {
  /** The key without the storage prefix, which is usually /registry. A key of one part has no prefix. */
  readonly path: string;
  readonly value: Buffer;
}

function valuesOf(versions: readonly Version[]): readonly StoredValue[] {
  return versions.map(({ key, value }) => ({
    path: keyBytes(key)
      .toString()
      .replace(/^\/?[^/]+(?=\/)/, ''),
    value,
  }));
}

/** Finds the resource of a key. The name, and the namespace if any, follow the resource's prefix. */
function resourceOf(path: string, resources: ReadonlyMap<string, StorageResource>): StorageResource | undefined {
  const cut = path.lastIndexOf('/');
  const resource = resources.get(path.slice(0, cut));
  if (resource?.namespaced === false) return resource;
  const namespaced = resources.get(path.slice(0, path.lastIndexOf('/', cut - 1)));
  return namespaced?.namespaced === true ? namespaced : undefined;
}

/**
 * Reads an etcd 3.x snapshot, or the "db" file of a stopped member. Throws SnapshotError if the file is corrupt.
 * Secrets are kept unless they are encrypted.
 */
export function readEtcdState(name: string, bytes: Buffer, features?: Features): SavedState {
  const source = {
    name,
    size: bytes.length,
    read: (at: number, length: number) => bytes.subarray(at, at + length),
  };
  if (hasDigest(source)) verifyDigest(source);
  const store = new Store(() => undefined);
  store.restore(decodeDatabase(source).store);
  return stateOfStore(store, features);
}

/** Decodes the API objects in a key-value store. */
export function stateOfStore(store: Store, features?: Features): SavedState {
  const all = valuesOf(store.range({ key: '', end: '', revision: 0, limit: 0 }).versions);
  const record = all.find(({ path }) => path === versionPath);
  const version = versionOfRecord(record && codec.decode(dataVersionResource, record.path, record.value));
  const values = all.filter((value) => value !== record);
  const resources = new Map(
    builtInResources(featuresForReading(version, features))
      .stored()
      .map((resource) => [resource.prefix.replace('/registry', ''), resource]),
  );
  const builder = new StateBuilder();
  const add = ({ path, value }: StoredValue): void => {
    const resource = resourceOf(path, resources);
    const key = resource && parseKeyText(resource, path.slice(resource.prefix.length - '/registry'.length + 1));
    if (resource === undefined || key === undefined) {
      if (!internal.test(path)) builder.leaveOut(path, 'the API server does not serve this resource');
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
  // CRDs come first, because they define the key prefixes of custom resources.
  for (const value of values) if (value.path.startsWith(definitionsPrefix)) add(value);
  for (const value of values) if (!value.path.startsWith(definitionsPrefix)) add(value);
  return builder.build(version);
}

/** Encodes the objects as an etcd snapshot, which etcdutl can restore for any kube-apiserver. */
export async function writeEtcdState(snapshot: MemorySnapshot): Promise<Buffer> {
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
