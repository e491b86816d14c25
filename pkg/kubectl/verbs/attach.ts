import type { Call, Command } from '../command.ts';
import { Failure, usageFailure } from '../failure.ts';
import { runRemotely, wantsTty } from '../streams/remote-command.ts';
import { containerFlags, runningContainer } from '../streams/running-container.ts';

async function run(call: Call): Promise<number> {
  const { flags, command } = call;
  const [word, ...more] = flags.args;
  if (word === undefined && !flags.has('filename'))
    throw new Failure('error: at least 1 argument is required for attach');
  if (more.length > 1)
    throw usageFailure(
      command,
      `expected POD, TYPE/NAME, or TYPE NAME, (at most 2 arguments) saw ${flags.args.length}: [${flags.args.join(' ')}]`,
    );
  const location = await runningContainer(call, word === undefined ? undefined : [word, ...more].join('/'), 'attach');
  return runRemotely(call, { ...location, stdin: flags.on('stdin'), tty: wantsTty(call) });
}

export const attach: Command = {
  summary: 'Attach to a running container',
  names: 'pods',
  usage: '(POD | TYPE/NAME) -c CONTAINER',
  writes: true,
  flags: containerFlags,
  run,
};
