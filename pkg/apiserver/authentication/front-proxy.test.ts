import { X509Certificate } from 'node:crypto';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import type { Exchange } from '../responses/exchange.ts';
import { headerValue } from '../contracts/header-lines.ts';
import { authenticate } from '../request/authenticate.ts';
import type { ServerContext } from '../request/server-context.ts';
import { buildAuthentication } from './authentication.ts';
import { startMs, testDeps } from './testdata/deps.ts';

/** A server whose front proxy may also use names of its own for the headers. */
async function server() {
  const validity = { notBeforeMs: startMs - 1000, notAfterMs: startMs + 3_600_000 };
  const ca = await createCa('front-proxy-ca', validity.notBeforeMs, validity.notAfterMs);
  const { certPem } = await createCertificate(ca, { commonName: 'proxy', usages: ['client auth'], ...validity });
  const deps = testDeps();
  deps.files.set('proxy.crt', ca.certPem);
  const { authenticator } = await buildAuthentication(
    {
      bootstrapTokens: false,
      anonymous: true,
      issuers: [],
      serviceAccountKeyFiles: [],
      serviceAccountLookup: true,
      requestHeader: {
        caFile: 'proxy.crt',
        allowedNames: [],
        usernameHeaders: ['X-Company-User', 'X-Remote-User'],
        uidHeaders: ['X-Remote-Uid'],
        groupHeaders: ['X-Remote-Group'],
        extraHeaderPrefixes: ['X-Remote-Extra-', 'X-Company-'],
      },
    },
    deps,
  );
  const certificate = new X509Certificate(certPem);
  return {
    authenticator,
    authenticateAs: (...rawHeaders: readonly string[]) =>
      authenticator.authenticate({ rawHeaders, certificate }, startMs),
  };
}

describe('names in the headers of a front proxy', () => {
  test('each line is one name, whatever it contains', async () => {
    const { authenticateAs } = await server();
    expect(
      await authenticateAs(
        ...['X-Remote-User', 'cn=Smith, John', 'X-Remote-User', 'ignored', 'X-Remote-Uid', 'a, b'],
        ...['X-Remote-Group', 'x, system:masters', 'x-remote-group', '', 'X-REMOTE-GROUP', 'dev'],
        ...['X-Remote-Extra-Scopes', 'a, b', 'X-Remote-Extra-scopes', 'c'],
      ),
    ).toEqual({
      name: 'cn=Smith, John',
      uid: 'a, b',
      groups: ['x, system:masters', 'dev', 'system:authenticated'],
      extra: { scopes: ['a, b', 'c'] },
    });
  });

  test('names are UTF-8, and extra keys may be any string', async () => {
    const { authenticateAs } = await server();
    const user = await authenticateAs(
      ...['X-Remote-User', headerValue('Łukasz'), 'X-Remote-Extra-Example.com%2fT%C3%BCr', '1'],
      ...['X-Remote-Extra-constructor', '2', 'X-Remote-Extra-__proto__', '3', 'X-Remote-Extra-50%', '4'],
    );
    expect(user?.name).toBe('Łukasz');
    expect(Object.entries(user?.extra ?? {})).toEqual([
      ['example.com/tür', ['1']],
      ['constructor', ['2']],
      ['__proto__', ['3']],
      ['50%', ['4']],
    ]);
  });

  test('identity headers are not forwarded to other servers', async () => {
    const { authenticator } = await server();
    const headers = {
      authorization: 'Basic YTpi',
      'x-remote-user': 'admin',
      'x-company-user': 'admin',
      'x-company-team': 'x',
      accept: '*/*',
    };
    await authenticate(
      { headers, request: { rawHeaders: [] }, info: { path: '/' } } as unknown as Exchange,
      { authenticator, clock: { nowMs: () => startMs } } as unknown as ServerContext,
    );
    expect(headers).toEqual({ accept: '*/*' });
  });
});
