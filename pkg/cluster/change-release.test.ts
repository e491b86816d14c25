import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../base/assert.ts';
import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import { writeRecord } from './model/state/cluster-record.ts';
import type { ClusterRecord } from './model/state/formats.ts';
import { LocalCluster } from './cluster.ts';
import type { ClusterBackend } from './drivers/backend.ts';
import { ownRelease } from './migrations/release.ts';
import { fakeBackend, quietHost } from './testing/fake-backend.ts';

let calls: string[] = [];
let failsToStart = false;

/** Returns a running cluster whose record has these changes. */
async function runningCluster(changes: Partial<ClusterRecord>): Promise<LocalCluster> {
  const states = new Map<string, 'running' | 'stopped'>();
  const bundle = path.join(temporaryDirectory('bundle-'), 'coxswain.cjs');
  writeFileSync(bundle, '//release=0123456789\n');
  const host = quietHost(
    (context): ClusterBackend => {
      const backend = fakeBackend(context, states);
      return {
        ...backend,
        async start(request) {
          calls.push(request.needsUpgrade === true ? 'start and upgrade' : 'start');
          const started = await backend.start(request);
          if (failsToStart) throw new Error('kubeadm failed');
          return started;
        },
        stop(force) {
          calls.push(force ? 'power off' : 'stop');
          return backend.stop(force);
        },
        upgrade: async (version) => void calls.push(`upgrade to ${version ?? 'this build'}`),
      };
    },
    { bundle },
  );
  const cluster = new LocalCluster(temporaryDirectory('release-'), host);
  failsToStart = false;
  await cluster.start();
  await writeRecord(cluster.stateDirectory, { ...must(cluster.record, 'it has started'), ...changes });
  calls = [];
  return cluster;
}

describe.each([
  ['an earlier release', { release: undefined, build: undefined, migration: 0 }],
  ['a later release with the same files', { release: '99.0.0' }],
  ['a checkout with fewer migrations', { migration: ownRelease.migration - 1 }],
])('a cluster of %s', (_, changes) => {
  test('rejects the commands that reach its nodes, and names the fix', async () => {
    const cluster = await runningCluster(changes);
    const commands = [
      () => cluster.status(),
      () => cluster.start({}, { workers: 3 }),
      () => cluster.reset(),
      () => cluster.service.loadImages({ sources: [] }),
      () => cluster.service.save({ file: 'file' }),
      () => cluster.service.rollback({ name: 'name' }),
      () => cluster.fork(async () => undefined),
    ];
    for (const command of commands) {
      await expect(command()).rejects.toMatchObject({ fix: expect.stringContaining('"coxswain upgrade"') });
    }
    expect(calls).toEqual([]);
  });

  test('is listed and deleted', async () => {
    const cluster = await runningCluster(changes);
    expect(await cluster.statusOfAnyRelease()).toMatchObject({ state: 'running' });
    await cluster.remove();
    expect(cluster.creation).toBe('none');
  });

  test('is restarted gracefully by an upgrade, and only once', async () => {
    const cluster = await runningCluster(changes);
    await cluster.upgrade();
    await cluster.upgrade();
    expect(calls).toEqual(['stop', 'start and upgrade', 'start', 'upgrade to this build']);
    expect(cluster.record).toMatchObject(ownRelease);
  });

  test.each(['start', 'upgrade'] as const)('is upgraded by %s once it has stopped', async (command) => {
    const cluster = await runningCluster(changes);
    await cluster.stop();
    await cluster[command]();
    await cluster.start();
    expect(calls).toEqual(['stop', 'start and upgrade', 'start']);
  });

  test('gets this release before another Kubernetes version', async () => {
    const cluster = await runningCluster(changes);
    await cluster.upgrade('1.36');
    expect(calls).toEqual(['stop', 'start and upgrade', 'upgrade to 1.36']);
  });

  test('can be inspected after a failed upgrade, which resumes without a restart', async () => {
    const cluster = await runningCluster(changes);
    failsToStart = true;
    await expect(cluster.upgrade()).rejects.toThrow('kubeadm failed');
    failsToStart = false;
    expect(await cluster.status()).toMatchObject({ state: 'running' });
    await cluster.upgrade();
    expect(calls).toEqual(['stop', 'start and upgrade', 'start and upgrade']);
  });
});

test('after a rebuild, commands work, and only an upgrade of Coxswain restarts the cluster', async () => {
  const cluster = await runningCluster({ build: 'another' });
  await cluster.service.loadImages({ sources: [] });
  await cluster.start();
  await cluster.upgrade('1.36');
  await cluster.upgrade();
  expect(calls).toEqual(['start', 'start', 'upgrade to 1.36', 'stop', 'start and upgrade']);
});

test('a cluster with later migrations keeps running through an upgrade, but stops and is deleted', async () => {
  const cluster = await runningCluster({ release: '99.0.0', migration: ownRelease.migration + 1 });
  await expect(cluster.upgrade()).rejects.toThrow('a later release of Coxswain (99.0.0)');
  expect(calls).toEqual([]);
  await cluster.stop();
  await expect(cluster.start()).rejects.toThrow('a later release of Coxswain (99.0.0)');
  await cluster.remove();
  expect(cluster.creation).toBe('none');
});
