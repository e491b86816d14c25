// Puts coxswain, kind, docker and kubectl on the PATH. It uses neither the job's Node.js nor its npm, because the job
// may have other versions, or none.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { restoreDirectory, saveDirectory } from './cache.mjs';
import { addToPath, annotate, isInstalled, optionally, print, run, runnerVariable } from './runner.mjs';

/**
 * Identifies a checkout or an npm package. The runner does not say which commit it has downloaded.
 * @type {(root: string) => string}
 */
export function sourceHash(root) {
  const directories = ['cmd', 'deploy', 'pkg', 'proto'].map((name) => path.join(root, name)).filter(existsSync);
  const files = directories
    .flatMap((directory) => readdirSync(directory, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => path.join(entry.parentPath, entry.name));
  const others = ['package-lock.json', 'dist/programs.br'].map((name) => path.join(root, name)).filter(existsSync);
  const hash = createHash('sha256');
  for (const file of [...files.sort(), ...others]) hash.update(path.relative(root, file)).update(readFileSync(file));
  return hash.digest('hex').slice(0, 16);
}

/** The job's settings for its own project, such as those of actions/setup-node, do not apply to Coxswain. */
function ownEnvironment() {
  const isJobSetting = (name) => /^(npm_config_.*|NODE_OPTIONS|NODE_ENV|NODE_PATH|ESBUILD_.*)$/i.test(name);
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !isJobSetting(name)));
}

/** @type {(args: readonly string[], cwd: string) => void} */
function runNpm(args, cwd) {
  const beside = ['../lib/node_modules/npm/bin/npm-cli.js', 'npm'];
  const npm = beside.map((name) => path.join(path.dirname(process.execPath), name)).find(existsSync);
  if (npm === undefined) throw new Error(`there is no npm beside ${process.execPath}; install the runner again`);
  const flags = ['--ignore-scripts', '--no-dry-run', '--no-audit', '--no-fund', '--no-update-notifier'];
  run([process.execPath, realpathSync(npm), ...args, ...flags], { cwd, env: ownEnvironment() });
}

/**
 * Returns false if the server does not have the file.
 * @type {(url: string, file: string) => boolean}
 */
function download(url, file) {
  const script = fileURLToPath(new URL('download.mjs', import.meta.url));
  const env = { ...ownEnvironment(), NODE_USE_ENV_PROXY: '1' };
  const { status } = spawnSync(process.execPath, ['--no-warnings', script, url, file], { env, stdio: 'inherit' });
  if (status !== 0 && status !== 2) throw new Error(`the download of ${url} failed`);
  return status === 0;
}

/** @type {(url: string, file: string, sha256: string | undefined) => void} */
function downloadVerified(url, file, sha256) {
  if (sha256 === undefined) throw new Error(`${url} has no checksum`);
  if (!download(url, file)) throw new Error(`${url} does not exist`);
  if (createHash('sha256').update(readFileSync(file)).digest('hex') !== sha256)
    throw new Error(`${url} does not match its checksum`);
}

/**
 * Returns an executable of the Node.js that Coxswain needs. Runners start actions with an older one, so this is usually
 * the pinned download, which the nodes then run too.
 * @type {(root: string) => string}
 */
function provideNodejs(root) {
  const pins = readFileSync(path.join(root, 'deploy/images/nodejs.sha256'), 'utf8');
  const pin = new RegExp(`^(\\w{64})  (node-v([\\d.]+)-linux-${process.arch})\\.tar\\.gz$`, 'm');
  const [, sha256, name = '', version = ''] = pin.exec(pins) ?? [];
  if (Number.parseInt(process.versions.node) >= Number.parseInt(version)) return process.execPath;
  // actions/setup-node may have left this version here.
  const cached = path.join(runnerVariable('RUNNER_TOOL_CACHE'), 'node', version, process.arch);
  if (existsSync(`${cached}.complete`)) return path.join(cached, 'bin/node');

  const directory = mkdtempSync(path.join(runnerVariable('RUNNER_TEMP'), 'coxswain-nodejs-'));
  const archive = path.join(directory, `${name}.tar.gz`);
  const mirror = process.env['NODEJS_ORG_MIRROR']?.replace(/\/$/, '') || 'https://nodejs.org/dist';
  print(`Downloading Node.js ${version}`);
  downloadVerified(`${mirror}/v${version}/${name}.tar.gz`, archive, sha256);
  run(['tar', '-xzf', archive, '-C', directory, '--no-same-owner', `${name}/bin/node`, `${name}/LICENSE`]);
  rmSync(archive);
  return path.join(directory, name, 'bin/node');
}

/**
 * If the workflow names the tag of a published release, installs its two archives, and returns the main script.
 * @type {(root: string) => string | undefined}
 */
