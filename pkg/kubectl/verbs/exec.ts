import type { Call, Command } from '../command.ts';
import { Failure, usageFailure } from '../failure.ts';
import { runRemotely, wantsTty } from '../streams/remote-command.ts';
import { containerFlags, runningContainer } from '../streams/running-container.ts';

async function run(call: Call): Promise<number> {
  const { flags, command } = call;
  const [word, ...more] = flags.args;
  const words = flags.rest ?? [];
  if (flags.rest === undefined && (more.length > 0 || (word !== undefined && flags.has('filename'))))
    throw usageFailure(command, 'exec [POD] [COMMAND] is not supported anymore. Use exec [POD] -- [COMMAND] instead');
  if (word === undefined && !flags.has('filename'))
    throw new Failure('error: pod, type/name or --filename must be specified');
  if (words.length === 0) throw new Failure('error: you must specify at least one command for the container');
  const location = await runningContainer(call, word, 'exec into');
  const [stdin, tty] = [flags.on('stdin'), wantsTty(call)];
  return runRemotely(call, { ...location, command: words, stdin, tty });
}

export const exec: Command = {
  summary: 'Execute a command in a container',
  names: 'pods',
  usage: '(POD | TYPE/NAME) [-c CONTAINER] [flags] -- COMMAND [args...]',
  writes: true,
  takesCommand: true,
  flags: containerFlags,
  run,
};
