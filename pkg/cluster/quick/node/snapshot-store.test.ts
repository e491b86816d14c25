import { VirtualClock } from '../../../base/clock.ts';
import type { Snapshot } from '../../../embedded/control-plane.ts';
import { listedImages, partialImages } from '../../images/ctr-tables.ts';
import { podGroups } from './pod-processes.ts';
import { SnapshotStore } from './snapshot-store.ts';
import { snapshotOf } from '../../../snapshot/testing/snapshot-of.ts';

const state = (...uids: readonly string[]): Snapshot =>
  snapshotOf('pods', ...uids.map((uid) => ({ metadata: { name: uid, uid }, spec: { containers: [{ name: 'c' }] } })));

function rig(): {
  readonly states: SnapshotStore;
  readonly living: Map<string, number[]>;
  readonly clock: VirtualClock;
  set(next: Snapshot): void;
} {
  let now = state('old');
  const living = new Map<string, number[]>();
  const controlPlane = {
    snapshot: () => now,
    restore: (next: Snapshot) => {
      now = next;
      return Promise.resolve();
    },
  };
  const processes = {
    list: (group: string) => living.get(group) ?? [],
    exists: () => false,
    kill: (pid: number) => {
      for (const [group, pids] of living)
        living.set(
          group,
          pids.filter((other) => other !== pid),
        );
    },
    isRunning: (pid: number) => [...living.values()].flat().includes(pid),
  };
  const clock = new VirtualClock();
  const states = new SnapshotStore({ controlPlane, processes, clock });
  return { states, living, clock, set: (next) => (now = next) };
}

test('a reset kills the processes of new pods and keeps those of pods in the snapshot', async () => {
  const { states, living, set } = rig();
  living.set('/kubepods/besteffort/podold', [1]).set('/kubepods/besteffort/podnew', [2, 3]);
  set(state('old', 'new'));
  const name = states.take();
  expect(await states.restore('initial')).toBe(true);
  expect([...living.values()]).toEqual([[1], []]);
  expect(await states.restore(name)).toBe(true);
  expect(states.forget(name)).toBe(true);
  expect(await states.restore(name)).toBe(false);
  expect(states.forget('initial')).toBe(false);
});

test('a container that starts just after a reset is killed too', async () => {
  const { states, living, clock, set } = rig();
  set(state('old', 'new'));
  await states.restore('initial');
  await clock.advanceAsync(1_000);
  living.set('/kubepods/besteffort/podnew', [2]);
  await clock.advanceAsync(1_000);
  expect(living.get('/kubepods/besteffort/podnew')).toEqual([]);
});

test('a pod that a later restore brings back is not killed', async () => {
  const { states, living, clock, set } = rig();
  set(state('old', 'new'));
  const name = states.take();
  await states.restore('initial');
  await states.restore(name);
  living.set('/kubepods/besteffort/podnew', [2]);
  await clock.advanceAsync(10_000);
  expect(living.get('/kubepods/besteffort/podnew')).toEqual([2]);
});

test('a pod is found in the cgroup of its QoS class', () => {
  expect([...podGroups(state('u'))]).toEqual([['u', '/kubepods/besteffort/podu']]);
});

test("containerd's image list is indexed by name", () => {
  const table = `REF TYPE DIGEST SIZE PLATFORMS LABELS
docker.io/library/hello:latest application/vnd.docker.distribution.manifest.v2+json sha256:aa 1.9 MiB linux/amd64 io.cri-containerd.image=managed
sha256:bb application/vnd.docker.distribution.manifest.v2+json sha256:aa 1.9 MiB linux/amd64 -`;
  expect(listedImages(table)).toEqual([
    {
      mediaType: 'application/vnd.docker.distribution.manifest.v2+json',
      digest: 'sha256:aa',
      annotations: { 'io.containerd.image.name': 'docker.io/library/hello:latest' },
    },
  ]);
});

test('incomplete images are detected', () => {
  const table = `REF                   TYPE          DIGEST     STATUS           SIZE            UNPACKED
docker.io/library/a:1 application/x sha256:aa  complete (3/3)   1.1 MiB/1.1 MiB true
docker.io/library/b:1 application/x sha256:bb  incomplete (2/3) 1.1 MiB/2.0 MiB true`;
  expect(partialImages(table)).toEqual(['docker.io/library/b:1']);
});
