import { proxiedPath } from './proxy-path.ts';

test.each([
  ['nodes/n/proxy', ''],
  ['nodes/n/proxy?a=/b', ''],
  ['nodes/n/proxy/', '/'],
  ['nodes/n/proxy/%2Fa%2Fb//c/?d', '/a/b/c/'],
  ['nodes/n/proxy/a/../../b', '/b'],
  ['nodes/n/proxy/a%252Fb%3F%0d%ff%41', '/a%252Fb%3F%0D%FFA'],
  ['namespaces/proxy/pods/proxy/proxy/proxy', '/proxy'],
])('%s is forwarded to "%s"', (url, path) => expect(proxiedPath(`/api/v1/${url}`)).toBe(path));
