import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { isPackagedImage } from './built-in-images.ts';

test('packages include every image that Coxswain builds, and no user images', () => {
  const builders = path.join(__dirname, '../../rootfs');
  const texts = readdirSync(builders)
    .filter((name) => /-images\.ts$/.test(name))
    .map((name) => readFileSync(path.join(builders, name), 'utf8'));
  const names = new Set(texts.join('\n').match(/(docker\.io|registry\.k8s\.io)\/[a-z/-]+(?=:)/g));
  expect(names).toContain('docker.io/library/coxswain-ingress');
  expect([...names].filter((name) => !isPackagedImage(`${name}:1`))).toEqual([]);
  expect(isPackagedImage('docker.io/library/app:1')).toBe(false);
});
