import { mkdirSync, readdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { NodeRestriction } from '../../../pkg/apiserver/admission/node-restriction.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { objectPath } from '../../../pkg/client/resource.ts';
import { pods } from '../../../pkg/client/resources.ts';
import { statefulPod, templateOf } from '../../../pkg/controller/statefulset/stateful-pod.ts';
import type { ControllerRevision, StatefulSet } from '../../../pkg/generated/types/apps-v1.ts';
import type { Container, Pod } from '../../../pkg/generated/types/core-v1.ts';
import { seccompProfile } from '../../../pkg/kubelet/pod/sandbox-config.ts';
import { containerSecurity } from '../../../pkg/kubelet/pod/security.ts';
import type { RuntimeCache } from '../../../pkg/kubelet/observed/runtime-cache.ts';
import { chooseLog } from '../../../pkg/kubelet/server/log-request.ts';
import { containerMounts, type MountInputs } from '../../../pkg/kubelet/runtime/container-mounts.ts';
import { type BindMounter, bindSubPath } from '../../../pkg/kubelet/volumes/sub-path.ts';

let root: string;
beforeEach(() => {
  root = temporaryDirectory('advisories-');
});

test.each(['x/proxy', 'x%2Fproxy', '..', '.', 'a/../../services/x/proxy'])(
  'an owner reference name like %j does not redirect requests or credentials',
  (name) => {
    expect(() => objectPath(pods, { namespace: 'default', name })).toThrow('invalid resource name');
  },
);

test('a node cannot set its own owner references or create pods with devices', async () => {
  const found = { object: { metadata: { uid: 'n' } } };
  const storage = { get: async () => Promise.resolve(found) };
  const rules = new NodeRestriction({} as never, { storage } as never);
  const write = async (resource: string, operation: string, object: object, oldObject?: object): Promise<unknown> =>
    rules.mutate({
      ...{ resource, operation, object, oldObject, group: '', subresource: '', namespace: '', name: 'w1' },
      user: { name: 'system:node:w1', groups: ['system:nodes'] },
    } as never);
  const node = { metadata: { name: 'w1' } };
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name: 'w1', uid: 'n', controller: true }];
  await expect(write('nodes', 'UPDATE', { metadata: { name: 'w1', ownerReferences } }, node)).rejects.toThrow(
    'is not allowed to modify ownerReferences',
  );
  const annotations = { 'kubernetes.io/config.mirror': 'x' };
  const mirror = (spec: object): object => ({
    metadata: { name: 'm', annotations, ownerReferences },
    spec: { nodeName: 'w1', containers: [], ...spec },
  });
  await expect(write('pods', 'CREATE', mirror({}))).resolves.toBeDefined();
  const resourceClaims = [{ name: 'gpu', resourceClaimName: 'of-others' }];
  await expect(write('pods', 'CREATE', mirror({ resourceClaims }))).rejects.toThrow('resourceclaim');
});

test('a user-written revision cannot create a pod in another namespace', () => {
  const set = {
    metadata: { name: 'db', namespace: 'mine', uid: 'u' },
    spec: { selector: {} },
  } as unknown as StatefulSet;
  const metadata = { name: 'other', namespace: 'kube-system', ownerReferences: [{ uid: 'other' }] };
  const revision = {
    data: { metadata, spec: { template: { $patch: 'replace', metadata, spec: { containers: [] } } } },
  } as unknown as ControllerRevision;
  const made = statefulPod(set, templateOf(revision), 0, 'r');
  expect(made.metadata).toMatchObject({ namespace: 'mine', name: 'db-0', ownerReferences: [{ uid: 'u' }] });
});

