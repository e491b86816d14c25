import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { installRootfs } from '../host/rootfs.ts';
import { imageName, layoutImages } from '../images/oci/layout-index.ts';
import { OciLayout } from '../images/oci/oci-layout.ts';
import { sampleImage, writeSampleLayout } from '../images/testing/sample-images.ts';
import { adoptSharedBuild } from './adopt-shared-build.ts';

let cache: string;
let shared: string;

function write(file: string, text: string): string {
  mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
  writeFileSync(file, text);
  return file;
}

const writeBundle = (directory: string, release: string): string =>
  write(`${directory}/coxswain.cjs`, `\n//release=${release}\n`);

async function writeBuild(directory: string, release: string, images: readonly string[]): Promise<void> {
  writeBundle(`${directory}/commands-${release}`, release);
  write(`${directory}/nginx.inputs`, release);
  write(`${directory}/debs/trixie/.complete`, release);
  await installRootfs(directory, release, async (rootfs) => void write(`${rootfs}/file`, release));
  const layout = `${directory}/layout`;
  writeSampleLayout(
    layout,
    Object.fromEntries(images.map((name) => [`docker.io/library/${name}`, sampleImage(release)])),
  );
  await new OciLayout(layout).removeDamagedRefs();
}

const adopt = (release: string): Promise<void> =>
  adoptSharedBuild(cache, writeBundle(path.dirname(cache), release), 'references');

beforeEach(async () => {
  const directory = temporaryDirectory('adopt-build-');
  jest.replaceProperty(process, 'env', { XDG_CACHE_HOME: directory });
  cache = path.join(directory, 'cache');
  shared = path.join(directory, 'coxswain/images');
  await writeBuild(cache, 'old', ['app:dev', 'coxswain:1-old', 'nginx:latest']);
  await writeBuild(shared, 'new', ['coxswain:1-new', 'nginx:latest']);
});
afterEach(() => jest.restoreAllMocks());

test("an older cluster gets this release's build, and keeps its own images and its root filesystem", async () => {
  await adopt('new');
  expect(readdirSync(cache).join(' ')).toBe('commands-new debs layout nginx.inputs rootfs rootfs-new rootfs-old');
  expect(readFileSync(`${cache}/nginx.inputs`, 'utf8')).toBe('new');
  expect(readFileSync(`${cache}/debs/trixie/.complete`, 'utf8')).toBe('new');
  expect(layoutImages(`${cache}/layout`).map((image) => [imageName(image), image.digest])).toEqual([
    ['docker.io/library/app:dev', sampleImage('old').manifest.digest],
    ['docker.io/library/coxswain:1-new', sampleImage('new').manifest.digest],
    ['docker.io/library/nginx:latest', sampleImage('new').manifest.digest],
  ]);
});

test('the build of another release is not taken', async () => {
  await adopt('newest');
  expect(readFileSync(`${cache}/nginx.inputs`, 'utf8')).toBe('old');
});

test.each(['rootfs-new/file', 'layout/blobs'])('a build that has lost %s is not taken', async (entry) => {
  rmSync(path.join(shared, entry), { recursive: true });
  await adopt('new');
  expect(readFileSync(`${cache}/nginx.inputs`, 'utf8')).toBe('old');
});
