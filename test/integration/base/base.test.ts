import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, test } from '@jest/globals';
import { compareBytes, prefixEnd } from '../../../pkg/base/bytes.ts';
import { Channel } from '../../../pkg/base/collections/channel.ts';
import { SystemClock, VirtualClock, afterIoTimeout, atTime, sleep } from '../../../pkg/base/clock.ts';
import { runServices } from '../../../pkg/base/lifecycle.ts';
import { OptionError, type OptionRow, type Options, parseOptions } from '../../../pkg/base/options.ts';
import { SeededRandom, randomName } from '../../../pkg/base/random.ts';
import { linkSignal } from '../../../pkg/base/signals.ts';

describe('bytes', () => {
  test('keys compare as unsigned bytes, and prefixEnd is the next prefix', () => {
    expect(compareBytes(Buffer.from([0x7f]), Buffer.from([0x80]))).toBe(-1);
    expect(prefixEnd(Buffer.from('a/')).toString()).toBe('a0');
    expect([...prefixEnd(Buffer.from([1, 0xff, 0xff]))]).toEqual([2]);
    expect([...prefixEnd(Buffer.from([0xff]))]).toEqual([0]);
  });
});

describe('clock', () => {
  test('timers fire in order of time, then of creation', () => {
    const clock = new VirtualClock();
    const fired: string[] = [];
    clock.after(20, () => fired.push('c'));
    clock.after(10, () => {
      fired.push('a');
      clock.after(5, () => fired.push('b'));
    });
    clock.after(20, () => fired.push('d'));
    clock.advance(20);
    expect(fired).toEqual(['a', 'b', 'c', 'd']);
  });

  test('a jump fires each due timer once, in order, and skips cancelled timers', () => {
    const clock = new VirtualClock(5);
    const fired: string[] = [];
    const timers = ['b', 'c', 'd'].map((name) => clock.after(20, () => fired.push(name)));
    clock.after(10, () => {
      fired.push('a');
      timers[1]?.cancel();
      clock.after(0, () => fired.push('later'));
    });
    timers[2]?.cancel();
    timers[2]?.cancel();
    clock.jump(60);
    expect([fired, clock.pendingTimers, clock.nextDueMs]).toEqual([['a', 'b'], 1, 65]);
    clock.jump(1);
    expect(fired).toEqual(['a', 'b', 'later']);
  });

  test('an aborted sleep rejects with the reason and leaves no timer', async () => {
    const clock = new VirtualClock();
    const stop = new AbortController();
    const slept = sleep(clock, 1000, { signal: stop.signal });
    stop.abort(new Error('enough'));
    await expect(slept).rejects.toThrow('enough');
    expect(clock.pendingTimers).toBe(0);
  });

  test('a remainder below a millisecond is rounded up', () => {
    class SinceBoot extends VirtualClock {
      override monotonicMs(): number {
        return super.monotonicMs() - 1e9;
      }
    }
    const clock = new SinceBoot(1e9);
    const fired: number[] = [];
    atTime(clock, 1e-9, () => fired.push(clock.monotonicMs()));
    clock.advance(1);
    expect(fired).toEqual([1]);
  });

  test('a response that arrived while the process was starved of CPU does not time out', async () => {
    const echo = spawn('cat');
    const ended = once(echo, 'close');
    echo.stdin.write('ready?');
    await once(echo.stdout, 'data');
    const seen = await new Promise<string>((resolve) => {
      const timer = afterIoTimeout(new SystemClock(), 50, () => resolve('silence'));
      echo.stdout.once('data', () => {
        timer.cancel();
        resolve('answer');
      });
      echo.stdin.write('still there?');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000);
    });
    echo.stdin.end();
    await ended;
    expect(seen).toBe('answer');
    const clock = new VirtualClock();
    let silent = false;
    afterIoTimeout(clock, 50, () => {
      silent = true;
    });
    clock.advance(60);
    expect(silent).toBe(true);
  });
});

describe('signals', () => {
  test('an unlinked child no longer follows its parent', () => {
    const parent = new AbortController();
    const followed = linkSignal(parent.signal);
    const left = linkSignal(parent.signal);
    left.unlink();
    parent.abort(new Error('stop'));
    expect([followed.signal.aborted, left.signal.aborted]).toEqual([true, false]);
  });
});

describe('channel', () => {
  test('rejects items when full, and delivers the queued ones after close', async () => {
    const channel = new Channel<number>(2);
    expect([channel.push(1), channel.push(2), channel.push(3)]).toEqual([true, true, false]);
    channel.close();
    const got: number[] = [];
    for await (const item of channel) got.push(item);
    expect(got).toEqual([1, 2]);
    expect(channel.push(4)).toBe(false);
  });
});

describe('lifecycle', () => {
  test('services stop in reverse order of start, and the first failure is the cause', async () => {
    const stopped: string[] = [];
    const service = (name: string) => ({
      name,
      run: (signal: AbortSignal) =>
        new Promise<void>((resolve) => {
          signal.addEventListener('abort', () => {
            stopped.push(name);
            resolve();
          });
        }),
    });
    const failing = { name: 'failing', run: () => Promise.reject(new Error('broken')) };
    await expect(
      runServices([service('first'), service('second'), failing], new AbortController().signal),
    ).rejects.toThrow('failing failed');
    expect(stopped).toEqual(['second', 'first']);
  });
});

describe('options', () => {
  const rows: readonly OptionRow[] = [
    { name: 'secure', type: 'bool', default: 'false', description: 'x' },
    { name: 'wait', type: 'duration', default: '1m30s', description: 'x' },
    { name: 'servers', type: 'list', description: 'x' },
    { name: 'labels', type: 'map', description: 'x' },
    { name: 'v', type: 'int', default: '0', short: 'v', description: 'x' },
  ];
  const parse = (...argv: string[]): Options =>
    parseOptions({ name: 'x', version: '1', description: 'x', rows, argumentsMax: 1 }, argv);

  test('parses bare booleans, repeated and comma-separated lists, and Go durations', () => {
    const options = parse('--secure', '--servers=a,b', '--servers', 'c', '--labels=k=v,l=w', '-v', '4', 'rest');
    expect(options.bool('secure')).toBe(true);
    expect(options.list('servers')).toEqual(['a', 'b', 'c']);
    expect([...options.map('labels')]).toEqual([
      ['k', 'v'],
      ['l', 'w'],
    ]);
    expect([options.int('v'), options.durationMs('wait'), options.args]).toEqual([4, 90_000, ['rest']]);
    expect(parse('--secure=false').bool('secure')).toBe(false);
    const trunc = parseOptions(
      { name: 'x', version: '1', description: 'x', rows: [{ name: 'no-trunc', type: 'bool', description: 'x' }] },
      [],
    );
    expect(trunc.bool('no-trunc')).toBe(false);
    expect(options.all()).toEqual({ secure: 'true', wait: '1m30s', servers: '[a,b,c]', labels: 'k=v,l=w', v: '4' });
  });

  test('a bad value names the flag', () => {
    expect(() => parse('--wait=soon').durationMs('wait')).toThrow(OptionError);
    expect(() => parse('-v', 'x').int('v')).toThrow('--v: "x" is not an integer');
  });
});

describe('random', () => {
  test('a seed repeats its sequence', () => {
    expect(randomName(new SeededRandom(7), 10)).toBe(randomName(new SeededRandom(7), 10));
    expect(new SeededRandom(7).uuid()).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-a[0-9a-f]{3}-[0-9a-f]{12}$/);
  });
});