test('a profile without a name is rejected, not treated as unconfined', () => {
  expect(() => seccompProfile({ type: 'Localhost' }, '/seccomp')).toThrow('localhostProfile must be set');
  const securityContext = { appArmorProfile: { type: 'Localhost', localhostProfile: '' } } as const;
  const container: Container = { name: 'c', securityContext };
  const pod = { metadata: {}, spec: { containers: [container] } } as unknown as Pod;
  const settings = { seccompRoot: '/seccomp', seccompDefault: false } as never;
  expect(() => containerSecurity(pod, container, { uid: 1, username: '' }, settings)).toThrow('must be set');
});

test('volumes that the kubelet writes are read-only in containers, whatever the mount says', async () => {
  const names = ['config', 'secret', 'fields', 'all'];
  const volumes = [{ configMap: {} }, { secret: {} }, { downwardAPI: {} }, { projected: {} }];
  const container = {
    name: 'c',
    terminationMessagePath: '',
    volumeMounts: names.map((name) => ({ name, mountPath: `/${name}`, readOnly: false })),
  } as unknown as Container;
  const spec = {
    hostNetwork: true,
    containers: [container],
    volumes: volumes.map((each, i) => ({ name: names[i], ...each })),
  };
  const mounts = await containerMounts({
    pod: { metadata: {}, spec } as unknown as Pod,
    container,
    volumes: new Map(names.map((name) => [name, root])),
    images: new Map(),
    environment: new Map(),
    podFolder: root,
  } as unknown as MountInputs);
  expect(mounts.map(({ readonly }) => readonly)).toEqual([true, true, true, true]);
});

test('a container that swaps a directory for a symlink cannot create a directory outside the volume', async () => {
  const [volume, outside] = [path.join(root, 'volume'), path.join(root, 'outside')];
  for (const folder of [volume, outside]) mkdirSync(folder);
  const [shared, aside] = [path.join(volume, 'a'), path.join(volume, 'aside')];
  const mounter: BindMounter = {
    below: async () => Promise.resolve([]),
    bind: async () => Promise.resolve(),
    unmount: async () => Promise.resolve(),
  };
  let isOver = false;
  const turn = async (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));
  // The kubelet recreates the directory whenever it is missing.
  const trySwap = (): void => {
    rmSync(aside, { recursive: true, force: true });
    renameSync(shared, aside);
    try {
      symlinkSync(outside, shared);
    } catch (err) {
      expect(err).toMatchObject({ code: 'EEXIST' });
    }
  };
  const swapping = (async (): Promise<void> => {
    while (!isOver) {
      rmSync(shared, { recursive: true, force: true });
      mkdirSync(shared, { recursive: true });
      await turn();
      trySwap();
      await turn();
    }
  })();
  for (let i = 0; i < 300; i++)
    await bindSubPath(volume, `a/made-${i}`, path.join(root, 'target'), mounter).catch(() => undefined);
  isOver = true;
  await swapping;
  expect(readdirSync(outside)).toEqual([]);
});

test("a container always runs as its image's user, even if the image is already present", () => {
  const container: Container = { name: 'c' };
  const pod = { metadata: {}, spec: { containers: [container] } } as unknown as Pod;
  const user = (uid: number | undefined, username: string): unknown =>
    containerSecurity(pod, container, { uid, username }, { seccompRoot: '', seccompDefault: false } as never);
  expect(user(1000, '')).toMatchObject({ run_as_user: { value: 1000 } });
  expect(user(undefined, 'web')).toMatchObject({ run_as_username: 'web' });
});

test('the container name in a request cannot select another log', () => {
  const pod = { metadata: { name: 'p', uid: 'u' }, spec: { containers: [{ name: 'c' }] } } as unknown as Pod;
  const log = { name: 'c', logPath: '/logs/c/0.log', state: 'CONTAINER_RUNNING' };
  const cache = { get: () => ({ containers: [log] }) } as unknown as RuntimeCache;
  expect(chooseLog(pod, 'c', false, { cache, logsDir: '/logs' }).file).toBe('/logs/c/0.log');
  for (const name of ['../other/c', 'c/../../other', ''])
    expect(() => chooseLog(pod, name, false, { cache, logsDir: '/logs' })).toThrow();
});