function installRelease(root) {
  const { GITHUB_ACTION_REF: tag, GITHUB_ACTION_REPOSITORY: repository } = process.env;
  const { version } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  if (!repository || tag !== `v${version}`) return undefined;
  const release = `${runnerVariable('GITHUB_SERVER_URL')}/${repository}/releases/download/${tag}`;
  const directory = mkdtempSync(path.join(runnerVariable('RUNNER_TEMP'), 'coxswain-release-'));
  const sumsFile = path.join(directory, 'SHA256SUMS');
  if (!download(`${release}/SHA256SUMS`, sumsFile)) {
    annotate('warning', `${repository} has no public release ${tag}, so Coxswain is built from its sources.`);
    return undefined;
  }
  const rows = [...readFileSync(sumsFile, 'utf8').matchAll(/^(\w{64}) [ *](.+)$/gm)];
  const sums = new Map(rows.map(([, sha256, name]) => [name, sha256]));
  const names = [`coxswain-${version}.tgz`, `coxswain-node-linux-${process.arch}-${version}.tgz`];
  for (const name of names) {
    print(`Downloading ${name}`);
    downloadVerified(`${release}/${name}`, path.join(directory, name), sums.get(name));
  }
  const cache = path.join(directory, 'npm-cache');
  const archives = names.map((name) => path.join(directory, name));
  runNpm(['install', '--global', '--offline', `--prefix=${directory}`, `--cache=${cache}`, ...archives], directory);
  for (const leftover of [cache, ...archives]) rmSync(leftover, { recursive: true, force: true });
  return path.join(directory, 'lib/node_modules/coxswain/deploy/package/command.cjs');
}

/**
 * Builds Coxswain unless it is built, released or cached, and returns its main script.
 * @type {(root: string, key: string, nodejs: string) => Promise<string>}
 */
async function provideBuild(root, key, nodejs) {
  const dist = path.join(root, 'dist');
  const start = path.join(dist, 'coxswain/start.cjs');
  if (existsSync(start)) return start;
  if (existsSync(path.join(dist, 'programs.br'))) return path.join(root, 'deploy/package/command.cjs');
  const released = installRelease(root);
  if (released !== undefined) return released;
  if (await restoreDirectory(key, dist)) return start;
  // The executable of esbuild is an optional dependency.
  runNpm(['ci', '--omit=dev', '--include=optional', '--no-global'], root);
  run([nodejs, 'deploy/build/build.mjs', 'programs'], { cwd: root, env: ownEnvironment() });
  await saveDirectory(key, dist);
  return start;
}

/** @type {(file: string, command: readonly string[]) => void} */
function writeScript(file, command) {
  const words = command.map((word) => `'${word.replaceAll("'", "'\\''")}'`);
  writeFileSync(file, `#!/bin/sh\nexec ${words.join(' ')} "$@"\n`, { mode: 0o755 });
}

/** @type {(version: string) => string} */
function downloadKubectl(version) {
  const directory = path.join(runnerVariable('RUNNER_TOOL_CACHE'), 'kubectl', version, process.arch);
  const file = path.join(directory, 'kubectl');
  if (existsSync(file)) return directory;
  const url = `https://dl.k8s.io/release/${version}/bin/linux/${process.arch.replace('x64', 'amd64')}/kubectl`;
  const partial = `${file}.partial`;
  mkdirSync(directory, { recursive: true });
  try {
    if (!download(`${url}.sha256`, partial)) throw new Error('there is no such version');
    downloadVerified(url, partial, readFileSync(partial, 'utf8').trim());
    chmodSync(partial, 0o755);
    renameSync(partial, file);
  } finally {
    rmSync(partial, { force: true });
  }
  return directory;
}

/**
 * Returns the directory of the commands.
 * @type {(root: string, options: { buildKey: string, withDocker: boolean }) => Promise<string>}
 */
export async function installCommands(root, { buildKey, withDocker }) {
  const nodejs = provideNodejs(root);
  const coxswain = [nodejs, await provideBuild(root, buildKey, nodejs)];
  const bin = path.join(runnerVariable('RUNNER_TEMP'), 'coxswain-bin');
  mkdirSync(bin, { recursive: true });
  writeScript(path.join(bin, 'coxswain'), coxswain);
  addToPath(bin);
  run([...coxswain, 'kind', '--install', bin, ...(withDocker ? ['--docker'] : [])]);
  return bin;
}

/**
 * If that version cannot be downloaded, the job gets the runner's own kubectl, or else the built-in one.
 * @type {(bin: string, version: string) => Promise<void>}
 */
export async function installKubectl(bin, version) {
  const directory = await optionally(`download kubectl ${version}`, () => downloadKubectl(version));
  if (directory !== undefined) addToPath(directory);
  else if (!isInstalled('kubectl')) writeScript(path.join(bin, 'kubectl'), [path.join(bin, 'coxswain'), 'kubectl']);
}
