import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import type { ImageManager } from '../../../pkg/cluster/images/image-manager.ts';
import { PushedImages } from '../../../pkg/cluster/images/registry/pushed-images.ts';
import { CheckpointImages, listCheckpointUsers } from '../../../pkg/cluster/images/retention/checkpoint-images.ts';
import { imagePlaces, type ImagePlaces } from '../../../pkg/cluster/images/store/cluster-images.ts';
import { managerWithoutNodes } from '../../../pkg/cluster/images/testing/image-manager.ts';
import {
  sampleImage,
  sampleLayoutFiles,
  tarOf,
  writeSampleLayout,
} from '../../../pkg/cluster/images/testing/sample-images.ts';

let directory: string;
let places: ImagePlaces;
let manager: ImageManager;
let checkpoints: CheckpointImages;
let restoreNames: jest.Mock;

const quiet = () => undefined;
const load = (name: string, text: string) =>
  manager.load(
    [Readable.from([tarOf(sampleLayoutFiles({ [name]: sampleImage(text) }))], { objectMode: false })],
    quiet,
  );
const listIds = async () => Object.fromEntries((await manager.list()).map(({ name, id }) => [name, id]));

beforeEach(async () => {
  directory = mkdtempSync(path.join(tmpdir(), 'checkpoint-images-'));
  places = { ...imagePlaces(directory), layout: path.join(directory, 'layout') };
  writeSampleLayout(places.layout, { 'docker.io/library/nginx:latest': sampleImage('built-in') });
  manager = managerWithoutNodes(places.layout);
  restoreNames = jest.fn((restoration) => manager.restoreNames(restoration));
  checkpoints = new CheckpointImages(places, restoreNames);
  await load('r.test/app:1', 'first');
  await checkpoints.save('id', {});
});
afterEach(() => rmSync(directory, { recursive: true }));

test.each([
  ['a new build', () => load('r.test/app:1', 'second')],
  ['a new name', () => load('r.test/app:2', 'second')],
  ['a replaced built-in image', () => load('docker.io/library/nginx:latest', 'second')],
  ['a removal', () => manager.remove(['r.test/app:1'], true, quiet)],
  ['a prune', () => manager.prune(async () => [], quiet)],
])('a rollback undoes %s, and the next one changes nothing', async (_, change) => {
  const before = await listIds();
  await change();
  expect(await listIds()).not.toEqual(before);
  await checkpoints.restore('id', {});
  expect(await listIds()).toEqual(before);
  await checkpoints.restore('id', {});
  expect(restoreNames).toHaveBeenCalledTimes(1);
});

test('a reset returns the tags, and keeps new names', async () => {
  await load('r.test/app:2', 'second');
  const expected = await listIds();
  await load('r.test/app:1', 'second');
  await checkpoints.restore('id', {}, { keepsNewImages: true });
  expect(await listIds()).toEqual(expected);
});

test('the tags of the local registry return', async () => {
  const registry = new PushedImages(places.pushed);
  const push = (tag: string, text: string) =>
    registry.putManifest('team/app', tag, Buffer.from(JSON.stringify({ schemaVersion: 2, manifests: [], text })));
  const digest = await push('dev', 'first');
  await checkpoints.save('pushed', {});
  await push('dev', 'second');
  await push('new', 'second');
  await checkpoints.restore('pushed', {});
  expect(await registry.tags('team/app')).toEqual(['dev']);
  expect(await registry.find({ repository: 'team/app', kind: 'manifests', reference: 'dev' })).toMatchObject({
    digest,
  });
});

test('a checkpoint is a user of the images of its nodes until it is deleted', async () => {
  await checkpoints.save('other', { node: [{ id: 'sha256:1', tags: ['app:1'], digestNames: ['app@sha256:2'] }] });
  expect(listCheckpointUsers(places).map(({ image }) => image)).toEqual(['sha256:1', 'app@sha256:2']);
  await checkpoints.removeExcept(['id']);
  expect(listCheckpointUsers(places)).toEqual([]);
  expect(readdirSync(places.checkpoints)).toEqual(['id']);
});
