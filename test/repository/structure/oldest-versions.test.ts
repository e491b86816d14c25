import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { engines, peerDependencies } from '../../../package.json';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { root } from './source-tree.ts';

const oldest = Number(/^>=(\d+)$/.exec(engines.node)?.[1]);

/** Returns what check-node.sh prints on a host with this version of Node.js. */
function checkNode(major: number, minor: number): string {
  const directory = temporaryDirectory('node-');
  writeFileSync(path.join(directory, 'node'), `#!/bin/sh\necho v${major}.${minor}.0\n`, { mode: 0o755 });
  const options = { env: { PATH: directory }, encoding: 'utf8' } as const;
  return spawnSync(path.join(root, 'deploy/build/check-node.sh'), options).stderr;
}

test('the README names the oldest Node.js that package.json allows', () => {
  expect(readFileSync(path.join(root, 'README.md'), 'utf8')).toContain(`(https://nodejs.org) ${oldest} or later`);
});

test('make accepts that version and later ones, and rejects earlier ones', () => {
  expect(checkNode(oldest, 0)).toBe('');
  expect(checkNode(oldest + 1, 0)).toBe('');
  expect(checkNode(oldest - 1, 99)).toContain(`is not supported\nfix:    install Node.js ${oldest} or later`);
});

test.each(Object.entries(peerDependencies))('the range of %s names the version that the tests install', (_, range) => {
  // test/e2e/containers/fetch-oldest-peers.sh reads it.
  expect(range).toMatch(/^>=\d+\.\d+\.\d+$/);
});
