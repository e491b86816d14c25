import { durationMs } from '../base/duration.ts';
import { commandGroups, commands } from './commands.ts';
import type { Command } from './command.ts';
import { startDeadline } from './deadline.ts';
import { errorText } from './error-text.ts';
import { Failure, RequestTimeout } from './failure.ts';
import { findCommand } from './find-command.ts';
import { connectionFlags, globalFlags } from './flags/flag-sets.ts';
import { type Flags, parseFlags } from './flags/flags.ts';
import { helpText, mainHelpText } from './help-text.ts';
import { applyRequestFlags } from './request-flags.ts';
import { Server } from './server/server.ts';
import type { Terminal, ExtendedTerminal } from './terminal.ts';
import { checkServerVersion } from './verbs/version.ts';

export type { Terminal } from './terminal.ts';

/** The shell's exit code for a process that SIGINT terminated. */
const interruptedCode = 130;

/** Runs one kubectl command line and returns its exit code. Server errors are printed, never thrown. */
export async function runKubectl(args: readonly string[], terminal: Terminal, signal: AbortSignal): Promise<number> {
  try {
    const { words, command, rest } = findCommand(args, commands);
    const name = words.join(' ');
    if (command.instead !== undefined)
      throw new Failure(`error: this kubectl does not support ${name}: ${command.instead}`);
    const parsed = parseFlags(rest, { ...connectionFlags, ...globalFlags, ...command.flags }, name);
    const flags = command.takesCommand === true ? parsed : parsed.withoutDashes();
    if (flags.on('help') || name === '') {
      terminal.out(name === '' ? mainHelpText(commandGroups) : helpText(name, command));
      return 0;
    }
    if (command.run === undefined) {
      terminal.err(helpText(name, command));
      return 1;
    }
    rejectConnectionFlags(command, flags);
    rejectWrites(command, flags, terminal);
    for (const [given] of flags.given) {
      const reason = command.flags[given]?.deprecated;
      if (reason !== undefined) terminal.err(`Flag --${given} has been deprecated, ${reason}\n`);
    }
    const missing = (command.required ?? []).filter((flag) => !flags.has(flag)).map((flag) => `"${flag}"`);
    if (missing.length > 0) throw new Failure(`error: required flag(s) ${missing.join(', ')} not set`);
    rejectMissingContext(name, flags, terminal);
    const limit = startDeadline(signal, terminal.clock, timeLimitMs(flags), new RequestTimeout());
    try {
      const server = new Server(terminal, applyRequestFlags(flags, terminal), limit.signal);
      const namespace = flags.text('namespace', '') || terminal.namespace;
      const call = { command: name, flags, server, terminal, signal: limit.signal, namespace };
      await checkServerVersion(call);
      const code = await command.run(call);
      const warnings = server.warningCount;
      if (flags.on('warnings-as-errors') && warnings > 0 && (code ?? 0) === 0)
        throw new Failure(`error: ${String(warnings)} warning${warnings === 1 ? '' : 's'} received`);
      return code ?? 0;
    } finally {
      limit.end();
    }
  } catch (err) {
    if (signal.aborted) return interruptedCode;
    const { text, exitCode } = errorText(err);
    if (text !== '') terminal.err(text.endsWith('\n') ? text : `${text}\n`);
    return exitCode;
  }
}

function rejectConnectionFlags(command: Command, flags: Flags): void {
  const given = Object.keys(connectionFlags).find((name) => flags.has(name) && !Object.hasOwn(command.flags, name));
  if (given !== undefined)
    throw new Failure(`error: --${given} is not supported: this terminal has a fixed server and user`);
}

/**
 * In upstream, these commands look up their namespace before they connect, which produces a different error message.
 */
const readsNamespaceFirst =
  /^(annotate|attach|auth reconcile|cp|create token|debug|delete|describe|edit|events|exec|get|label|logs|patch|port-forward|rollout .*|scale|set (?!env).*|taint|top pod)$/;

function rejectMissingContext(command: string, flags: Flags, { missingContext }: ExtendedTerminal): void {
  if (missingContext === undefined || !readsNamespaceFirst.test(command)) return;
  if (!flags.isSet('namespace') && !flags.has('raw') && !flags.on('local'))
    throw new Failure(`Error in configuration: context was not found for specified context: ${missingContext}`);
}

function rejectWrites({ writes }: Command, flags: Flags, { readOnly }: Terminal): void {
  if (writes === true && readOnly !== undefined && !flags.on('local') && flags.text('dry-run') !== 'client')
    throw new Failure(readOnly);
}

/** Parses --request-timeout. It applies to the whole command, which is usually one request. */
function timeLimitMs(flags: Flags): number {
  const given = flags.text('request-timeout', '0');
  const ms = /^\d+$/.test(given) ? Number(given) * 1000 : durationMs(given);
  if (ms === undefined)
    throw new Failure(
      'error: Invalid timeout value. Timeout must be a single integer in seconds, or an integer followed by a corresponding time unit (e.g. 1s | 2m | 3h)',
    );
  return ms;
}
