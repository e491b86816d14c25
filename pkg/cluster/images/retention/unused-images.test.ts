import type { ListedImage } from '../list-images.ts';
import { unusedImages } from './unused-images.ts';

const id = `sha256:${'a'.repeat(64)}`;
const digest = `sha256:${'b'.repeat(64)}`;
const app: ListedImage = { name: 'docker.io/library/app:latest', id, digest, bytes: 1, source: 'loaded', nodes: [] };
const userOf = (image: string) => ({ image, object: 'Pod default/app', isActivePod: true });

test.each(['app', `app@${digest}`, `app:other@${digest}`, id, 'a'.repeat(12)])('%s keeps the image', (reference) => {
  expect(unusedImages([app], [userOf(reference)])).toEqual([]);
});

test.each(['app:other', `other@${digest}`, 'Invalid Name'])('%s does not keep the image', (reference) => {
  expect(unusedImages([app], [userOf(reference)])).toEqual([app]);
});

test("built-in images and the sandbox's image stay", () => {
  const builtIn: ListedImage = { ...app, source: 'built-in' };
  expect(unusedImages([builtIn, { ...app, name: 'registry.k8s.io/pause:3.9' }], [])).toEqual([]);
});
