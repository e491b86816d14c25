import { attributesOf } from './request-attributes.ts';
import { parseRequestInfo, pathError } from './request-info.ts';
import { anonymousUser } from './user.ts';

describe('parseRequestInfo', () => {
  const cases: readonly (readonly [string, string, Record<string, unknown>])[] = [
    ['GET', '/api/v1/namespaces/a/pods', { verb: 'list', resource: 'pods', namespace: 'a', name: '' }],
    ['GET', '/api/v1/namespaces/a', { verb: 'get', resource: 'namespaces', namespace: 'a', name: 'a' }],
    [
      'PUT',
      '/api/v1/namespaces/a/finalize',
      { verb: 'update', resource: 'namespaces', namespace: 'a', name: 'a', subresource: 'finalize' },
    ],
    [
      'PUT',
      '/apis/apps/v1/namespaces/a/deployments/d/scale',
      { verb: 'update', group: 'apps', resource: 'deployments', name: 'd', subresource: 'scale' },
    ],
    ['GET', '/api/v1/pods?watch=1', { verb: 'watch', resource: 'pods', namespace: '' }],
    ['GET', '/api/v1/pods?watch=false', { verb: 'list' }],
    ['GET', '/api/v1/watch/namespaces/a/pods/p', { verb: 'watch', resource: 'pods', namespace: 'a', name: 'p' }],
    ['DELETE', '/api/v1/namespaces/a/pods', { verb: 'deletecollection' }],
    ['GET', '/api/v1/nodes?fieldSelector=metadata.name%3Dn1', { verb: 'list', name: 'n1' }],
    ['GET', '/api/v1/nodes?fieldSelector=metadata.name%3Dn1,foo', { verb: 'list', name: '' }],
    ['GET', '/api/v1/nodes?fieldSelector=metadata.name%3D..', { verb: 'list', name: '' }],
    ['GET', '/api/v1/watch/nodes?fieldSelector=metadata.name%3Dn1', { verb: 'watch', name: '' }],
    ['DELETE', '/api/v1/nodes?fieldSelector=metadata.name%3Dn1', { verb: 'deletecollection', name: '' }],
    [
      'GET',
      '/api/v1/nodes/n/proxy/logs/a',
      { verb: 'get', resource: 'nodes', name: 'n', subresource: 'proxy', parts: ['nodes', 'n', 'proxy', 'logs', 'a'] },
    ],
    ['GET', '/api/v1/namespaces/a/pods/b%2Flog', { name: 'b', subresource: 'log' }],
    ['GET', '/api/v1/namespaces//pods', { verb: 'list', namespace: '', resource: 'pods' }],
    ['GET', '/api/v1/namespaces/a/pods//log', { name: '', subresource: 'log' }],
    ['GET', '/api/v1', { resourceRequest: false, verb: 'get', path: '/api/v1' }],
    ['POST', '/apis/apps/v1', { resourceRequest: false, verb: 'post' }],
    ['GET', '/healthz?verbose', { resourceRequest: false, path: '/healthz' }],
  ];
  test.each(cases)('%s %s', (method, url, expected) => {
    expect(parseRequestInfo(method, url)).toMatchObject(expected);
  });

  test('query parameters that cannot be decoded are ignored; such a path is an error', () => {
    expect([...parseRequestInfo('GET', '/api/v1/pods?limit=%zz&a=1;b=2&c=%41+d').query]).toEqual([['c', 'A d']]);
    expect(['/a%zz', '/a%4', '/a%41?b=%zz'].map((url) => pathError(url)?.status)).toEqual([400, 400, undefined]);
  });
});

test('a path that ends with its verb is an error', () => {
  const text = (url: string): string | undefined => pathError(url)?.text;
  expect(text('/api/v1/watch')).toBe(
    'Internal Server Error: "/api/v1/watch": failed to create RequestInfo: unable to determine kind and namespace from url, /api/v1/watch\n',
  );
  expect(pathError('/apis/apps/v1/proxy/?a=<b>')).toMatchObject({ status: 500 });
  expect(text('/apis/apps/v1/proxy/?a=<b>')).toContain('&lt;b&gt;');
  expect(['/api/v1/watch/pods', '/api/watch', '/apis/watch/v1/pods', '/api/v1/namespaces/watch'].map(text)).toEqual([
    undefined,
    undefined,
    undefined,
    undefined,
  ]);
});

test('selectors narrow what is authorized only where they are applied', () => {
  const selected = (method: string, path: string): string | undefined =>
    attributesOf(parseRequestInfo(method, `${path}?fieldSelector=a%3Db`), anonymousUser).fieldSelector;
  for (const method of ['GET', 'DELETE']) expect(selected(method, '/api/v1/pods')).toBe('a=b');
  const [pod, watched] = ['/api/v1/namespaces/a/pods/p', '/api/v1/watch/namespaces/a/pods/p'];
  for (const method of ['GET', 'PATCH', 'DELETE']) expect(selected(method, pod)).toBeUndefined();
  expect(selected('GET', watched)).toBeUndefined();
});
