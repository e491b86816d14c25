import * as fs from 'node:fs';
import { devNull, homedir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { attempt, errorCode, errorMessage } from '../../base/errors.ts';
import { replaceFile, syncDirectory } from '../../base/files/replace-file.ts';
import { readTextFile } from '../../base/files/text-file.ts';
import { isJsonObject, jsonObjects } from '../../base/json.ts';
import type { Environment, HostUser } from '../host/host-user.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { ownHome } from '../host/host-user.ts';
import { sudoUser } from '../home-directories.ts';
import { KubeconfigTextError, parseEditable } from './kubeconfig-text.ts';
import { readConnection } from '../host/connection.ts';

/** Returns the files that kubectl reads. Under sudo, these are root's and the invoking user's. */
export function kubeconfigFiles(env: Environment): readonly string[] {
  const listed = (env['KUBECONFIG'] ?? '').split(path.delimiter).filter((file) => file !== '');
  const homes = [sudoUser(env)?.home ?? env['HOME'] ?? homedir(), ownHome(env)];
  const files = listed.length > 0 ? listed : homes.map((home) => path.join(home, '.kube', 'config'));
  return [...new Set(files.map((file) => path.resolve(file)))];
}

/**
 * Returns the files to add a context to. Like kubectl, it picks the first existing file in KUBECONFIG, or else the
 * last.
 */
export function kubeconfigTargets(env: Environment): readonly string[] {
  const files = kubeconfigFiles(env);
  if ((env['KUBECONFIG'] ?? '').replaceAll(path.delimiter, '') === '') return files;
  const first = files.find((file) => fs.statSync(file, { throwIfNoEntry: false })?.isFile());
  return first === undefined ? files.slice(-1) : [first];
}

export interface CurrentContext {
  readonly name: string;
  /** The name of the context's entry in `clusters`, and the URL and the embedded CA in that entry. */
  readonly cluster: unknown;
  readonly server: unknown;
  readonly authority: unknown;
}

/** Missing files are skipped. `name` selects a context, as kubectl's --context does. */
export function currentContext(env: Environment, name?: string): CurrentContext | undefined {
  const texts = kubeconfigFiles(env).flatMap((file) => attempt(() => readTextFile(file)) ?? []);
  return contextOfKubeconfigs([JSON.stringify({ 'current-context': name }), ...texts]);
}

/** Returns the context with which Coxswain connects to a cluster. */
export function ownContext(stateDirectory: string): CurrentContext | undefined {
  return attempt(() => contextOfKubeconfigs([readConnection(stateDirectory)]));
}

/** As in kubectl, the first kubeconfig that has a value wins. Damaged ones are skipped. */
function contextOfKubeconfigs(texts: readonly string[]): CurrentContext | undefined {
  const configs = texts.map((text) => attempt(() => readYaml(text))).filter(isJsonObject);
  const entryField = (kind: string, entryName: unknown, field: string): unknown => {
    const entries = configs.flatMap((config) => jsonObjects(config[`${kind}s`]));
    const body = entries.find((entry) => entry['name'] === entryName)?.[kind];
    return isJsonObject(body) ? body[field] : undefined;
  };
  const name = configs.map((config) => config['current-context']).find(Boolean);
  if (typeof name !== 'string') return undefined;
  const cluster = entryField('context', name, 'cluster');
  const authority = entryField('cluster', cluster, 'certificate-authority-data');
  return { name, cluster, server: entryField('cluster', cluster, 'server'), authority };
}

/** Resolves symbolic links, including one whose target does not exist yet. */
function realFile(file: string): string {
  const real = attempt(() => fs.realpathSync(file), 'ENOENT');
  if (real !== undefined) return real;
  if (fs.lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return file;
  return realFile(path.resolve(fs.realpathSync(path.dirname(file)), fs.readlinkSync(file)));
}

function readText(file: string): string {
  const stats = fs.statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return '';
  if (!stats.isFile()) throw new KubeconfigTextError('it is not a regular file');
  return readTextFile(file);
}

function failure(file: string, cause: unknown): ClusterError {
  if (cause instanceof ClusterError) return cause;
  return new ClusterError(
    'bad-file',
    `cannot update the kubeconfig ${file}: ${errorMessage(cause)}`,
    'fix that file, or specify another one with --kubeconfig',
    { cause },
  );
}

/** Throws when `updateKubeconfig` would, so that a command can fail before it has created anything. */
export function checkUpdatable(file: string): void {
  if (file === devNull) return;
  try {
    parseEditable(readText(file));
    let nearest = realFile(file);
    if (fs.existsSync(nearest)) fs.accessSync(nearest, fs.constants.W_OK);
    do nearest = path.dirname(nearest);
    while (!fs.existsSync(nearest));
    fs.accessSync(nearest, fs.constants.W_OK);
  } catch (cause) {
    throw failure(file, cause);
  }
}

/** Under sudo, a new file belongs to the invoking user, unless it is in root's home directory. */
function ownerOfNew(file: string, env: Environment): HostUser['ids'] {
  return file.startsWith(`${ownHome(env)}${path.sep}`) ? undefined : sudoUser(env)?.ids;
}

function makeDirectory(directory: string, owner: HostUser['ids']): void {
  const first = fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (first === undefined || owner === undefined) return;
  for (let made = directory; made.length >= first.length; made = path.dirname(made))
    fs.chownSync(made, owner.uid, owner.gid);
}

/** client-go's locks have the mode 0. */
const ownLockMode = 0o600;

/**
 * client-go's protocol: the process that creates FILE.lock may write FILE. Coxswain holds the lock only briefly, so one
 * of its own that is older than the timeout was left by a kill or a power cut.
 */
async function lock(file: string, timeoutMs: number): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const descriptor = attempt(() => fs.openSync(`${file}.lock`, 'wx', ownLockMode), 'EEXIST');
    if (descriptor !== undefined) return fs.closeSync(descriptor);
    const held = fs.statSync(`${file}.lock`, { throwIfNoEntry: false });
    if (held !== undefined && (held.mode & 0o777) === ownLockMode && Math.abs(Date.now() - held.mtimeMs) > timeoutMs)
      fs.rmSync(`${file}.lock`, { force: true });
    else if (performance.now() > deadline)
      throw new ClusterError(
        'timeout',
        `the kubeconfig ${file} is locked`,
        `if no other process is changing it, remove ${file}.lock`,
      );
    await delay(10 + Math.random() * 40);
  }
}

