import { setImmediate } from 'node:timers/promises';
import { opensslKeyGenerator, startEarlyKeys } from './early-keys.ts';

function manualGenerator() {
  const calls: { signal: AbortSignal; finish: (key: string) => void }[] = [];
  const generate = (signal: AbortSignal) => new Promise<string>((finish) => calls.push({ signal, finish }));
  return { calls, generate };
}

test('generates the requested number of keys, and returns each only once', async () => {
  let number = 0;
  const take = startEarlyKeys(5, async () => `${number++};`, 8);
  await setImmediate();
  expect(take()).toBe('0;1;2;3;4;');
  expect(take()).toBe('');
});

test('does not wait for an unfinished key', async () => {
  const { calls, generate } = manualGenerator();
  const take = startEarlyKeys(5, generate, 2);
  calls[0]?.finish('first');
  await setImmediate();
  expect(take()).toBe('first');
  expect(calls[1]?.signal.aborted).toBe(true);
  calls[1]?.finish('late');
  await setImmediate();
  expect(calls).toHaveLength(2);
});

test('leaves one core to the boot', () => {
  const { calls, generate } = manualGenerator();
  startEarlyKeys(5, generate, 1);
  expect(calls).toHaveLength(0);
});

test('returns no keys if OpenSSL cannot run', async () => {
  const generate = jest.fn(opensslKeyGenerator('/nonexistent'));
  const take = startEarlyKeys(5, generate, 2);
  await expect(generate.mock.results[0]?.value).rejects.toThrow('cannot run');
  expect(take()).toBe('');
});
