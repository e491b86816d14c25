import type { Exchange } from '../responses/exchange.ts';
import type { User } from '../contracts/user.ts';
import { impersonate } from './impersonate.ts';
import type { ServerContext } from './server-context.ts';

/** Returns the identity that the headers request, or undefined if they request none. */
async function requested(...rawHeaders: readonly string[]): Promise<User | undefined> {
  let wanted: User | undefined;
  const become = (user: User) => {
    wanted = user;
    return Promise.resolve({ user, constraint: '' });
  };
  const info = { path: '/', parts: [], query: new URLSearchParams(), method: 'GET' };
  await impersonate(
    { request: { rawHeaders }, info } as unknown as Exchange,
    { impersonation: { become } } as unknown as ServerContext,
  );
  return wanted;
}

test('each line of a header is one group or value; the first line names the user', async () => {
  expect(
    await requested(
      ...['Impersonate-User', 'cn=Smith, John', 'Impersonate-User', 'root', 'Impersonate-Group', 'x, system:masters'],
      ...['Impersonate-Extra-constructor', 'a, b'],
    ),
  ).toEqual({ name: 'cn=Smith, John', uid: '', groups: ['x, system:masters'], extra: { constructor: ['a, b'] } });
});

test('an empty user name means no impersonation, unless other headers are set', async () => {
  expect(await requested('Impersonate-User', '')).toBeUndefined();
  await expect(requested('Impersonate-User', '', 'Impersonate-Group', 'x')).rejects.toMatchObject({ status: 400 });
});
