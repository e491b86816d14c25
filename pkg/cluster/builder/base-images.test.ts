import { parse } from 'smol-toml';
import { digestOf } from '../images/oci/oci.ts';
import { sampleImage } from '../testing/sample-images.ts';
import { ambiguousNames, findOutdatedNames } from './base-images.ts';
import { registriesConf } from './buildah-config.ts';
import { withCompleteHistory } from './image-history.ts';

test('a name is outdated if the cluster has another image, or has dropped the one that it served', async () => {
  const inCluster: Readonly<Record<string, string>> = { 'a.test/same:1': 'one', 'a.test/replaced:1': 'two' };
  const names = ['a.test/same:1', 'a.test/replaced:1', 'a.test/removed:1', 'a.test/pulled:1'];
  const images = [{ id: 'id', names, 'big-data-digests': { manifest: 'one' } }];
  const outdated = await findOutdatedNames(images, {
    clusterImages: ['a.test/removed:1'],
    digestInCluster: (name) => Promise.resolve(inCluster[name]),
    isForeign: () => false,
  });
  expect(outdated.map(({ name }) => name)).toEqual(['a.test/replaced:1', 'a.test/removed:1']);
});

test('the name of an image for another platform is outdated', async () => {
  const images = ['amd64', 'arm64'].map((id) => ({ id, names: [`a.test/${id}:1`] }));
  const outdated = await findOutdatedNames(images, {
    clusterImages: [],
    digestInCluster: () => Promise.resolve(undefined),
    isForeign: ({ id }) => id === 'arm64',
  });
  expect(outdated).toEqual([{ id: 'arm64', name: 'a.test/arm64:1' }]);
});

describe('short names', () => {
  test("mean Docker Hub's images, even if another registry's image ends with them", () => {
    const stored = ['docker.io/library/redis:7', 'ghcr.io/acme/node:22'];
    expect(Object.fromEntries(ambiguousNames('FROM localhost/app', stored))).toEqual({
      'acme/node:22': 'docker.io/acme/node:22',
      'node:22': 'docker.io/library/node:22',
      'app:latest': 'docker.io/library/app:latest',
      app: 'docker.io/library/app:latest',
    });
  });

  test('do not hide a stage', () => {
    expect(ambiguousNames('FROM --platform=linux/amd64 a.test/builder as Builder', []).has('builder')).toBe(false);
  });
});

test("the cluster's registry comes before the mirrors, and only plain HTTP is insecure", () => {
  const text = registriesConf({
    gateway: { host: '127.0.0.1:9', username: '', password: '' },
    clusterRegistries: ['docker.io', 'localhost:5001'],
    mirrors: [
      { registry: 'docker.io', url: 'https://mirror.test/v2/hub' },
      { registry: 'plain.test:5000', url: 'http://plain.test:5000' },
    ],
  });
  const hubMirrors = [
    { location: '127.0.0.1:9/docker.io', insecure: true },
    { location: 'mirror.test/hub', insecure: false },
  ];
  expect(parse(text)['registry']).toEqual(
    expect.arrayContaining([
      { location: 'docker.io', insecure: false, mirror: hubMirrors },
      {
        location: 'localhost:5001',
        insecure: true,
        mirror: [{ location: '127.0.0.1:9/localhost__5001', insecure: true }],
      },
      { location: 'plain.test:5000', insecure: true, mirror: [{ location: 'plain.test:5000', insecure: true }] },
    ]),
  );
});

test('an image without a history gets one, once', () => {
  const { manifest, config, layer } = sampleImage('base');
  const completed = withCompleteHistory({ manifest: manifest.bytes, config: config.bytes });
  if (completed === undefined) {
    throw new Error('the image was left as it is');
  }
  expect(JSON.parse(completed.config.toString())).toMatchObject({ history: [{}], config: { Cmd: ['sh'] } });
  expect(JSON.parse(completed.manifest.toString())).toMatchObject({
    config: { digest: digestOf(completed.config), size: completed.config.length },
    layers: [{ digest: layer.digest }],
  });
  expect(withCompleteHistory(completed)).toBeUndefined();
});
