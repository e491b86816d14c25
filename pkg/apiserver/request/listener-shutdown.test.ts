import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import { silentClient } from '../../base/testing/silent-client.ts';
import { Listener } from './listener.ts';

test('a shutdown ends a connection whose TLS handshake is not complete', async () => {
  const options = { address: '127.0.0.1', port: 0, clientCas: [], tls: { cert: '', key: '' } };
  const deps = { clock: new SystemClock(), logger: silentLogger, random: new SystemRandom() };
  const listener = new Listener(options, () => Promise.resolve(), deps);
  const stop = new AbortController();
  const running = listener.run(stop.signal);
  const { closed } = await silentClient(await listener.listening());
  stop.abort();
  await running;
  await expect(closed).resolves.toBe(false);
}, 20_000);
