import { readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Image } from '../../cri/client/messages.ts';
import { PullRecords, type VerificationRules } from './pull-records.ts';
import type { PullCredential } from './pull-secrets.ts';

let directory: string;
beforeEach(() => (directory = temporaryDirectory('pull-records-')));

const clock = new VirtualClock(Date.parse('2026-12-01T00:00:00Z'));
const records = (rules: Partial<VerificationRules> = {}): PullRecords =>
  new PullRecords(
    directory,
    { policy: 'NeverVerifyPreloadedImages', allowed: [], ...rules },
    { clock, logger: silentLogger },
  );
const from = (namespace: string, password: string, uid = namespace): PullCredential => ({
  auth: { username: 'u', password },
  secret: { uid, namespace, name: 'pull' },
});
const image = 'registry.example/app:1';

async function pull(by: PullRecords, id: string, used: PullCredential | undefined): Promise<void> {
  await by.begun(image);
  await by.ended(image, { id, used });
}

test('a private image is available to pods with the same Secret or the same credentials', async () => {
  await pull(records(), 'id', from('a', 'right'));
  const later = records();
  expect(await later.mayUse(image, 'id', [])).toBe(false);
  expect(await later.mayUse(image, 'id', [from('b', 'guessed')])).toBe(false);
  expect(await later.mayUse(image, 'id', [from('b', 'right')])).toBe(true);
  expect(await later.mayUse(image, 'id', [from('a', 'renewed')])).toBe(true);
  // Both are now recorded.
  expect(await later.mayUse(image, 'id', [from('b', 'rotated')])).toBe(true);
  expect(await later.mayUse(image, 'id', [from('c', 'renewed')])).toBe(true);
  expect(await later.mayUse('other.example/copy:1', 'id', [from('a', 'right')])).toBe(false);
});

test('an image pulled without a Secret, or preloaded, is available to all pods', async () => {
  const own = records();
  await pull(own, 'id', { auth: { username: 'node' } });
  expect(await own.mayUse(image, 'id', [])).toBe(true);
  expect(await own.mayUse(image, 'preloaded', [])).toBe(true);
});

test('an image whose pull was interrupted does not count as preloaded', async () => {
  await records().begun(image);
  const next = records();
  expect(await next.mayUse(image, 'id', [])).toBe(false);
  await next.begin([{ id: 'id', tags: [image], digests: [] } as unknown as Image]);
  expect(readdirSync(path.join(directory, 'image_manager/pulling'))).toEqual([]);
  expect(await next.mayUse(image, 'id', [])).toBe(false);
});

test('a failed pull leaves no record, and a corrupt record grants nothing', async () => {
  const own = records();
  await own.begun(image);
  await own.ended(image);
  expect(await own.mayUse(image, 'id', [])).toBe(true);
  await pull(own, 'id', undefined);
  const [name = ''] = readdirSync(path.join(directory, 'image_manager/pulled'));
  writeFileSync(path.join(directory, 'image_manager/pulled', name), '{');
  expect(await own.mayUse(image, 'id', [])).toBe(false);
});

test('the other policies', async () => {
  await pull(records(), 'id', from('a', 'right'));
  expect(await records({ policy: 'NeverVerify' }).mayUse(image, 'id', [])).toBe(true);
  expect(await records({ policy: 'AlwaysVerify' }).mayUse(image, 'preloaded', [])).toBe(false);
  const some = records({ policy: 'NeverVerifyAllowlistedImages', allowed: ['registry.example/*', 'nginx'] });
  expect(await some.mayUse(image, 'id', [])).toBe(true);
  expect(await some.mayUse('nginx:1', 'preloaded', [])).toBe(true);
  expect(await some.mayUse('busybox:1', 'preloaded', [])).toBe(false);
});

test('prunes the records of removed images, except those pulled in the meantime', async () => {
  const own = records();
  await pull(own, 'gone', from('a', 'x'));
  await pull(own, 'there', from('a', 'x'));
  clock.advance(60_000);
  const sinceMs = clock.nowMs();
  await pull(own, 'new', from('a', 'x'));
  await own.prune(new Set(['there']), sinceMs);
  const left = await Promise.all(['gone', 'there', 'new'].map(async (id) => own.mayUse(image, id, [])));
  expect(left).toEqual([true, false, false]);
});

test('pods that pull the same image together may all use it', async () => {
  const own = records();
  const names = Array.from({ length: 20 }, (_, index) => `team-${index}`);
  await Promise.all(names.map((name) => pull(own, 'id', from(name, `password of ${name}`))));
  expect(readdirSync(path.join(directory, 'image_manager/pulling'))).toEqual([]);
  const later = records();
  for (const name of names) expect(await later.mayUse(image, 'id', [from(name, `password of ${name}`)])).toBe(true);
});

test('an image pulled with a service account is available to that account, and not to its successor', async () => {
  const account = (uid: string): PullCredential => ({ auth: {}, serviceAccount: { uid, namespace: 'a', name: 'ci' } });
  await pull(records(), 'id', account('1'));
  await pull(records(), 'id', from('a', 'right'));
  await pull(records(), 'id', account('2'));
  expect(await records().mayUse(image, 'id', [], async () => [account('1')])).toBe(true);
  expect(await records().mayUse(image, 'id', [], async () => [account('3')])).toBe(false);
  expect(await records().mayUse(image, 'id', [], async () => [])).toBe(false);
  expect(await records().mayUse(image, 'id', [from('a', 'right')])).toBe(true);
});
