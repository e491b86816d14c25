import { realpathSync } from 'node:fs';
import { checkedMounts } from './host-mounts.ts';

const hostPath = realpathSync(__dirname);
const own = `${hostPath}/state/bin`;
const check = (...nodePaths: readonly string[]): readonly string[] =>
  checkedMounts(
    nodePaths.map((nodePath) => ({ hostPath, nodePath, readOnly: false })),
    own,
  ).map(({ nodePath }) => nodePath);

test('a parent directory is mounted before its children', () => {
  expect(check('/src/app/', '/src', '/var/lib/data')).toEqual(['/src', '/src/app', '/var/lib/data']);
});

test.each(['/', '/usr', '/etc', '/var/lib', '/src/../proc', '/var/run/containerd'])(
  'a mount at %s is rejected because it would hide files that nodes need',
  (at) => {
    expect(() => check(at)).toThrow('which nodes need');
  },
);

test("the host's devices can be mounted at /dev, but no other directory", () => {
  const devices = { hostPath: '/dev', nodePath: '/dev', readOnly: false };
  expect(checkedMounts([devices], own)).toEqual([devices]);
  expect(() => check('/dev')).toThrow('which nodes need');
});

test('a directory that contains the state directory can be mounted at its own path', () => {
  expect(check(hostPath)).toEqual([hostPath]);
});

test('a missing directory and a repeated path are rejected', () => {
  const missing = { hostPath: `${hostPath}/missing`, nodePath: '/src', readOnly: false };
  expect(() => checkedMounts([missing], own)).toThrow('it does not exist');
  expect(() => check('/src', '/src/')).toThrow('two mounts use /src');
});
