import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { isPackagedImage } from './node-image.ts';

test('the image of a node holds every image that the project builds, and none of users', () => {
  const scripts = path.join(__dirname, '../../../../deploy/images');
  const texts = readdirSync(scripts)
    .filter((name) => /^(build|.*-image).*\.sh$/.test(name))
    .map((name) => readFileSync(path.join(scripts, name), 'utf8'));
  const names = new Set(texts.join('\n').match(/(docker\.io|registry\.k8s\.io)\/[a-z/-]+(?=:)/g));
  expect(names).toContain('docker.io/library/coxswain-ingress');
  expect([...names].filter((name) => !isPackagedImage(`${name}:1`))).toEqual([]);
  expect(isPackagedImage('docker.io/library/app:1')).toBe(false);
});
