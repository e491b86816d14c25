import { existsSync, realpathSync } from 'node:fs';
import { mkdir, open } from 'node:fs/promises';
import { createRequire } from 'node:module';
import path from 'node:path';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { replaceFile } from '../../../pkg/base/files/replace-file.ts';
import { ClusterError } from '../../../pkg/cluster/contracts/cluster-error.ts';
import { findExecutable } from '../../../pkg/cluster/host/find-executable.ts';
import { batchQuote, shellArgument } from '../../../pkg/base/shell/quote.ts';

const marker = 'Written by coxswain kind --install.';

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
  const lines = ['#!/bin/sh', `# ${marker}`, `node=${shellArgument(node)}`, '[ -x "$node" ] || node=node'];
  return ['kind', [...lines, `exec "$node" ${shellArgument(command)} kind "$@"`, ''].join('\n')];
}

async function isOwnScript(file: string): Promise<boolean> {
  const handle = await open(file);
  const { buffer } = await handle.read(Buffer.alloc(256)).finally(() => handle.close());
  return buffer.includes(marker);
}

/** Writes a `kind` executable that runs this installation, and returns its path. It never replaces the real kind. */
export async function installKind(directory: string): Promise<string> {
  // In an npm package, the bundle is a copy in the cache, while the main module keeps its path across releases.
  const [, bundle = ''] = process.argv;
  const [name, text] = kindScript(process.platform, process.execPath, createRequire(bundle).main?.filename ?? bundle);
  const file = path.resolve(directory, name);
  try {
    if (!existsSync(file) || (await isOwnScript(file))) {
      await mkdir(directory, { recursive: true });
      await replaceFile(file, text, { mode: 0o755 });
      return file;
    }
  } catch (cause) {
    const fix = 'choose a directory that you can write to, such as ~/.local/bin';
    throw new ClusterError('bad-file', `cannot write ${file}: ${errorMessage(cause)}`, fix, { cause });
  }
  const fix = 'rename or remove that file, or choose a directory that comes earlier in PATH';
  throw new ClusterError('bad-file', `${file} exists, and Coxswain did not write it`, fix);
}

/** Says why a shell would not run a script that was just written. */
export function pathWarning(file: string): string | undefined {
  const { name, base, dir: directory } = path.parse(file);
  const found = findExecutable(process.platform === 'win32' ? `${name}.exe` : base) ?? findExecutable(base);
  if (found === undefined) return `${directory} is not in PATH; add it, so that scripts find this ${name}`;
  if (realpathSync(found) === realpathSync(file)) return undefined;
  return `"${name}" runs ${found}; put ${directory} before ${path.dirname(found)} in PATH`;
}
