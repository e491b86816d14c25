import { hostname } from 'node:os';
import { NodeRoot } from './node-root.ts';

/** What a command needs of the node on which it runs. */
export interface CommandContext {
  readonly root: NodeRoot;
  /** The node's copy of deploy/node. */
  readonly scripts: string;
  readonly print: (line: string) => void;
  readonly printError: (line: string) => void;
}

/** Ends a command, or its work on one unit, with systemd's exit code. */
export class CommandFailure extends Error {
  readonly code: number;
  constructor(message: string, code = 1) {
    super(message);
    this.code = code;
  }
}

/** Returns the exit code of `work`, and prints its failure. */
export async function reportFailure(context: CommandContext, work: () => Promise<number> | number): Promise<number> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    context.printError(error.message);
    return error.code;
  }
}

/** The start scripts of a node's commands set this variable to the node's copy of deploy/node. */
export const scriptsVariable = 'COXSWAIN_NODE_SCRIPTS';

/** Returns the context of this process. Throws unless a node's start script has started it. */
export function processContext(): CommandContext {
  const scripts = process.env[scriptsVariable];
  if (scripts === undefined) throw new Error('this command runs only on a node; open one with "coxswain shell"');
  return {
    root: new NodeRoot('/', hostname()),
    scripts,
    print: (line) => process.stdout.write(`${line}\n`),
    printError: (line) => process.stderr.write(`${line}\n`),
  };
}
