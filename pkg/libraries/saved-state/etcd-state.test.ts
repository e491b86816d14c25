import { Store } from '../../etcd/mvcc/store.ts';
import { stateOfStore } from './etcd-state.ts';

test("a key that is left out is named, and the API server's record of compactions is not reported", () => {
  const store = new Store(() => undefined);
  for (const key of ['compact_rev_key', 'greeting']) store.write((txn) => txn.put(key, Buffer.from('1'), 0n));
  expect(stateOfStore(store).leftOut).toEqual(['greeting: the API server does not serve this resource']);
});
