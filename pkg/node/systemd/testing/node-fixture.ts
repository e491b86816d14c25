import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { CommandContext } from '../command.ts';
import { NodeRoot } from '../node-root.ts';

export interface NodeFixture extends CommandContext {
  readonly directory: string;
  readonly output: readonly string[];
  readonly errors: readonly string[];
}

/** Returns a node that has only these files, and no processes. */
export function nodeWith(files: Readonly<Record<string, string>> = {}): NodeFixture {
  const directory = temporaryDirectory('node-');
  const root = new NodeRoot(directory, 'm-k8s');
  for (const [file, text] of Object.entries(files)) root.write(file, text);
  const output: string[] = [];
  const errors: string[] = [];
  return {
    directory,
    root,
    scripts: path.join(import.meta.dirname, '../../../../deploy/node'),
    output,
    errors,
    print: (line) => output.push(line),
    printError: (line) => errors.push(line),
  };
}