async function writeText(file: string, text: string, newOwner: HostUser['ids']): Promise<void> {
  const before = fs.statSync(file, { throwIfNoEntry: false });
  if (before !== undefined) fs.accessSync(file, fs.constants.W_OK);
  // A rename would break the file's hard links.
  if (before !== undefined && before.nlink > 1) return fs.promises.writeFile(file, text);
  const owner = before ?? newOwner;
  const write = async (handle: fs.promises.FileHandle): Promise<void> => {
    const own = await handle.stat();
    if (owner !== undefined && (owner.uid !== own.uid || owner.gid !== own.gid))
      await handle.chown(owner.uid, owner.gid);
    await handle.writeFile(text);
  };
  await replaceFile(file, write, { mode: (before?.mode ?? 0o600) & 0o777 }).catch((err: unknown) => {
    // The file is a mount point, or has an owner that this user cannot give to a new file.
    if (before === undefined || !['EBUSY', 'EPERM', 'EINVAL'].includes(errorCode(err) ?? '')) throw err;
    return fs.promises.writeFile(file, text);
  });
}

/** Updates a kubeconfig under kubectl's lock. Its mode, its owner and symbolic links to it are preserved. */
export async function updateKubeconfig(
  file: string,
  change: (text: string) => string,
  env: Environment,
  lockTimeoutMs = 10_000,
): Promise<void> {
  if (file === devNull) return;
  const held: string[] = [];
  try {
    const present = readText(file);
    if (change(present) === present) return;
    makeDirectory(path.dirname(realFile(file)), ownerOfNew(realFile(file), env));
    // kubectl locks the name that it was given, so a link and its target each have a lock.
    const inRealDirectory = (name: string): string =>
      path.join(fs.realpathSync(path.dirname(name)), path.basename(name));
    const real = inRealDirectory(realFile(file));
    for (const name of new Set([inRealDirectory(file), real])) {
      await lock(name, lockTimeoutMs);
      held.push(name);
    }
    await writeText(real, change(readText(real)), ownerOfNew(real, env));
  } catch (cause) {
    throw failure(file, cause);
  } finally {
    for (const name of held) fs.rmSync(`${name}.lock`, { force: true });
  }
  // A lock that came back after a power cut would block kubectl.
  for (const name of held) await syncDirectory(path.dirname(name));
}
