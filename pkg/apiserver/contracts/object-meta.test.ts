import { carryMeta } from './object-meta.ts';

test('an update cannot remove or change deletionTimestamp, but validation sees an attempt to set it', () => {
  const deleted = { metadata: { name: 'a', deletionTimestamp: '2026-01-01T00:00:00Z' } };
  const moved = { metadata: { name: 'a', deletionTimestamp: '2030-01-01T00:00:00Z' } };
  for (const object of [{ metadata: { name: 'a' } }, moved]) expect(carryMeta(object, deleted)).toMatchObject(deleted);
  expect(carryMeta(moved, { metadata: { name: 'a' } })).toMatchObject(moved);
});
