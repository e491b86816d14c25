import { imageNameError, normalizeImage } from './image-name.ts';

const sha512 = `sha512:${'a'.repeat(128)}`;

test.each([
  [`nginx@${sha512}`, `docker.io/library/nginx@${sha512}`],
  ['[2001:db8::1]:5000/app:1', '[2001:db8::1]:5000/app:1'],
  ['MYREG/app', 'MYREG/app:latest'],
  ['index.docker.io/team/app:1', 'docker.io/team/app:1'],
  ['index.docker.io/nginx', 'docker.io/library/nginx:latest'],
  ['a__b/c-d.e', 'docker.io/a__b/c-d.e:latest'],
  [`nginx@sha512:${'a'.repeat(64)}`, undefined],
  [`nginx@${sha512}@${sha512}`, undefined],
  ['my_registry.example/app', undefined],
  ['example.com/Team/app', undefined],
  ['example.com/', undefined],
  ['/app', undefined],
])('%s is %s', (image, full) => expect(normalizeImage(image)).toBe(full));

test.each([
  ['Nginx:1', 'invalid reference format: repository name (library/Nginx) must be lowercase'],
  ['example.com:5000/team/App', 'invalid reference format: repository name (team/App) must be lowercase'],
  ['nginx:A B', 'invalid reference format'],
])('explains why %s is invalid', (image, message) => {
  expect(imageNameError(image)).toBe(message);
});
