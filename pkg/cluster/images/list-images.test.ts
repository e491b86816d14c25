import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { sampleImage, writeSampleLayout } from './testing/sample-images.ts';
import { listImages } from './list-images.ts';
import { nodeImageSettings, nodeImageSettingsFile } from './store/built-in-images.ts';
import { imagePlaces } from './store/cluster-images.ts';

test.each([
  ['earlier release', 'built-in'],
  ['registry', 'pulled'],
])("after an upgrade, a node's nginx from the %s is %s", (origin, source) => {
  const name = 'docker.io/library/nginx:latest';
  const places = imagePlaces(temporaryDirectory('list-images-'));
  const settings = path.join(places.nodes, 'm-k8s/etc/upper', nodeImageSettingsFile);
  mkdirSync(path.dirname(settings), { recursive: true });
  writeSampleLayout(places.layout, { [name]: sampleImage('earlier release') });
  writeFileSync(settings, nodeImageSettings({ layout: places.layout, offline: true }));
  writeSampleLayout(places.layout, { [name]: sampleImage('this release') });

  const image = { id: sampleImage(origin).config.digest, tags: [name], digestNames: [], bytes: 1 };
  const listed = listImages(places, new Map([['m-k8s', [image]]]));
  expect(listed.find(({ id }) => id === image.id)?.source).toBe(source);
});
