import * as node from 'node:crypto';
import * as tab from './crypto.ts';

test.each(['sha1', 'sha256', 'sha512'] as const)('%s is that of Node', (kind) => {
  const text = 'ä€😀'.repeat(100);
  expect(tab.createHash(kind).update(text).digest('hex')).toBe(node.createHash(kind).update(text).digest('hex'));
  expect(tab.hash(kind, text, 'buffer')).toEqual(node.createHash(kind).update(text).digest());
  expect(tab.createHmac(kind, 'key').update(text).digest()).toEqual(node.createHmac(kind, 'key').update(text).digest());
});

test('bytes are the same or not', () => {
  const [one, other] = [Buffer.from('ab'), Buffer.from('ac')];
  expect([tab.timingSafeEqual(one, Buffer.from('ab')), tab.timingSafeEqual(one, other)]).toEqual([true, false]);
});

test('a UUID has version 4', () => {
  const ids = Array.from({ length: 50 }, () => tab.randomUUID());
  expect(new Set(ids).size).toBe(50);
  for (const id of ids) expect(id).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
});
