import { linux, testWith } from '../../../base/testing/host-features.ts';
import { serveOneTimeLink } from './one-time-link.ts';

const target = 'http://127.0.0.1:1/dashboard/#token=lasting';
const ownUid = process.getuid?.() ?? 0;

let lifetime: AbortController;
beforeEach(() => void (lifetime = new AbortController()));
afterEach(() => lifetime.abort());

const serve = (uid = ownUid): Promise<string> => serveOneTimeLink(target, { signal: lifetime.signal, uids: [uid] });
const visit = (link: string): Promise<Response> => fetch(link, { redirect: 'manual' });

test('redirects once, and only from the whole link', async () => {
  const link = await serve();
  expect(link).not.toContain('lasting');
  expect((await visit(new URL('/', link).href)).status).toBe(403);
  expect((await visit(link)).headers.get('location')).toBe(target);
  await expect(visit(link)).rejects.toThrow('fetch failed');
});

test('stops working at the end of its lifetime', async () => {
  const link = await serve();
  lifetime.abort();
  await expect(visit(link)).rejects.toThrow('fetch failed');
});

testWith(linux)('refuses another user', async () => {
  const response = await visit(await serve(ownUid + 1));
  expect(response.status).toBe(403);
  expect(response.headers.get('location')).toBeNull();
});
