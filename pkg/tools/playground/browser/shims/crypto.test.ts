import * as node from 'node:crypto';
import * as shim from './crypto.ts';

test.each(['sha1', 'sha256', 'sha512'] as const)('%s matches node:crypto', (kind) => {
  const text = 'ä€😀'.repeat(100);
  expect(shim.createHash(kind).update(text).digest('hex')).toBe(node.createHash(kind).update(text).digest('hex'));
  expect(shim.hash(kind, text, 'buffer')).toEqual(node.createHash(kind).update(text).digest());
  expect(shim.createHmac(kind, 'key').update(text).digest()).toEqual(
    node.createHmac(kind, 'key').update(text).digest(),
  );
});

test('timingSafeEqual compares bytes', () => {
  const [one, other] = [Buffer.from('ab'), Buffer.from('ac')];
  expect([shim.timingSafeEqual(one, Buffer.from('ab')), shim.timingSafeEqual(one, other)]).toEqual([true, false]);
});

test('randomUUID returns unique version 4 UUIDs', () => {
  const ids = Array.from({ length: 50 }, () => shim.randomUUID());
  expect(new Set(ids).size).toBe(50);
  for (const id of ids) expect(id).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
});
