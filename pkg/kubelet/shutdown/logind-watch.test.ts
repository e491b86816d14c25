import { spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { VirtualClock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { runDuringTest } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { advanceSeconds, settled } from '../../client/testing/virtual-time.ts';
import { LogindWatch } from './logind-watch.ts';

const mockBusctl = jest.fn<string, [args: string[]]>();
jest.mock('node:child_process', () => ({
  spawn: jest.fn(),
  execFile: (_file: string, args: string[], _options: object, done: (err: null, result: object) => void) =>
    done(null, { stdout: mockBusctl(args) }),
}));

class FakeChild extends EventEmitter {
  readonly stdout = new PassThrough();
  readonly stderr = new PassThrough();
  kill(): void {
    this.stdout.end();
  }
}

/** logind allows a delay of 5 seconds, and `reloadedSeconds` once it has reloaded its configuration. */
function hostWithLogind(reloadedSeconds = 5) {
  const clock = new VirtualClock();
  const directory = path.join(temporaryDirectory('logind-'), 'systemd/logind.conf.d');
  const monitor = new FakeChild();
  const locks: FakeChild[] = [];
  const logind = { reloads: 0 };
  mockBusctl.mockImplementation((args) => {
    if (args.includes('KillUnit')) logind.reloads++;
    return JSON.stringify({ data: (logind.reloads > 0 ? reloadedSeconds : 5) * 1e6 });
  });
  jest.mocked(spawn).mockImplementation((file) => {
    if (file === 'busctl') {
      monitor.stderr.write('Monitoring bus message stream.\n');
      return stub(monitor);
    }
    const lock = new FakeChild();
    lock.stdout.write('held\n');
    locks.push(lock);
    return stub(lock);
  });
  const heldLocks = (): number => locks.filter(({ stdout }) => !stdout.writableEnded).length;
  const changes: object[] = [];
  const watcher = new LogindWatch(clock, directory);
  const watch = (delayMs: number, signal = new AbortController().signal): Promise<void> =>
    watcher.watch(delayMs, async (begins) => void changes.push({ begins, locks: heldLocks() }), { signal });
  const announce = async (begins: boolean, member = 'PrepareForShutdown'): Promise<void> => {
    monitor.stdout.write(`${JSON.stringify({ member, payload: { data: [begins] } })}\n`);
    await settled();
  };
  return { clock, directory, monitor, logind, heldLocks, changes, watch, announce };
}

test('delays a shutdown until the pods have ended, and again after a cancellation', async () => {
  const host = hostWithLogind();
  const stop = runDuringTest({ run: (signal) => host.watch(5000, signal) });
  await host.announce(true, 'PrepareForSleep');
  await host.announce(true);
  expect(host.heldLocks()).toBe(0);
  await host.announce(false);
  expect(host.changes).toEqual([
    { begins: true, locks: 1 },
    { begins: false, locks: 1 },
  ]);
  await stop();
  expect(host.heldLocks()).toBe(0);
  expect(host.logind.reloads).toBe(0);
});

test('the cancellation of a shutdown that began before the kubelet leaves no second lock', async () => {
  const host = hostWithLogind();
  runDuringTest({ run: (signal) => host.watch(5000, signal) });
  await host.announce(false);
  await host.announce(true);
  expect(host.heldLocks()).toBe(0);
});

test("raises logind's limit, and releases its lock when the bus closes", async () => {
  const host = hostWithLogind(31);
  host.monitor.kill();
  await expect(host.watch(30_500)).rejects.toThrow('D-Bus connection was closed');
  expect(readFileSync(`${host.directory}/zz-kubelet.conf`, 'utf8')).toContain('InhibitDelayMaxSec=31\n');
  expect(host.heldLocks()).toBe(0);
});

test('reloads logind only once if another file overrides the limit', async () => {
  const host = hostWithLogind();
  mkdirSync(host.directory, { recursive: true });
  writeFileSync(`${host.directory}/99-kubelet.conf`, '');
  for (let attempt = 0; attempt < 2; attempt++) {
    const failure = host.watch(30_000).catch(errorMessage);
    await advanceSeconds(host.clock, 6);
    expect(await failure).toContain('does not allow a delay of 30 s');
  }
  expect(host.logind.reloads).toBe(1);
  expect(readdirSync(host.directory)).toEqual(['zz-kubelet.conf']);
});
