/** Prepares Debian's Node.js for a quick start. nodejs.md has the measurements. */
import { existsSync, readdirSync } from 'node:fs';
import { chmod, mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { resolveInRoot } from '../base/files/resolve-in-root.ts';
import { ClusterError } from '../cluster-model/contracts/cluster-error.ts';
import { withOwnLibraries } from '../host/rootfs.ts';
import { runCommand } from '../host/run-command.ts';
import { isRoot } from '../host/user-namespace.ts';
import { libraryDirectory } from './rootfs-files.ts';
import { asDefaultSnapshot } from './startup-snapshot.ts';

/** Increase this when a change to the code alters what `prepareNodejs` writes. Caches then rebuild the nodes. */
export const nodejsRecipe = 5;

/** Holds the startup snapshots, and the built-in modules that Debian keeps outside the library. */
const dataDirectory = 'usr/lib/coxswain/js';

/**
 * Nearly every component loads these, and Node.js supports them in a snapshot. That saves a tenth of a small start.
 * Other hosts use the snapshot too, so it must not have `os`, which reads the kernel's version when it is loaded.
 */
const preloadedModules = 'assert crypto diagnostics_channel dns fs/promises net string_decoder v8'.split(' ');

/** No component loads these built-in modules at startup. */
const unusedModules =
  /^(internal\/)?(deps|main\/(?!run_main|worker)|test|repl|debugger|webstreams|readline|cluster|policy|v8_prof|wasi|domain|assert\/|crypto\/web)/;

/** Lists the files that Node.js reads besides its libraries. */
export function nodejsDataFiles(rootfs: string): readonly string[] {
  const directory = path.join(rootfs, dataDirectory);
  return existsSync(directory) ? readdirSync(directory).map((name) => `${dataDirectory}/${name}`) : [];
}

/** Returns the flags with which the Node.js of a root filesystem starts from its snapshot, if it has one. */
export function snapshotFlags(rootfs: string): readonly string[] {
  const snapshot = `/${dataDirectory}/main.blob`;
  return existsSync(path.join(rootfs, snapshot)) ? [`--snapshot-blob=${snapshot}`] : [];
}

/** Nothing uses the root filesystem yet, so the write need not be atomic. */
async function addFile(rootfs: string, name: string, content: string | Buffer): Promise<void> {
  await writeFile(path.join(rootfs, name), content);
  await chmod(path.join(rootfs, name), 0o644);
}

function findLibrary(rootfs: string): string {
  const found = readdirSync(path.join(rootfs, libraryDirectory())).find((name) => name.startsWith('libnode.so.'));
  if (found === undefined)
    throw new ClusterError('bad-file', 'the pinned Debian packages lack libnode', 'install Coxswain again');
  return resolveInRoot(rootfs, `${libraryDirectory()}/${found}`);
}

/**
 * At every start, Debian's Node.js reads undici, acorn and others from /usr/share/nodejs into memory. This points the
 * library to stubs that read a module when it is used. Their directory cannot conflict with a host's own packages.
 */
async function deferExternalModules(rootfs: string): Promise<void> {
  const file = findLibrary(rootfs);
  const library = await readFile(file);
  const prefix = '/usr/share/nodejs/';
  for (let index = 0, at = library.indexOf(prefix); at >= 0; at = library.indexOf(prefix, at + 1)) {
    const original = library.toString('latin1', at, library.indexOf(0, at));
    const [stub, source] = [`/${dataDirectory}/${index}.js`, `/${dataDirectory}/${index}-${path.basename(original)}`];
    if (!/^[\w/.-]+\.js$/.test(original) || original.length < stub.length) continue;
    await addFile(rootfs, source, await readFile(resolveInRoot(rootfs, original)));
    await addFile(
      rootfs,
      stub,
      `const filename = '${source}';
const text = require('fs').readFileSync(filename, 'utf8');
require('vm').compileFunction(text, ['exports', 'require', 'module'], { filename }).call(this, exports, require, module);
`,
    );
    library.write(stub.padEnd(original.length, '\0'), at, 'latin1');
    index++;
  }
  await writeFile(file, library);
}

/**
 * Builds with a shared library have no startup snapshot and no code cache, so they compile Node's own modules at every
 * start. This writes both. Node.js also runs without them, so a failure is not an error.
 */
async function writeSnapshots(rootfs: string): Promise<void> {
  const [script, built] = ['/tmp/snapshot.js', '/tmp/snapshot.blob'];
  const listModules = "require('fs').writeSync(1, process.moduleLoadList.join('\\n'))";
  const preload = preloadedModules.map((name) => `require('${name}');`).join('');
  await addFile(rootfs, script, preload + listModules);
  const [unshare, ...args] = [
    ...withOwnLibraries(rootfs, 'usr/bin/unshare'),
    ...[...(isRoot() ? [] : ['--map-root-user']), `--root=${rootfs}`, '--', '/usr/bin/env', '-i'],
    ...['/usr/bin/node', `--snapshot-blob=${built}`, '--build-snapshot', script],
  ];
  const { code, stdout } = await runCommand(unshare, args, { env: { LD_PRELOAD: '', LD_LIBRARY_PATH: '' } });
  const snapshot = code === 0 ? await readFile(path.join(rootfs, built)) : Buffer.alloc(0);
  for (const file of [script, built]) await rm(path.join(rootfs, file), { force: true });
  const loaded = new Set(stdout.replaceAll('NativeModule ', '').split('\n'));
  // The main thread finds these modules in the snapshot's heap. Only worker threads load them again.
  const isInHeap = (id: string): boolean => loaded.has(id) || /^internal\/(bootstrap|per_context)\//.test(id);
  const variants = {
    'main.blob': asDefaultSnapshot(snapshot, (id) => !unusedModules.test(id) && !isInHeap(id)),
    'threads.blob': asDefaultSnapshot(snapshot, (id) => !unusedModules.test(id) || isInHeap(id)),
  };
  for (const [name, content] of Object.entries(variants))
    if (content !== undefined) await addFile(rootfs, `${dataDirectory}/${name}`, content);
}

/** Call it once, on a new root filesystem with the packages of Node.js. */
export async function prepareNodejs(rootfs: string): Promise<void> {
  await mkdir(path.join(rootfs, dataDirectory));
  await chmod(path.join(rootfs, dataDirectory), 0o755);
  await deferExternalModules(rootfs);
  await rm(path.join(rootfs, 'usr/share/nodejs'), { recursive: true });
  await symlink('../../bin/node', path.join(rootfs, 'usr/local/bin/node'));
  await symlink('../../bin/node', path.join(rootfs, 'usr/lib/coxswain/node'));
  await writeSnapshots(rootfs);
}
