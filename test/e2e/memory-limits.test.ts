import { expectShedding } from '../robustness/limits/full-heap.ts';
import { LimitedServer } from '../robustness/limits/limited-server.ts';

test.each([
  ['inMemory', 96],
  ['withEtcd', 256],
] as const)('an API server sheds load and recovers: %s, with a heap of %d MB', async (storage, heapMb) => {
  await expectShedding(await LimitedServer[storage](200, heapMb), heapMb);
});
