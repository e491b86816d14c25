import { request } from 'node:https';
import type { Duplex } from 'node:stream';
import { SystemClock } from '../../../base/clock.ts';
import { CredentialFiles } from '../../../client/credentials.ts';
import { parseKubeconfig } from '../../../client/kubeconfig.ts';
import { SpdyClient } from '../../../transport/spdy/client.ts';

/** Sends `GET /` to a pod over an SPDY port-forward stream. Returns the raw response, or the error message. */
export async function forwardPort(kubeconfig: string, pod: string, port: number): Promise<string> {
  const config = parseKubeconfig(kubeconfig, { file: 'test' });
  const path = `/api/v1/namespaces/default/pods/${pod}/portforward`;
  const headers = { connection: 'Upgrade', upgrade: 'SPDY/3.1', 'x-stream-protocol-version': 'portforward.k8s.io' };
  const tls = new CredentialFiles(config, new SystemClock()).tls();
  const call = request(`${config.server}${path}`, { ...tls, method: 'POST', headers }).end();
  const [socket, head] = await new Promise<readonly [Duplex, Buffer]>((resolve, reject) => {
    call.on('upgrade', (_response, joined: Duplex, first: Buffer) => resolve([joined, first]));
    call.on('response', ({ statusCode }) =>
      reject(new Error(`expected a protocol upgrade, got status ${String(statusCode)}`)),
    );
    call.on('error', reject);
  });
  const spdy = new SpdyClient(socket, head, () => undefined);
  const received = { data: '', error: '' };
  await new Promise<void>((resolve) => {
    const open = (streamtype: 'data' | 'error') =>
      spdy.open(
        { streamtype, port: String(port), requestid: '0' },
        {
          onData: (payload) => void (received[streamtype] += payload.toString()),
          onEnd: () => streamtype === 'error' && resolve(),
        },
      );
    open('error').end();
    open('data').write(Buffer.from('GET / HTTP/1.1\r\nHost: pod\r\nConnection: close\r\n\r\n'));
  });
  spdy.close();
  return received.error === '' ? received.data : received.error;
}
