import { dropOldest } from './document-limit.ts';

test('the oldest documents of custom kinds are dropped, and no others', () => {
  const documents = new Map(
    ['v2', 'custom a', 'custom b', 'apis/apps/v1', 'custom c'].map((key) => [key, { body: Buffer.alloc(100) }]),
  );
  dropOldest(documents, 'custom ', 300);
  expect(documents.size).toBe(5);
  dropOldest(documents, 'custom ', 150);
  expect([...documents.keys()]).toEqual(['v2', 'apis/apps/v1', 'custom c']);
});
