import { createHash } from 'node:crypto';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { chmod, copyFile, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { makeReadableDirectory } from '../../base/files/readable-directory.ts';
import { currentRootfs } from '../host/rootfs.ts';
import { toolboxFor } from '../host/toolbox.ts';
import type { Layer } from '../images/oci/layer.ts';
import { inParallel } from '../host/in-parallel.ts';
import { isIntact, recordContents } from '../model/state/tree-contents.ts';

/** These commands run on the host, or rarely. On nodes and in pods, the combined bundle starts them, more slowly. */
const omittedCommands = new Set([
  ...'check-operator cli control-plane diagnose envtest-assets kubectl play what-if'.split(' '),
  ...['cloud-controller-manager', 'etcdutl', 'vpa'],
]);

/** A cluster starts these, or users run them often. The other commands are not worth compiling in advance. */
const compiledCommands = new Set([
  ...'etcd kube-apiserver kube-controller-manager kube-scheduler kubeadm kubelet kube-proxy node-network'.split(' '),
  ...'cluster-dns cluster-services single-node quick-worker metrics-server ingress-controller crictl'.split(' '),
]);

/** Returns the hash of the sources that the build writes to the bundle's second line. */
export async function bundleRelease(bundle: string): Promise<string | undefined> {
  if (!existsSync(bundle)) return undefined;
  const handle = await open(bundle);
  const { buffer } = await handle.read(Buffer.alloc(256), 0, 256, 0).finally(() => handle.close());
  return /^\/\/release=(.*)$/m.exec(buffer.toString())?.[1];
}

/** Lists the bundles and code caches of the single commands, next to the combined bundle. It may come without them. */
export function commandFiles(bundle: string): readonly string[] {
  const directory = bundle.replace(/\.cjs$/, '');
  if (directory === bundle || !existsSync(directory)) return [];
  return readdirSync(directory)
    .sort()
    .map((name) => path.join(directory, name));
}

/** The commands of one build, for the Node.js of one root filesystem. */
export interface NodeCommands {
  /** The combined bundle. */
  readonly bundle: string;
  /** The per-command bundles and their V8 code caches. */
  readonly files: readonly string[];
}

/** Bundles have the mode that they have in an installation, so that one file can serve as both. */
const modeOf = (file: string): number => (file.endsWith('.cjs') ? 0o755 : 0o644);

async function compileCommands(cache: string, bundle: string, target: string): Promise<void> {
  const files = commandFiles(bundle).filter((file) => !omittedCommands.has(path.parse(file).name));
  const directory = path.join(target, 'coxswain');
  makeReadableDirectory(directory);
  const copy = async (file: string, to: string): Promise<void> => {
    await copyFile(file, to);
    await chmod(to, modeOf(to));
  };
  await copy(bundle, path.join(target, 'coxswain.cjs'));
  for (const file of files) await copy(file, path.join(directory, path.basename(file)));
  const node = ['node', path.join(directory, 'compile.cjs')];
  const names = new Set(files.map((file) => path.parse(file).name)).intersection(compiledCommands);
  await inParallel([...names], availableParallelism(), async (name) => {
    const written = path.join(directory, `${name}.cache`);
    // A command also runs without its code cache.
    if ((await toolboxFor(cache).run([...node, name])).code === 0 && existsSync(written)) await chmod(written, 0o644);
    else await rm(written, { force: true });
  });
}

/** Returns the commands among `files` whose code cache could not be written. */
export function uncompiledCommands(files: readonly string[]): readonly string[] {
  const bundles = files.filter((file) => file.endsWith('.cjs') && !files.includes(file.replace(/cjs$/, 'cache')));
  return bundles.map((file) => path.parse(file).name).filter((name) => compiledCommands.has(name));
}

/** Calls `fill` with a new directory, unless the commands in `directory` are intact. Those of other builds are removed. */
export async function replaceNodeCommands(directory: string, fill: (target: string) => Promise<void>): Promise<void> {
  if (await isIntact(directory)) return;
  const cache = path.dirname(directory);
  for (const name of await readdir(cache))
    if (name.startsWith('commands-')) await rm(path.join(cache, name), { recursive: true });
  await fill(`${directory}.new`);
  await recordContents(`${directory}.new`);
  await rename(`${directory}.new`, directory);
}

/** A trained code cache has a directory of its own. An installed archive has it only there, from its node package. */
async function commandsDirectory(cache: string, bundle: string): Promise<string> {
  const names = commandFiles(bundle).map((file) => path.basename(file));
  const isCodeCache = (name: string): boolean => name.endsWith('.cache');
  const id = createHash('sha256')
    .update(path.basename(realpathSync(currentRootfs(cache))))
    .update((await bundleRelease(bundle)) ?? (await readFile(bundle)))
    .update(names.filter((name) => !isCodeCache(name)).join(' '))
    .digest('hex');
  const untrained = path.join(cache, `commands-${id.slice(0, 12)}`);
  const trained = `${untrained}_trained`;
  return names.some(isCodeCache) || existsSync(trained) ? trained : untrained;
}

/**
 * Returns the cache's copy of the commands, with code caches that the nodes' Node.js has written. Nodes and images get
 * hard links to these files.
 */
export async function provideNodeCommands(cacheDirectory: string, bundle: string): Promise<NodeCommands> {
  const cache = path.resolve(cacheDirectory);
  const directory = await commandsDirectory(cache, bundle);
  await replaceNodeCommands(directory, (target) => compileCommands(cache, bundle, target));
  const copy = path.join(directory, 'coxswain.cjs');
  return { bundle: copy, files: commandFiles(copy) };
}

/** The programs of upstream's images. kubeadm's manifests and users' `kubectl exec` commands name them. */
const upstreamPrograms = 'etcd etcdctl etcdutl kube-apiserver kube-controller-manager kube-scheduler kube-proxy';

/** Adds the `coxswain` command to a layer: its launcher and the given commands. */
export function addCoxswainCommand(layer: Layer, deployDirectory: string, { bundle, files }: NodeCommands): void {
  layer.addCopy('usr/local/bin/coxswain', path.join(deployDirectory, 'images/coxswain.sh'), 0o755);
  for (const name of upstreamPrograms.split(' ')) {
    layer.addFile(`usr/local/bin/${name}`, `#!/bin/sh\nexec /usr/local/bin/coxswain ${name} "$@"\n`, 0o755);
  }
  layer.addCopy('usr/local/lib/coxswain/coxswain.cjs', bundle, modeOf(bundle));
  for (const file of files) layer.addCopy(`usr/local/lib/coxswain/coxswain/${path.basename(file)}`, file, modeOf(file));
}
