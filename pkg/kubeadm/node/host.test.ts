import { SystemClock } from '../../base/clock.ts';
import { SystemHost } from './host.ts';

test('the address is on the same network as the API server', async () => {
  expect(await new SystemHost(new SystemClock()).addressTowards('127.0.0.1', 6443)).toBe('127.0.0.1');
});
