import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { provideNodeCommands } from './bundle-files.ts';

let directory = '';
const at = (name: string): string => path.join(directory, name);

beforeEach(() => {
  directory = temporaryDirectory('commands-');
  mkdirSync(at('images/rootfs-1'), { recursive: true });
  symlinkSync('rootfs-1', at('images/rootfs'));
  mkdirSync(at('dist/coxswain'), { recursive: true });
  writeFileSync(at('dist/coxswain.cjs'), '#!/usr/bin/env node\n//release=1\n');
  writeFileSync(at('dist/coxswain/single-node.cjs'), '');
  const compile = 'require("node:fs").appendFileSync(`${__dirname}/${process.argv[2]}.cache`, "warm-up")';
  writeFileSync(at('dist/coxswain/compile.cjs'), compile);
});

async function codeCacheOfNodes(): Promise<string> {
  const { bundle } = await provideNodeCommands(at('images'), at('dist/coxswain.cjs'));
  return readFileSync(path.join(bundle, '../coxswain/single-node.cache'), 'utf8');
}

test('the nodes get a code cache that was trained after their build', async () => {
  expect(await codeCacheOfNodes()).toBe('warm-up');
  writeFileSync(at('dist/coxswain/single-node.cache'), 'training and ');
  expect(await codeCacheOfNodes()).toBe('training and warm-up');
});

test("an installation that lacks the trained code cache keeps its node package's", async () => {
  writeFileSync(at('dist/coxswain/single-node.cache'), 'training and ');
  await codeCacheOfNodes();
  rmSync(at('dist/coxswain/single-node.cache'));
  expect(await codeCacheOfNodes()).toBe('training and warm-up');
});
