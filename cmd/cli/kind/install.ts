import { lstatSync, realpathSync } from 'node:fs';
import { mkdir, open } from 'node:fs/promises';
import { createRequire } from 'node:module';
import path from 'node:path';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { replaceFile } from '../../../pkg/base/files/replace-file.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { ClusterError } from '../../../pkg/cluster/model/contracts/cluster-error.ts';
import { findExecutable, findExecutables } from '../../../pkg/cluster/host/find-executable.ts';
import { batchQuote, shellArgument } from '../../../pkg/base/shell/quote.ts';
import { nodejsSetupLines } from '../../../pkg/cluster/host/own-nodejs.ts';

const marker = 'Written by coxswain kind --install.';

/** Returns the lines of a shell script that set $node. */
function nodeLines(node: string): readonly string[] {
  return [...nodejsSetupLines(), `node=${shellArgument(node)}`, '[ -x "$node" ] || node=node'];
}

/** Returns the name and the text of a script that runs `command`. It survives the removal of this Node.js version. */
export function kindScript(platform: string, node: string, command: string): readonly [name: string, text: string] {
  if (platform === 'win32') {
    const [program, script] = [node, command].map(batchQuote);
    const lines = [
      '@echo off',
      `rem ${marker}`,
      'setlocal',
      `set node=${program}`,
      'if not exist %node% set node=node',
    ];
    return ['kind.cmd', [...lines, `%node% ${script} kind %*`, ''].join('\r\n')];
  }
  const lines = ['#!/bin/sh', `# ${marker}`, ...nodeLines(node)];
  return ['kind', [...lines, `exec "$node" ${shellArgument(command)} kind "$@"`, ''].join('\n')];
}

/** The commands of docker that a cluster's builder can serve. */
const imageCommands = 'build buildx builder image images tag rmi history pull push save load'.split(' ');

/**
 * Returns a script that passes commands to the next docker in PATH. Only those that can concern a node, or that need the
 * builder, start Node.js.
 */
export function dockerScript(node: string, command: string): string {
  return `#!/bin/sh
# ${marker}
set -f; docker= handler=__docker IFS=:
for directory in $PATH; do
  file=$directory/docker
  [ -f "$file" ] && [ -x "$file" ] || continue
  case $(head -c 99 "$file" | LC_ALL=C tr -d '\\000') in *'${marker}'*) ;; *) docker=$file; break ;; esac
done
unset IFS
case "$1 $2" in
  'ps '* | 'inspect '* | 'exec '* | 'cp '* | 'container '* | 'port '* | 'logs '*) ;;
  'network inspect' | 'network connect' | 'network disconnect') ;;
  'stop '* | 'kill '* | 'start '* | 'restart '* | 'pause '* | 'unpause '* | 'rm '* | 'update '* | 'stats '*) ;;
  'top '* | 'attach '* | 'wait '* | 'rename '* | 'commit '* | 'export '* | 'diff '*) ;;
  ${imageCommands.map((name) => `'${name} '*`).join(' | ')})
    if [ -n "$docker" ] && "$docker" version < /dev/null > /dev/null 2>&1; then exec "$docker" "$@"; fi
    handler=__docker-builder ;;
  # These need no engine, but a host without a client gets the builder's.
  'login '* | 'logout '*) [ -z "$docker" ] || exec "$docker" "$@"; handler=__docker-builder ;;
  *) case $* in *container:*) ;; *) [ -z "$docker" ] || exec "$docker" "$@" ;; esac ;;
esac
${nodeLines(node).join('\n')}
exec "$node" ${shellArgument(command)} kind "$handler" "$docker" "$@"
`;
}

/** Whether `installKind` has written a file. */
export async function isOwnScript(file: string): Promise<boolean> {
  const handle = await open(file);
  const { buffer } = await handle.read(Buffer.alloc(256)).finally(() => handle.close());
  return buffer.includes(marker);
}

/** Returns the first docker executable that is not Coxswain's script, or '' if there is none. */
export async function realDocker(searchPath?: string): Promise<string> {
  for (const file of findExecutables('docker', searchPath)) {
    if (!(await isOwnScript(file).catch(() => false))) return file;
  }
  return '';
}

/** Returns the docker executable that Coxswain's hides, or '' if there is none. Returns undefined unless it is in use. */
export async function hiddenDocker(): Promise<string | undefined> {
  const docker = await realDocker();
  return docker === (findExecutables('docker')[0] ?? '') ? undefined : docker;
}

/** Writes executables that run this installation, and returns their paths. It never replaces another program. */
export async function installKind(directory: string, { withDocker = false } = {}): Promise<readonly string[]> {
  if (withDocker && process.platform === 'win32') throw new OptionError('--docker: not supported on Windows');
  // In an npm package, the bundle is a copy in the cache, while the main module keeps its path across releases.
  const [, bundle = ''] = process.argv;
  const command = createRequire(bundle).main?.filename ?? bundle;
  const [name, text] = kindScript(process.platform, process.execPath, command);
  const scripts = new Map([[path.resolve(directory, name), text]]);
  if (withDocker) scripts.set(path.resolve(directory, 'docker'), dockerScript(process.execPath, command));
  for (const file of scripts.keys()) {
    const existing = lstatSync(file, { throwIfNoEntry: false });
    if (existing === undefined || (await isOwnScript(file).catch(() => false))) continue;
    const fix = 'rename or remove that file, or choose a directory that comes earlier in PATH';
    throw new ClusterError('bad-file', `${file} exists, and Coxswain did not write it`, fix);
  }
  for (const [file, script] of scripts)
    try {
      await mkdir(directory, { recursive: true });
      await replaceFile(file, script, { mode: 0o755 });
    } catch (cause) {
      const fix = 'choose a directory that you can write to, such as ~/.local/bin';
      throw new ClusterError('bad-file', `cannot write ${file}: ${errorMessage(cause)}`, fix, { cause });
    }
  return [...scripts.keys()];
}

/** Says why a shell would not run a script that was just written. */
export function pathWarning(file: string): string | undefined {
  const { name, base, dir: directory } = path.parse(file);
  const found = findExecutable(process.platform === 'win32' ? `${name}.exe` : base) ?? findExecutable(base);
  if (found === undefined) return `${directory} is not in PATH; add it, so that scripts find this ${name}`;
  if (realpathSync(found) === realpathSync(file)) return undefined;
  return `"${name}" runs ${found}; put ${directory} before ${path.dirname(found)} in PATH`;
}
