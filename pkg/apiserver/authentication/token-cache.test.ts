import { SeededRandom } from '../../base/random.ts';
import { noteRollback } from '../../base/rollbacks.ts';
import { TokenCache } from './token-cache.ts';

test('the token of a ServiceAccount that a rollback has removed stops working at once', async () => {
  const identity = { user: { name: 'system:serviceaccount:default:test' } };
  const authenticateToken = jest.fn().mockResolvedValueOnce(identity).mockResolvedValue(undefined);
  const cache = new TokenCache({ authenticateToken }, new SeededRandom(1));
  await cache.authenticateToken('token', [], 0);
  expect(await cache.authenticateToken('token', [], 1)).toBe(identity);
  noteRollback();
  expect(await cache.authenticateToken('token', [], 2)).toBeUndefined();
});
