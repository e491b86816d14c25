import { put, testDeps, user } from '../authentication/testdata/deps.ts';
import type { ConnectRequest } from '../contracts/handlers.ts';
import { checkAddress, hostCheck } from './host-check.ts';
import { WatchedFiles } from '../files/watched-files.ts';
import { streamHandlers } from './stream-handlers.ts';

const rejected = [
  '127.0.0.1',
  '127.9.9.9',
  '::1',
  '::ffff:127.0.0.1',
  '::ffff:7f00:1',
  '0.0.0.0',
  '::',
  '169.254.169.254',
  '::ffff:169.254.169.254',
  'fe80::1',
  '224.0.0.1',
  '239.255.255.250',
  '255.255.255.255',
  'ff02::1',
];

test.each([...rejected, 'localhost', ''])('nothing is proxied to a pod at %j', (host) => {
  expect(() => checkAddress(host)).toThrow('address not allowed');
});

test.each(['10.0.0.1', '172.16.2.3', '192.168.1.10', '100.64.0.1', '240.0.0.1', 'fd00::1', '2001:db8::1'])(
  'a pod or node may have the address %s',
  (host) => {
    expect(() => checkAddress(host)).not.toThrow();
  },
);

describe('the host of a node', () => {
  const names: Readonly<Record<string, readonly string[]>> = {
    'node-1': ['192.168.1.10', 'fd00::1'],
    localhost: ['::1', '127.0.0.1'],
    'two-faced': ['192.168.1.10', '127.0.0.1'],
    empty: [],
  };
  const check = hostCheck((host) => {
    const addresses = names[host];
    return addresses === undefined ? Promise.reject(new Error('no such host')) : Promise.resolve(addresses);
  });

  test('is looked up, and all its addresses count', async () => {
    await expect(check('node-1')).resolves.toBeUndefined();
    await expect(check('192.168.1.10')).resolves.toBeUndefined();
    for (const host of [...rejected, 'localhost', 'two-faced'])
      await expect(check(host)).rejects.toMatchObject({ status: 400, message: 'address not allowed' });
    await expect(check('empty')).rejects.toMatchObject({ status: 400, message: 'no addresses for hostname' });
    await expect(check('absent')).rejects.toMatchObject({ status: 400, message: 'lookup absent: no such host' });
  });

  test.each(['w1', 'w1:10250', 'w1:9', 'https:w1:10250', 'http:w1:80'])(
    'is checked for every port: nodes/%s/proxy',
    async (name) => {
      const deps = testDeps();
      await put(deps, '', 'nodes', {
        kind: 'Node',
        apiVersion: 'v1',
        metadata: { name: 'w1' },
        status: { addresses: [{ type: 'InternalIP', address: '127.0.0.1' }] },
      });
      const handlers = await streamHandlers(
        { addressTypes: ['InternalIP'] },
        { ...deps, watched: new WatchedFiles(deps.readText, deps), checkHost: check },
      );
      const proxy = handlers.find(({ resource, subresource }) => resource === 'nodes' && subresource === 'proxy');
      const attributes = { user: user('admin'), resource: 'nodes', subresource: 'proxy', name };
      await expect(proxy?.connect({ attributes } as unknown as ConnectRequest)).rejects.toThrow('address not allowed');
    },
  );
});
