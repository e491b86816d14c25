import { mkdirSync, readdirSync, readlinkSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { isLiveReference, treeStoreOnNode } from '../model/state/tree-reference.ts';
import { addTree, removeUnusedTrees, verifyTrees, verifyTreesIfDue } from './tree-store.ts';

let store: string;
let reference: string;
let entry: string;

// The link of a layer has no target on the host.
beforeEach(async () => {
  const directory = temporaryDirectory('tree-store-');
  store = path.join(directory, 'trees');
  reference = path.join(directory, 'reference');
  const fill = async (created: string): Promise<void> => {
    entry = created;
    mkdirSync(entry);
    writeFileSync(path.join(entry, 'file'), 'content');
  };
  await addTree(store, { label: 'layer', fill, target: () => `${treeStoreOnNode}/layer` }, reference);
});

test('an entry stays for as long as it has a reference', async () => {
  await verifyTrees(store);
  expect(await removeUnusedTrees(store)).toBe(0);
  expect(isLiveReference(reference, entry)).toBe(true);
  rmSync(reference);
  expect(await removeUnusedTrees(store)).toBe(1);
  expect(readdirSync(store)).toEqual([]);
});

test('a copy of a reference is not live', () => {
  symlinkSync(readlinkSync(reference), `${reference}.copy`);
  expect(isLiveReference(`${reference}.copy`, entry)).toBe(false);
});

test.each(['file', '.coxswain-contents'])('an entry whose %s is empty is damaged, but is not removed', async (name) => {
  writeFileSync(path.join(entry, name), '');
  await verifyTrees(store);
  expect(isLiveReference(reference, entry)).toBe(false);
  expect(await removeUnusedTrees(store)).toBe(0);
});

test.each([
  ['a day', (stamp: string): void => utimesSync(stamp, 1, 1)],
  ['a reboot', (stamp: string): void => writeFileSync(stamp, 'another boot')],
])('a verified store is verified again only after %s', async (_, pass) => {
  await verifyTrees(store);
  rmSync(path.join(entry, 'file'));
  await verifyTreesIfDue(store);
  expect(isLiveReference(reference, entry)).toBe(true);
  pass(path.join(store, '.verified'));
  await verifyTreesIfDue(store);
  expect(isLiveReference(reference, entry)).toBe(false);
});
