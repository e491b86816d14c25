import { OptionError } from '../../base/options.ts';
import { commands } from '../../kubectl/commands.ts';
import { splitConnectionFlags } from '../../kubectl/connection-flags.ts';
import { Failure } from '../../kubectl/failure.ts';
import { findCommand } from '../../kubectl/find-command.ts';
import { globalFlags } from '../../kubectl/flags/flag-sets.ts';
import { type Flags, parseFlags } from '../../kubectl/flags/flags.ts';

export const help = `Usage: coxswain what-if COMMAND [flags]

Predict the effect of a change on the pods of a cluster, without making it. The
cluster of the current context is copied into this process, and the change is
simulated there. The cluster is never modified, and Secrets are never read.

  coxswain what-if drain w1
  coxswain what-if delete node w2
  coxswain what-if scale deployment/web --replicas=40
  coxswain what-if apply -f web.yaml
  coxswain what-if upgrade          Drain and uncordon each node in turn

COMMAND is any kubectl command that modifies objects, with its flags. For "drain",
--ignore-daemonsets, --delete-emptydir-data and --force default to true.

  -o, --output text|json            Set the output format (default: text)
  --kubeconfig, --context, ...      Select the cluster, as in kubectl

Exit codes:
  0  All pods can be scheduled
  1  The change could not be simulated
  2  The command line is invalid
  3  Some pods cannot be created, scheduled or evicted
`;

export interface WhatIfArguments {
  /** A kubectl command with its flags, or "upgrade". */
  readonly args: readonly string[];
  readonly connection: Flags;
  readonly output: 'text' | 'json';
}

/** Extracts --output from the arguments. Anything after "--" is a container's command and is left alone. */
function splitOutput(argv: readonly string[]): readonly [string | undefined, readonly string[]] {
  const end = argv.indexOf('--');
  const at = argv.findIndex((word, place) => (end < 0 || place < end) && /^(?:-o|--output(?:=|$))/.test(word));
  const word = argv[at];
  if (word === undefined) return [undefined, argv];
  const value = word.replace(/^(?:-o|--output)=?/, '');
  const isApart = !word.includes('=') && value === '';
  return [isApart ? (argv[at + 1] ?? '') : value, [...argv.slice(0, at), ...argv.slice(at + (isApart ? 2 : 1))]];
}

const ofNodes = /^(?:drain|cordon|uncordon)$/;

/** Rejects invalid and read-only kubectl commands before any request is sent. */
function checkCommand(args: readonly string[]): void {
  const { words, command, rest } = findCommand(args, commands);
  const name = words.join(' ');
  if (command.commands !== undefined && command.run === undefined)
    throw new OptionError(
      name === ''
        ? 'missing command; see "coxswain what-if --help"'
        : `"${name}" requires a subcommand: ${Object.keys(command.commands).join(', ')}`,
    );
  if (command.writes !== true)
    throw new OptionError(`"${name}" does not modify any objects; see "coxswain what-if --help"`);
  const flags = parseFlags(rest, { ...globalFlags, ...command.flags }, name);
  if (ofNodes.test(name) && flags.args.length === 0 && !flags.has('selector'))
    throw new OptionError(`"${name}" requires a node name or --selector; run "kubectl get nodes" to list the nodes`);
}

/** Parses the arguments of `coxswain what-if`. Throws OptionError if they are invalid. */
export function parseArguments(argv: readonly string[]): WhatIfArguments {
  const [output = 'text', given] = splitOutput(argv);
  if (output !== 'text' && output !== 'json') throw new OptionError(`--output: "${output}" must be text or json`);
  try {
    const { connection, rest: args } = splitConnectionFlags(given);
    if (args[0] !== 'upgrade') checkCommand(args);
    else if (args[1] !== undefined)
      throw new OptionError(`upgrade: unexpected argument "${args[1]}"; the command always upgrades all nodes`);
    return { args, connection, output };
  } catch (err) {
    if (!(err instanceof Failure)) throw err;
    throw new OptionError(
      err.message
        .replace(/^error: /, '')
        .replace(/^(unknown command "[^\n]*") for "kubectl"(?!\n)/, '$1; see "coxswain what-if --help"')
        .replace(/^(unknown command "[^\n]*") for "kubectl"/, '$1'),
    );
  }
}
