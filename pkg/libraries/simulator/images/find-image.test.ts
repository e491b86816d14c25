import { pullError, versionOf } from './find-image.ts';

test.each([
  'nginx',
  'nginx:1.17',
  'nginx:1.17.10-alpine',
  'nginx:1.29.3',
  'docker.io/library/nginx:stable',
  'shop-api:2.0',
])('%s can be pulled', (image) => expect(pullError(image, false)).toBeUndefined());

test.each(['nginx:1.17.23', 'nginx:1.99', 'nginx:1.2O', 'shop-api:2.O'])('%s is not found', (image) =>
  expect(pullError(image, false)?.message).toContain('not found'),
);

test.each([
  'ngnix',
  'nginxx:1.28',
  'ngix',
  'busbox',
  'bussyboxx',
  'reddis',
  'postgre',
  'noed',
  'golnag',
  'ubunto:24.04',
])('the misspelled %s does not exist', (image) =>
  expect(pullError(image, false)?.message).toContain('repository does not exist'),
);

test.each(['web', 'app', 'code', 'mono', 'golang', 'my-nginx', 'nginx-v2', 'acme/ngnix', 'registry.example.com/ngnix'])(
  '%s is not taken for a misspelling',
  (image) => expect(pullError(image, false)).toBeUndefined(),
);

test.each([
  ['nginx:1.15.12', '1.15.12'],
  ['nginx:1.17-alpine', '1.17.10'],
  ['httpd', '2.4.66'],
  ['shop-api:2.0', ''],
])('%s runs version "%s"', (image, expected) => expect(versionOf(image)).toBe(expected));
