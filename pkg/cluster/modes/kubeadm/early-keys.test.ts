import { createPrivateKey } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { generateRsaKey, startEarlyKeys } from './early-keys.ts';

function manualGenerator() {
  const calls: { finish: (key: string) => void }[] = [];
  const generate = () => new Promise<string>((finish) => calls.push({ finish }));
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
  calls[1]?.finish('late');
  await setImmediate();
  expect(calls).toHaveLength(2);
});

test('leaves one core to the boot', () => {
  const { calls, generate } = manualGenerator();
  startEarlyKeys(5, generate, 1);
  expect(calls).toHaveLength(0);
});

test('returns no keys if their generation fails', async () => {
  const take = startEarlyKeys(5, () => Promise.reject(new Error('no entropy')), 2);
  await setImmediate();
  expect(take()).toBe('');
});

test("a key has the size of kubeadm's default", async () => {
  expect(createPrivateKey(await generateRsaKey()).asymmetricKeyDetails?.modulusLength).toBe(2048);
});
