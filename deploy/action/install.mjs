// Puts coxswain, kind, docker and kubectl on the PATH.
import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { restoreDirectory, saveDirectory } from './cache.mjs';
import { addToPath, isInstalled, optionally, run, runnerVariable } from './runner.mjs';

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

/**
 * Builds Coxswain unless it is built or cached, and returns its main script.
 * @type {(root: string, key: string) => Promise<string>}
 */
async function provideBuild(root, key) {
  const dist = path.join(root, 'dist');
  const start = path.join(dist, 'coxswain/start.cjs');
  if (existsSync(start)) return start;
  if (existsSync(path.join(dist, 'programs.br'))) return path.join(root, 'deploy/package/command.cjs');
  if (await restoreDirectory(key, dist)) return start;
  // Without the development packages, the "prepare" script builds only the commands.
  run(['npm', 'ci', '--omit=dev', '--ignore-scripts=false', '--no-audit', '--no-fund'], { cwd: root });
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
  const curl = ['curl', '-fsSL', '--retry', '3', '--connect-timeout', '20'];
  const partial = `${file}.partial`;
  mkdirSync(directory, { recursive: true });
  try {
    run([...curl, '-o', partial, url]);
    const expected = run([...curl, `${url}.sha256`], { stdio: ['ignore', 'pipe', 'inherit'] }).trim();
    if (createHash('sha256').update(readFileSync(partial)).digest('hex') !== expected)
      throw new Error('the download does not match its checksum');
    chmodSync(partial, 0o755);
    renameSync(partial, file);
  } finally {
    rmSync(partial, { force: true });
  }
  return directory;
}

/**
 * Returns the directory of the commands.
 * @type {(root: string, options: { buildKey: string, kubectlVersion: string, withDocker: boolean }) => Promise<string>}
 */
export async function installCommands(root, { buildKey, kubectlVersion, withDocker }) {
  const coxswain = [process.execPath, await provideBuild(root, buildKey)];
  const bin = path.join(runnerVariable('RUNNER_TEMP'), 'coxswain-bin');
  mkdirSync(bin, { recursive: true });
  writeScript(path.join(bin, 'coxswain'), coxswain);
  const kubectl = await optionally(`download kubectl ${kubectlVersion}`, () => downloadKubectl(kubectlVersion));
  if (kubectl !== undefined) addToPath(kubectl);
  else if (!isInstalled('kubectl')) writeScript(path.join(bin, 'kubectl'), [...coxswain, 'kubectl']);
  addToPath(bin);
  run([...coxswain, 'kind', '--install', bin, ...(withDocker ? ['--docker'] : [])]);
  return bin;
}
