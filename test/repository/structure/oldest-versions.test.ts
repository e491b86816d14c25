import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { engines, peerDependencies } from '../../../package.json';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { root } from './source-tree.ts';

const [, oldest = '', next = ''] = /^\^(\d+\.\d+)\.0 \|\| >=(\d+\.\d+)\.0$/.exec(engines.node) ?? [];

/** Returns what check-node.sh prints on a host with this version of Node.js. */
function checkNode(major: number, minor: number): string {
  const directory = temporaryDirectory('node-');
  writeFileSync(path.join(directory, 'node'), `#!/bin/sh\necho v${major}.${minor}.0\n`, { mode: 0o755 });
  const options = { env: { PATH: directory }, encoding: 'utf8' } as const;
  return spawnSync(path.join(root, 'deploy/build/check-node.sh'), options).stderr;
}

test('the README names the versions of Node.js that package.json allows', () => {
  expect(readFileSync(path.join(root, 'README.md'), 'utf8')).toContain(`${oldest}+ or ${next}+`);
});

test.each([oldest, next])('make accepts Node.js %s, and rejects the versions before it', (version) => {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  expect(checkNode(major, minor)).toBe('');
  expect(checkNode(major, minor - 1)).toContain(`${oldest} and ${next} are the oldest`);
  expect(checkNode(major - 1, 99)).toContain('is not supported');
});

test.each(Object.entries(peerDependencies))('the range of %s names the version that the tests install', (_, range) => {
  // test/e2e/containers/fetch-oldest-peers.sh reads it.
  expect(range).toMatch(/^>=\d+\.\d+\.\d+$/);
});
