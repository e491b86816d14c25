import { proxyFor, proxyVariables } from './host-proxy.ts';

test.each([
  ['https://r.example', '', true],
  ['https://r.example', '*', false],
  ['https://r.example', 'other.test, R.example', false],
  ['https://a.r.example', 'r.example', false],
  ['https://bar.example', 'r.example', true],
  ['https://r.example', '.r.example', true],
  ['https://a.r.example', '*.r.example', false],
  ['https://r.example:5000', 'r.example:5000', false],
  ['https://r.example', 'r.example:5000', true],
  ['https://203.0.113.7', '203.0.113.0/24', false],
  ['https://203.0.114.7', '203.0.113.0/24,::/0,1.2.3.4/99', true],
  ['https://[2001:db8::1]', '2001:db8::1', false],
  ['https://localhost:5000', '', false],
  ['http://r.example', '', false],
])('%s with NO_PROXY=%s uses HTTPS_PROXY: %s', (url, noProxy, isProxied) => {
  const proxy = proxyFor(new URL(url), { https_proxy: 'proxy.example:3128', no_proxy: noProxy });
  expect(proxy?.href).toBe(isProxied ? 'http://proxy.example:3128/' : undefined);
});

test("a node's variables exclude the cluster's addresses, and rename a proxy on the loopback", () => {
  const options = { noProxy: ['10.1.0.0/16'], hostName: 'host.docker.internal' };
  expect(proxyVariables({ NO_PROXY: 'a.test' }, options)).toEqual({});
  expect(proxyVariables({ https_proxy: 'http://u:p@127.0.0.1:3128', NO_PROXY: 'a.test' }, options)).toMatchObject({
    HTTPS_PROXY: 'http://u:p@host.docker.internal:3128',
    no_proxy: 'a.test,localhost,127.0.0.1,.svc,.cluster.local,10.1.0.0/16',
  });
});

test('an invalid proxy is rejected without repeating its password', () => {
  const parse = (): unknown => proxyVariables({ HTTPS_PROXY: 'ftp://u:secret@proxy' }, { noProxy: [] });
  expect(parse).toThrow(/^HTTPS_PROXY is not the URL of an HTTP, HTTPS or SOCKS5 proxy$/);
});
