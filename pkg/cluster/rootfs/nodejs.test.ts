import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { hostArchitecture } from '../host/architecture.ts';
import {
  fetchNodejs,
  hasSupportedNodejs,
  nodejsLicenseFile,
  pinnedNodejs,
  suitsNodes,
  unpackNodejs,
} from './nodejs.ts';
import { packageSources, withoutRetries } from './package-sources.ts';

const deployDirectory = path.resolve(__dirname, '../../../deploy');
const pinned = pinnedNodejs(deployDirectory);

function writeFiles(files: Readonly<Record<string, string>>): string {
  const directory = temporaryDirectory('nodejs-');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
  }
  return directory;
}

test('the pin has the major version that package.json requires', () => {
  expect(readFileSync(path.join(deployDirectory, '../package.json'), 'utf8')).toContain(
    `"node": ">=${Number.parseInt(pinned.version.slice(1))}"`,
  );
});

describe("the host's Node.js", () => {
  const release = { node_release_urlbase: 'https://nodejs.org/download/release/', node_shared: false };
  const { loader, loaderDirectory } = hostArchitecture();
  const glibcLoader = `/${path.basename(loaderDirectory)}/${loader}`;

  test.each([
    ['is copied if it is a release', true, {}],
    [
      'is copied if it is another release of the major version',
      true,
      { version: pinned.version.replace(/\..*/, '.0.1') },
    ],
    ['is not copied if it is a later major version', false, { version: 'v99.0.0' }],
    ['is not copied if others have built it', false, { variables: { node_release_urlbase: '' } }],
    ['is not copied if it has a shared library', false, { variables: { node_shared_openssl: true } }],
    ['is not copied if it is for musl', false, { interpreter: '/lib/ld-musl-x86_64.so.1' }],
  ])('%s', async (_, isCopied, changes: { version?: string; variables?: object; interpreter?: string }) => {
    const { version = pinned.version, variables, interpreter = glibcLoader } = changes;
    const execPath = path.join(writeFiles({ node: `\x7fELF\0${interpreter}\0` }), 'node');
    const config = { variables: { ...release, ...variables } };
    expect(await suitsNodes({ version, execPath, config }, pinned)).toBe(isCopied);
  });
});

describe('the download', () => {
  const name = `node-${pinned.version}-linux-${process.arch}`;
  const license = 'Node.js is licensed for use as follows:';
  const files = { [`${name}/bin/node`]: 'the program', [`${name}/LICENSE`]: license, [`${name}/bin/npm`]: '' };
  const archive = execFileSync('tar', ['-cz', '-C', writeFiles(files), name]);
  const sha256 = createHash('sha256').update(archive).digest('hex');

  async function fetchFromMock(wanted: typeof pinned, directory: string, basePath = '/dist'): Promise<string> {
    const server = createServer(({ method, url }, response) => {
      if (method === 'GET' && url === `/dist/${pinned.version}/${name}.tar.gz`) response.end(archive);
      else response.writeHead(404).end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    using stack = new DisposableStack();
    stack.defer(() => server.close().closeAllConnections());
    const env = {
      NODEJS_ORG_MIRROR: `http://127.0.0.1:${(server.address() as AddressInfo).port}${basePath}/`,
      XDG_CACHE_HOME: temporaryDirectory('cache-'),
    };
    return await fetchNodejs(wanted, directory, withoutRetries(packageSources(env, { deployDirectory })));
  }

  test('gives a root filesystem the program and its license', async () => {
    const rootfs = writeFiles({ 'usr/bin/sh': '', 'usr/local/bin/a': '', 'usr/lib/coxswain/a': '', 'tmp/a': '' });
    expect(hasSupportedNodejs(rootfs, pinned)).toBe(false);
    await unpackNodejs(await fetchFromMock({ ...pinned, sha256 }, temporaryDirectory('debs-')), pinned.version, rootfs);
    expect(readFileSync(path.join(rootfs, 'usr/local/bin/node'), 'utf8')).toBe('the program');
    expect(statSync(path.join(rootfs, 'usr/lib/coxswain/node')).mode & 0o777).toBe(0o755);
    expect(readFileSync(path.join(rootfs, nodejsLicenseFile), 'utf8')).toBe(license);
    expect(readdirSync(path.join(rootfs, 'tmp'))).toEqual(['a']);
    expect(hasSupportedNodejs(rootfs, pinned)).toBe(true);
  });

  test('is discarded unless it has the pinned checksum', async () => {
    const directory = temporaryDirectory('debs-');
    await expect(fetchFromMock(pinned, directory)).rejects.toMatchObject({
      message: expect.stringContaining('wrong SHA-256 checksum'),
      fix: expect.stringContaining('NODEJS_ORG_MIRROR'),
    });
    expect(readdirSync(directory)).toEqual([]);
  });

  test('names a mirror that lacks the release', async () => {
    await expect(fetchFromMock(pinned, temporaryDirectory('debs-'), '/other')).rejects.toThrow(
      `/other does not have ${pinned.path}`,
    );
  });
});
