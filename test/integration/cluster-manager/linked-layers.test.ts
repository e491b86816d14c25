import { execFileSync } from 'node:child_process';
import { lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { installed, namespacesDriver, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { toolboxFor } from '../../../pkg/cluster/host/toolbox.ts';
import { linkLayerCommand } from '../../../pkg/cluster/images/shared-layers/layer-commands.ts';
import {
  removeUnusedLayers,
  sharedLayerId,
  snapshotsInRoot,
} from '../../../pkg/cluster/images/shared-layers/layer-store.ts';
import { linkTestRootfs } from '../../../pkg/cluster/rootfs/rootfs.fixture.ts';
import { convertLinkedLayers } from '../../../pkg/cluster/migrations/0006-linked-layers.ts';
import { migrationContext } from '../../../pkg/cluster/testing/migration-context.ts';

const test = testWith(namespacesDriver, installed('xz'));
jest.setTimeout(300_000);

let sandbox = '';
const store = (): string => path.join(sandbox, 'layers');
const snapshots = (node: string): string => path.join(sandbox, 'nodes', node, 'var-lib/containerd', snapshotsInRoot);
const snapshot = (node: string, number: number): string => path.join(snapshots(node), String(number));
const run = (command: readonly string[]): Promise<string> => toolboxFor(sandbox).mustRun(command);

/** Returns the path of a file in the shared layer to which a snapshot refers. */
function sharedFile(node: string, number: number, name: string): string {
  return path.join(store(), String(sharedLayerId(snapshot(node, number))), 'fs', name);
}

/** Runs a script in which $a and $b are the snapshots of two nodes. */
function shell(script: string): void {
  execFileSync('sh', ['-ec', script], { cwd: sandbox, env: { ...process.env, a: snapshots('a'), b: snapshots('b') } });
}

/** Converts two nodes with a loaded layer, a built-in one, and one that only the first node has. */
async function convertNodes(): Promise<void> {
  const state = temporaryDirectory('linked layers ');
  await linkTestRootfs(state);
  sandbox = path.join(state, 'sandbox');
  for (const node of ['a', 'b']) mkdirSync(snapshots(node), { recursive: true });
  shell(`
    mkdir -p "$a/1/fs/etc" cached/fs "$a/3/fs"
    echo model | tee "$a/1/fs/model" "$a/1/fs/first" "$a/1/fs/etc/config"
    ln "$a/1/fs/first" "$a/1/fs/second"
    cp -al "$a/1" "$b/7"
    cp -a --remove-destination "$a/1/fs/etc/config" "$b/7/fs/etc"
    echo built-in > cached/fs/sh
    cp -al cached "$a/2"
    cp -al cached "$b/2"
    echo pulled > "$a/3/fs/first"
    ln "$a/3/fs/first" "$a/3/fs/second"`);
  await convertLinkedLayers.migrate?.(migrationContext(state));
}

test('layers that release 2.3.0 has linked are stored once, with the link counts of their images', async () => {
  await convertNodes();
  expect(readdirSync(store())).toHaveLength(2);
  expect(sharedFile('b', 7, 'model')).toBe(sharedFile('a', 1, 'model'));
  expect(statSync(sharedFile('b', 7, 'model')).nlink).toBe(1);
  expect(statSync(sharedFile('b', 7, 'second')).nlink).toBe(2);
  expect(statSync(sharedFile('b', 2, 'sh')).nlink).toBe(1);
  expect(lstatSync(snapshot('a', 3)).isDirectory()).toBe(true);
});

test('a layer stays until the last node has removed it, also in a backup without hard links', async () => {
  await convertNodes();
  const model = sharedFile('a', 1, 'model');
  shell('rm "$a/1"; ln -sfn "$(readlink "$b/7")" "$b/7"');
  await removeUnusedLayers(sandbox, run);
  expect(readFileSync(model, 'utf8')).toBe('model\n');
  rmSync(snapshot('b', 7));
  await removeUnusedLayers(sandbox, run);
  expect(readdirSync(store())).toEqual([sharedLayerId(snapshot('a', 2))]);
});

test('a layer that one node has is later shared without a change to its files', async () => {
  await convertNodes();
  const { ino, ctimeMs } = statSync(path.join(snapshot('a', 3), 'fs/first'));
  shell('mkdir -p "$b/8/fs"');
  await run(linkLayerCommand(store(), snapshot('a', 3), [snapshot('b', 8)]));
  expect(statSync(sharedFile('b', 8, 'first'))).toMatchObject({ ino, ctimeMs, nlink: 2 });
  expect(sharedFile('a', 3, 'first')).toBe(sharedFile('b', 8, 'first'));
});

test('a layer that a user namespace needs stays on its node, and the others get a copy', async () => {
  await convertNodes();
  shell('mkdir -p "$b/8/fs"; touch "$a/3/private"');
  await run(linkLayerCommand(store(), snapshot('a', 3), [snapshot('b', 8)]));
  expect(statSync(path.join(snapshot('a', 3), 'fs/first')).nlink).toBe(2);
  expect(statSync(sharedFile('b', 8, 'first')).nlink).toBe(2);
});
