import { execFileSync } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { SystemClock } from '../../base/clock.ts';
import { LogindWatch } from './logind-watch.ts';

/** Runs in the sandbox of `logind-watch.test.ts`. Powers it off twice and logs the order of events. */
const log = process.argv[2] as string;
const write = (line: string): void => appendFileSync(log, `${line}\n`);
const manager = ['org.freedesktop.login1', '/org/freedesktop/login1', 'org.freedesktop.login1.Manager'];
const busctl = (...words: readonly string[]): string => execFileSync('busctl', words).toString().trim();

const stop = new AbortController();
const clock = new SystemClock();
let shutdowns = 0;

async function onChange(begins: boolean): Promise<void> {
  if (begins) {
    write(`begins, ${busctl('get-property', ...manager, 'DelayInhibited')}`);
    // Simulates pod termination. Without the inhibitor lock, the system would power off during this time.
    await new Promise<void>((resolve) => clock.after(500, resolve));
    write('pods have ended');
    return;
  }
  write('is over');
  if (++shutdowns === 2) stop.abort(new Error('done'));
  else busctl('call', ...manager, 'PowerOff', 'b', 'false');
}

const poll = (): void => {
  const isHeld = execFileSync('systemd-inhibit', ['--list', '--no-pager']).toString().includes('kubelet');
  if (!isHeld) return void clock.after(50, poll);
  write(`granted ${busctl('get-property', ...manager, 'InhibitDelayMaxUSec')}`);
  write(readFileSync('/etc/systemd/logind.conf.d/zz-kubelet.conf', 'utf8').trim().split('\n').at(-1) ?? '');
  busctl('call', ...manager, 'PowerOff', 'b', 'false');
};
poll();
void new LogindWatch(clock).watch(20_000, onChange, { signal: stop.signal });
