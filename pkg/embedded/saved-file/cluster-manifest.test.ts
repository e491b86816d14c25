import { formatVersion, parseManifest, type Manifest } from './cluster-manifest.ts';

const manifest: Manifest = {
  format: 'coxswain-cluster',
  version: 1,
  id: 'a-1',
  savedAt: '2026-12-24T05:00:00.000Z',
  processor: process.arch,
  compression: 'zstd',
  machines: [{ name: 'm-k8s', ip: '192.168.1.10', role: 'control-plane' }],
  diskBytes: 1,
  builtImages: [],
  ownImages: {},
};

test('a manifest of this release and of every earlier one is read, also with what a later one has added', () => {
  expect(parseManifest(JSON.stringify(manifest), 'a.tar')).toEqual(manifest);
  expect(parseManifest(JSON.stringify({ ...manifest, later: 1 }), 'a.tar').id).toBe('a-1');
});

test.each([
  ['', 'a.tar has no saved cluster'],
  ['{"kind":"Pod"}', 'a.tar has no saved cluster'],
  ['{"format":"coxswain-node","version":1}', 'a.tar has the cluster of a container'],
  [JSON.stringify({ ...manifest, version: formatVersion + 1 }), 'was saved by a later release: its format is 3'],
  [JSON.stringify({ ...manifest, version: 2, quick: [1] }), 'its manifest has no valid "quick"'],
  [JSON.stringify({ ...manifest, processor: 'riscv64' }), 'has images for processors of the kind riscv64'],
  [JSON.stringify({ ...manifest, compression: 'rm -rf' }), 'is damaged: its manifest has no valid "compression"'],
  [JSON.stringify({ ...manifest, machines: [{ name: '../w', ip: '' }] }), 'its manifest has no valid "machines"'],
])('what cannot be opened is refused with its cause: %s', (text, message) => {
  expect(() => parseManifest(text, 'a.tar')).toThrow(message);
});
