import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { RuntimeHandler } from '../../cri/client/messages.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';
import { type IdRange, parseSubordinateIds, subordinateIds } from './id-ranges.ts';
import { UserNamespaces } from './user-namespaces.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

const unit = 65_536;
const supporting: readonly RuntimeHandler[] = [
  { name: '', userNamespaces: true },
  { name: 'runc', userNamespaces: true },
  { name: 'runsc', userNamespaces: false },
];
let podsDir: string;
beforeEach(() => {
  podsDir = temporaryDirectory('userns-');
});

async function namespaces(ids?: IdRange, mappedIds?: number): Promise<UserNamespaces> {
  const made = new UserNamespaces({
    podsDir,
    idsPerPod: unit,
    podsMax: 3,
    mappedIds,
    ids: async () => Promise.resolve(ids),
    handlers: () => supporting,
  });
  await made.load();
  return made;
}

async function firstId(from: UserNamespaces, uid: string): Promise<number | undefined> {
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { uid },
    spec: { containers: [], hostUsers: false },
    status: {},
  };
  return (await from.of(pod, async () => Promise.resolve(''))).uids?.[0]?.host_id;
}

describe('pod ID ranges', () => {
  test('never overlap, even after a restart, and are reused after a pod is removed', async () => {
    const first = await namespaces();
    expect([await firstId(first, 'a'), await firstId(first, 'b'), await firstId(first, 'a')]).toEqual([
      unit,
      2 * unit,
      unit,
    ]);
    const mapping = [{ hostId: unit, containerId: 0, length: unit }];
    expect(JSON.parse(readFileSync(path.join(podsDir, 'a/userns'), 'utf8'))).toEqual({
      uidMappings: mapping,
      gidMappings: mapping,
    });
    const next = await namespaces();
    expect([await firstId(next, 'c'), await firstId(next, 'b')]).toEqual([3 * unit, 2 * unit]);
    await expect(firstId(next, 'd')).rejects.toThrow('could not find an empty slot to allocate a user namespace');
    rmSync(path.join(podsDir, 'a'), { recursive: true });
    next.release('a');
    expect(await firstId(next, 'd')).toBe(unit);
  });

  test.each([
    [{ first: 5 * unit, count: 3 * unit }, undefined],
    [{ first: 5 * unit + 1, count: 3 * unit }, `assigned ID ${5 * unit + 1} is not a multiple of ${unit}`],
    [{ first: 0, count: 3 * unit }, `assigned ID 0 must be greater or equal to ${unit}`],
    [{ first: unit, count: 3 * unit + 1 }, `assigned IDs length ${3 * unit + 1} is not a multiple of ${unit}`],
    [{ first: unit, count: 2 * unit }, 'assigned IDs are not enough to support 3 pods'],
  ])('come from a configured range: %j', async (ids, problem) => {
    if (problem === undefined) expect(await firstId(await namespaces(ids), 'a')).toBe(ids.first);
    else await expect(namespaces(ids)).rejects.toThrow(`create user namespace manager: kubelet user ${problem}`);
  });

  test.each([
    ['{', 'invalid user namespace mappings file of pod a'],
    [JSON.stringify({ uidMappings: [], gidMappings: [] }), 'invalid user namespace configuration of pod a'],
    [
      JSON.stringify({
        uidMappings: [{ hostId: unit, containerId: 0, length: unit }],
        gidMappings: [{ hostId: 0, containerId: 0, length: unit }],
      }),
      'invalid user namespace configuration of pod a',
    ],
  ])('are never guessed from a corrupt file: %s', async (content, problem) => {
    mkdirSync(path.join(podsDir, 'a'));
    writeFileSync(path.join(podsDir, 'a/userns'), content);
    await expect(namespaces()).rejects.toThrow(problem);
  });

  test.each([1, unit + 1])('are refused on a rootless node with %d IDs, with the reason', async (mappedIds) => {
    await expect(firstId(await namespaces(undefined, mappedIds), 'a')).rejects.toThrow(
      'the pod needs the IDs 65536 to 131071, which a rootless node lacks; create the cluster as root',
    );
  });

  test('come from the user kubelet, if there is one', async () => {
    const passwd = path.join(podsDir, 'passwd');
    writeFileSync(passwd, 'root:x:0:0:root:/root:/bin/bash\n');
    expect(await subordinateIds(passwd)).toBeUndefined();
    expect(parseSubordinateIds('0: kubelet 65536 7208960\n')).toEqual({ first: 65_536, count: 7_208_960 });
    for (const range of ['4294967296 65536', '65536 4294967296'])
      expect(() => parseSubordinateIds(`0: kubelet ${range}`)).toThrow('at most 32 bits');
    expect(() => parseSubordinateIds('0: kubelet 65536 65536\n1: kubelet 262144 65536\n')).toThrow(
      'expected one range',
    );
  });
});

describe('a pod with hostUsers: false', () => {
  let rig: KubeletRig;
  beforeEach(async () => {
    rig = new KubeletRig();
    await rig.prepare();
  });
  afterEach(async () => rig.end());

  test('runs in its own user namespace, with ID-mapped mounts', async () => {
    rig.runtime.handlers = supporting;
    rig.startKubelet();
    rig.run('own', { hostUsers: false, volumes: [{ name: 'v', emptyDir: {} }] });
    rig.run('shared');
    await rig.until('both run', () => rig.isReady('own') && rig.isReady('shared'));
    const ids = [{ host_id: unit, container_id: 0, length: unit }];
    const options = rig.runtime.sandboxConfigs.map(({ metadata, linux }) => [
      metadata.name,
      linux.security_context.namespace_options?.userns_options,
    ]);
    expect(Object.fromEntries(options)).toEqual({
      own: { mode: 'POD', uids: ids, gids: ids },
      shared: { mode: 'NODE' },
    });
    const [container] = rig.runtime.named('own');
    expect(container?.config.linux.security_context.namespace_options?.userns_options).toEqual({
      mode: 'POD',
      uids: ids,
      gids: ids,
    });
    expect(container?.config.mounts.length).toBeGreaterThan(0);
    for (const { uidMappings, gidMappings } of container?.config.mounts ?? [])
      expect([uidMappings, gidMappings]).toEqual([ids, ids]);
    expect(rig.runtime.named('shared')[0]?.config.mounts[0]?.uidMappings).toBeUndefined();
  });

  test('has unmapped image volumes, because the kernel cannot ID-map an overlay', async () => {
    rig.runtime.handlers = supporting;
    rig.startKubelet();
    const volumeMounts = [{ name: 'i', mountPath: '/image' }];
    rig.run('own', {
      hostUsers: false,
      containers: [{ name: 'own', image: 'busybox:1', volumeMounts }],
      volumes: [{ name: 'i', image: { reference: 'nginx:1' } }],
    });
    await rig.until('it runs', () => rig.isReady('own'));
    const mounts = rig.runtime.named('own')[0]?.config.mounts ?? [];
    expect(mounts.filter(({ uidMappings }) => uidMappings?.length === 0).map(({ container_path: at }) => at)).toEqual([
      '/image',
    ]);
  });

  test('fails with a reason on a runtime without the feature', async () => {
    rig.runtime.handlers = [];
    rig.startKubelet();
    rig.run('own', { hostUsers: false });
    const event =
      "FailedCreatePodSandBox: Failed to create pod sandbox: can't set `spec.hostUsers: false`, runtime does not support user namespaces";
    await rig.until('it says why', () => rig.events.includes(event));
    expect(rig.runtime.sandboxConfigs.filter(({ metadata }) => metadata.name === 'own')).toEqual([]);
  });
});
