import { OptionError } from '../../pkg/base/options.ts';
import { commands } from '../../pkg/kubectl/commands.ts';
import { splitConnectionFlags } from '../../pkg/kubectl/connection-flags.ts';
import { Failure } from '../../pkg/kubectl/failure.ts';
import { findCommand } from '../../pkg/kubectl/find-command.ts';
import { globalFlags } from '../../pkg/kubectl/flags/flag-sets.ts';
import { type Flags, parseFlags } from '../../pkg/kubectl/flags/flags.ts';

export const help = `coxswain what-if COMMAND [flags]

Tells what a change would do to the pods of a cluster, without making it: the state
of the current context's cluster is copied into this process, changed there, and
followed until nothing moves. The cluster is only read from; no Secrets are read.

  coxswain what-if drain w1
  coxswain what-if delete node w2
  coxswain what-if scale deployment/web --replicas=40
  coxswain what-if apply -f web.yaml
  coxswain what-if upgrade          each node drained in turn, and back

COMMAND is any of kubectl's that changes objects, with its flags. "drain" has
--ignore-daemonsets --delete-emptydir-data --force unless they are set to false.

  -o, --output text|json            default: text
  --kubeconfig, --context, ...      which cluster, as for kubectl

Exit codes: 0 every pod finds a place; 3 some do not, or may not leave their node;
1 there is no answer; 2 the command line is wrong.
`;

export interface Question {
  /** A command of kubectl with its flags, or "upgrade". */
  readonly words: readonly string[];
  readonly connection: Flags;
  readonly output: 'text' | 'json';
}

/** Takes --output out of a command line. What follows "--" is the command of a container. */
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

/** Refuses what kubectl would refuse, and what changes nothing, before the cluster is asked. */
function checkCommand(args: readonly string[]): void {
  const { words, command, rest } = findCommand(args, commands);
  const name = words.join(' ');
  if (command.commands !== undefined && command.run === undefined)
    throw new OptionError(
      name === ''
        ? 'a command is missing; see "coxswain what-if --help"'
        : `"${name}" needs one of its commands: ${Object.keys(command.commands).join(', ')}`,
    );
  if (command.writes !== true) throw new OptionError(`"${name}" changes no objects; see "coxswain what-if --help"`);
  const flags = parseFlags(rest, { ...globalFlags, ...command.flags }, name);
  if (ofNodes.test(name) && flags.args.length === 0 && !flags.has('selector'))
    throw new OptionError(`"${name}" needs a node or --selector; "kubectl get nodes" lists them`);
}

/** Throws OptionError for a command line that is no question. */
export function parseArguments(argv: readonly string[]): Question {
  const [output = 'text', given] = splitOutput(argv);
  if (output !== 'text' && output !== 'json') throw new OptionError(`--output: "${output}" is neither text nor json`);
  try {
    const { connection, rest: words } = splitConnectionFlags(given);
    if (words[0] !== 'upgrade') checkCommand(words);
    else if (words[1] !== undefined)
      throw new OptionError(`upgrade: "${words[1]}" is too much: all nodes are upgraded`);
    return { words, connection, output };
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
