import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { WatchedFiles } from '../files/watched-files.ts';
import { functionOutgoing } from '../outgoing/function-outgoing.ts';
import { JsonClient } from '../outgoing/json-client.ts';
import { readDestination } from '../outgoing/kubeconfig.ts';
import type { Storage } from '../storage/storage.ts';
import { KubeletTransport } from './kubelet-transport.ts';

const readFrom = (files: ReadonlyMap<string, string>) => (file: string) =>
  files.has(file) ? Promise.resolve(files.get(file) ?? '') : Promise.reject(new Error('ENOENT'));

test('a rotated kubelet client certificate is used', async () => {
  const files = new Map([
    ['/cert', 'old certificate'],
    ['/key', 'key'],
  ]);
  const watched = new WatchedFiles(readFrom(files), { clock: new VirtualClock(), logger: silentLogger });
  const transport = await KubeletTransport.create(
    { clientCertificateFile: '/cert', clientKeyFile: '/key', addressTypes: [] },
    { storage: {} as Storage, outgoing: functionOutgoing(() => ({})), watched },
  );
  files.set('/cert', 'new certificate');
  await watched.check();
  expect(transport.identity).toEqual({ clientCert: 'new certificate', clientKey: 'key', insecure: true });
});

test('a rotated webhook token is used after a minute, and a missing file keeps the last token', async () => {
  const kubeconfig = {
    'current-context': 'a',
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    clusters: [{ name: 'a', cluster: { server: 'https://webhook.test' } }],
    users: [{ name: 'a', user: { tokenFile: '/token' } }],
  };
  const files = new Map([
    ['/kubeconfig', JSON.stringify(kubeconfig)],
    ['/token', 'old'],
  ]);
  const clock = new VirtualClock();
  const outgoing = functionOutgoing(({ headers }) => ({ body: JSON.stringify(headers['authorization']) }));
  const client = new JsonClient(await readDestination('/kubeconfig', readFrom(files)), { clock, outgoing });
  const sentAfter = async (ms: number) => {
    clock.advance(ms);
    return (await client.call('GET', {}, { timeoutMs: 1000 })).body;
  };
  expect(await sentAfter(0)).toBe('Bearer old');
  files.set('/token', 'new');
  expect(await sentAfter(1000)).toBe('Bearer old');
  expect(await sentAfter(60_000)).toBe('Bearer new');
  files.delete('/token');
  expect(await sentAfter(60_000)).toBe('Bearer new');
});
