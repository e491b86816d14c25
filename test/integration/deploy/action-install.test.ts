/** Runs the action on a runner with only tar on its PATH, with a mock of GitHub's releases and a stand-in for Coxswain. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { must } from '../../../pkg/base/assert.ts';
import { findExecutable } from '../../../pkg/cluster/host/find-executable.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { packFiles } from '../../../deploy/package/npm-archive.ts';

const releasePath = '/example/coxswain/releases/download/v3.0.0/';
const mainArchive = 'coxswain-3.0.0.tgz';
const nodePackage = `coxswain-node-linux-${process.arch}`;
const nodeArchive = `${nodePackage}-3.0.0.tgz`;
const assets = new Map<string, Buffer | string>();
let origin = '';
let failuresLeft = 0;

// GitHub redirects each download to another address.
const github = createServer(({ url = '' }, response) => {
  if (url.startsWith(releasePath)) {
    response.writeHead(302, { location: `/assets/${path.basename(url)}` }).end();
  } else if (failuresLeft-- > 0) {
    response.writeHead(503).end();
  } else {
    const asset = assets.get(url.replace('/assets/', ''));
    response.writeHead(asset === undefined ? 404 : 200).end(asset);
  }
});

function writeFiles(directory: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
  }
}

async function npmArchive(name: string, files: Readonly<Record<string, string>> = {}): Promise<Buffer> {
  const directory = temporaryDirectory('archive-');
  writeFiles(path.join(directory, 'package'), { 'package.json': JSON.stringify({ name, version: '3.0.0' }), ...files });
  await packFiles(directory, path.join(directory, 'archive.tgz'), 1);
  return readFileSync(path.join(directory, 'archive.tgz'));
}

beforeAll(async () => {
  await once(github.listen(0, '127.0.0.1'), 'listening');
  origin = `http://127.0.0.1:${(github.address() as AddressInfo).port}`;
});
afterAll(() => {
  github.close().closeAllConnections();
});

beforeEach(async () => {
  const command = `console.log('released, with', require('${nodePackage}/package.json').name);
    const [verb, flag, bin] = process.argv.slice(2);
    if (verb === 'kind' && flag === '--install') require('fs').writeFileSync(bin + '/kind', '#!/bin/sh', { mode: 0o755 });`;
  assets.clear();
  assets.set(mainArchive, await npmArchive('coxswain', { 'deploy/package/command.cjs': command }));
  assets.set(nodeArchive, await npmArchive(nodePackage));
  const sums = [...assets].map(([name, bytes]) => `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`);
  assets.set('SHA256SUMS', sums.join(''));
});

async function installAt(
  ref: string,
  nodejsPin = `${'0'.repeat(64)}  node-v26.0.0-linux-${process.arch}.tar.gz`,
): Promise<{ readonly log: string; readonly isInstalled: boolean }> {
  const root = temporaryDirectory('action-');
  cpSync(path.resolve(__dirname, '../../../deploy/action'), path.join(root, 'deploy/action'), { recursive: true });
  writeFiles(root, {
    'package.json': JSON.stringify({ name: 'coxswain', version: '3.0.0' }),
    'deploy/images/nodejs.sha256': nodejsPin,
    'package-lock.json': JSON.stringify({ lockfileVersion: 3, packages: {} }),
    'deploy/build/build.mjs': `import fs from 'node:fs';
      fs.mkdirSync('dist/coxswain', { recursive: true });
      fs.writeFileSync('dist/coxswain/start.cjs', 'console.log("built from sources")');`,
    [`tools/kubectl/v1.35.0/${process.arch}/kubectl`]: '',
  });
  mkdirSync(path.join(root, 'path-entry'));
  for (const tool of ['tar', 'gzip'])
    symlinkSync(must(findExecutable(tool), tool), path.join(root, 'path-entry', tool));
  const env = {
    ...{ PATH: path.join(root, 'path-entry'), HOME: root, XDG_CACHE_HOME: root, INPUT_INSTALL_ONLY: 'true' },
    INPUT_KUBECTL_VERSION: 'v1.35.0',
    NODEJS_ORG_MIRROR: `${origin}/assets`,
    ...{ RUNNER_TEMP: root, RUNNER_TOOL_CACHE: path.join(root, 'tools'), ACTIONS_RESULTS_URL: '' },
    ...{ GITHUB_PATH: path.join(root, 'path'), GITHUB_STATE: path.join(root, 'state') },
    ...{ GITHUB_SERVER_URL: origin, GITHUB_ACTION_REPOSITORY: 'example/coxswain', GITHUB_ACTION_REF: ref },
    // These settings of the job would make npm fail.
    ...{ npm_config_workspace: 'app', NPM_CONFIG_OS: 'darwin' },
  };
  const { stdout, stderr } = await runCommand(process.execPath, [path.join(root, 'deploy/action/main.mjs')], { env });
  return { log: stdout + stderr, isInstalled: existsSync(path.join(root, 'coxswain-bin/coxswain')) };
}

test("at a tag, it installs the release's archives, also after a failed request", async () => {
  failuresLeft = 1;
  const { log } = await installAt('v3.0.0');
  expect(log).toContain(`released, with ${nodePackage}`);
  expect(log).not.toContain('::error::');
});

test.each([mainArchive, nodeArchive])('it installs nothing if %s was changed', async (name) => {
  assets.set(name, await npmArchive('other'));
  const { log, isInstalled } = await installAt('v3.0.0');
  expect(log).toContain(`${name} does not match its checksum`);
  expect(isInstalled).toBe(false);
});

test('it installs nothing if an archive has no checksum', async () => {
  assets.set('SHA256SUMS', '');
  const { log, isInstalled } = await installAt('v3.0.0');
  expect(log).toContain(`${mainArchive} has no checksum`);
  expect(isInstalled).toBe(false);
});

test('at the tag of a draft, it warns and builds', async () => {
  assets.clear();
  const { log } = await installAt('v3.0.0');
  expect(log).toMatch(/::warning::example\/coxswain has no public release v3.0.0[^]*built from sources/);
});

test("at a branch, it builds with the runner's own npm", async () => {
  const { log } = await installAt('main');
  expect(log).toContain('built from sources');
  expect(log).not.toContain('Downloading');
});

describe("if the runner's Node.js is too old", () => {
  const name = `node-v99.0.0-linux-${process.arch}`;
  let sha256 = '';
  beforeEach(() => {
    const directory = temporaryDirectory('nodejs-');
    const program = `#!/bin/sh\necho the pinned Node.js\nexec '${process.execPath}' "$@"`;
    writeFiles(directory, { [`${name}/bin/node`]: program, [`${name}/LICENSE`]: '' });
    const archive = execFileSync('tar', ['-cz', '--mode=755', '-C', directory, name]);
    assets.set(`v99.0.0/${name}.tar.gz`, archive);
    sha256 = createHash('sha256').update(archive).digest('hex');
  });

  test('Coxswain runs on the pinned one', async () => {
    const { log } = await installAt('v3.0.0', `${sha256}  ${name}.tar.gz`);
    expect(log).toContain('the pinned Node.js\nreleased');
    expect(log).not.toContain('::error::');
  });

  test('it installs nothing if that download was changed', async () => {
    const { log, isInstalled } = await installAt('v3.0.0', `${'0'.repeat(64)}  ${name}.tar.gz`);
    expect(log).toContain(`${name}.tar.gz does not match its checksum`);
    expect(isInstalled).toBe(false);
  });
});
