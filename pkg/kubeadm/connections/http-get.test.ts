import { createServer, type RequestListener } from 'node:http';
import { createServer as createTls } from 'node:https';
import type { AddressInfo } from 'node:net';
import { createCa, createCertificate } from '../../pki/certificates.ts';
import { ask } from './http-get.ts';

const answer: RequestListener = (request, response) => {
  if (request.url === '/silent') return;
  let text = '';
  request.on('data', (chunk: Buffer) => (text += chunk.toString()));
  request.on('end', () => response.writeHead(201).end(`${request.method} ${text}`));
};

test.each(['http', 'https'])('%s: a question is sent, and its answer read; silence has an end', async (scheme) => {
  const life = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 3_600_000 };
  const authority = await createCa('ca', life.notBeforeMs, life.notAfterMs);
  const pair = await createCertificate(authority, {
    commonName: 'server',
    ipAddresses: ['127.0.0.1'],
    usages: ['server auth'],
    ...life,
  });
  const server = scheme === 'http' ? createServer(answer) : createTls({ cert: pair.certPem, key: pair.keyPem }, answer);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const tls = { ca: authority.certPem };
  try {
    await expect(ask(url, { method: 'POST', body: '{}', tls, timeoutMs: 60_000 })).resolves.toEqual({
      status: 201,
      text: 'POST {}',
    });
    if (scheme === 'https') await expect(ask(url, { timeoutMs: 60_000 })).rejects.toThrow('certificate');
    await expect(ask(`${url}/silent`, { tls, timeoutMs: 300 })).rejects.toThrow(
      `${url}/silent does not answer within 0.3 s`,
    );
  } finally {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
  await expect(ask(url, { tls, timeoutMs: 60_000 })).rejects.toMatchObject({ code: 'ECONNREFUSED' });
});
