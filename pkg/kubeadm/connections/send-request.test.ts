import { createServer, type RequestListener } from 'node:http';
import { createServer as createTls } from 'node:https';
import type { AddressInfo } from 'node:net';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import { sendRequest } from './send-request.ts';

const reply: RequestListener = (request, response) => {
  if (request.url === '/silent') return;
  let text = '';
  request.on('data', (chunk: Buffer) => (text += chunk.toString()));
  request.on('end', () => response.writeHead(201).end(`${request.method} ${text}`));
};

test.each(['http', 'https'])(
  '%s: sends a request, reads the response, and times out on a silent server',
  async (scheme) => {
    const faultyRun = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 3_600_000 };
    const authority = await createCa('ca', faultyRun.notBeforeMs, faultyRun.notAfterMs);
    const pair = await createCertificate(authority, {
      commonName: 'server',
      ipAddresses: ['127.0.0.1'],
      usages: ['server auth'],
      ...faultyRun,
    });
    const server = scheme === 'http' ? createServer(reply) : createTls({ cert: pair.certPem, key: pair.keyPem }, reply);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const tls = { ca: authority.certPem };
    try {
      await expect(sendRequest(url, { method: 'POST', body: '{}', tls, timeoutMs: 60_000 })).resolves.toEqual({
        status: 201,
        text: 'POST {}',
      });
      if (scheme === 'https') await expect(sendRequest(url, { timeoutMs: 60_000 })).rejects.toThrow('certificate');
      await expect(sendRequest(`${url}/silent`, { tls, timeoutMs: 300 })).rejects.toThrow(
        `${url}/silent did not respond within 0.3 s`,
      );
    } finally {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    }
    await expect(sendRequest(url, { tls, timeoutMs: 60_000 })).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  },
);
