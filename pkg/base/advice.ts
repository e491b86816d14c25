/**
 * Text for the user that suggests commands and settings. The code that gives the advice does not know how the user
 * selected the cluster, so it gives a command as words, and the front end adds the cluster and the quoting. Advice is
 * plain JSON, so it can be passed between processes.
 */
import { shellArgument } from './shell/quote.ts';

/** How a command line selects a cluster. */
export type ClusterSelector = { readonly name: string } | { readonly stateDirectory: string };

interface SuggestedCommand {
  /** For example, `start` or `image list`. */
  readonly command: string;
  readonly args: readonly string[];
  /** Without it, the command is about the cluster that the front end has selected. */
  readonly cluster?: ClusterSelector;
}

/** A setting of a cluster, which the CLI calls a flag and the library an option. */
interface NamedSetting {
  /** Without the dashes. */
  readonly flag: string;
  readonly value?: string;
}

type AdvicePart = string | SuggestedCommand | NamedSetting;

export interface AdviceParts {
  readonly parts: readonly AdvicePart[];
}

/** A string is advice that suggests no command. */
export type Advice = string | AdviceParts;

/** How a front end writes advice. */
export interface AdviceStyle {
  readonly cluster?: ClusterSelector | undefined;
  /** The words that run Coxswain. Default: `coxswain`. */
  readonly program?: readonly string[] | undefined;
  /** The names of the options that stand for flags. */
  readonly optionsByFlag?: ReadonlyMap<string, string> | undefined;
}

/** These commands take no cluster. */
const hostCommands = new Set(['control-plane', 'doctor', 'list', 'node-image', 'prune']);

function isCommand(part: AdvicePart): part is SuggestedCommand {
  return typeof part !== 'string' && 'command' in part;
}

function partsOf(text: Advice): readonly AdvicePart[] {
  return typeof text === 'string' ? [text] : text.parts;
}

/** A command for use in `advice`. For example, `coxswain('image remove', name)`. */
export function coxswain(command: string, ...args: readonly string[]): Advice {
  return { parts: [{ command, args }] };
}

/** A setting for use in `advice`. For example, `setting('driver', 'docker')`. */
export function setting(flag: string, value?: string): Advice {
  return { parts: [{ flag, ...(value !== undefined && { value }) }] };
}

/** A tag for templates that contain commands or other advice: advice`run ${coxswain('start')} again`. */
export function advice(texts: TemplateStringsArray, ...values: readonly (Advice | number)[]): AdviceParts {
  const parts = texts.flatMap((text, index) => {
    const value = values[index] ?? '';
    return [text, ...partsOf(typeof value === 'number' ? String(value) : value)];
  });
  return { parts: parts.filter((part) => part !== '') };
}

export function joinAdvice(items: readonly Advice[], separator: string): Advice {
  return { parts: items.flatMap((item, index) => [...(index === 0 ? [] : [separator]), ...partsOf(item)]) };
}

/** Makes the commands select this cluster, whichever the front end has selected. Those that name another stay. */
export function aboutCluster(cluster: ClusterSelector, text: Advice): Advice {
  return { parts: partsOf(text).map((part) => (isCommand(part) ? { cluster, ...part } : part)) };
}

function selectorFlag(cluster: ClusterSelector): string {
  return 'name' in cluster
    ? `--name=${shellArgument(cluster.name)}`
    : `--state-dir=${shellArgument(cluster.stateDirectory)}`;
}

function formatCommand({ command, args, cluster }: SuggestedCommand, style: AdviceStyle): string {
  const { program = ['coxswain'] } = style;
  const selected = hostCommands.has(command) ? undefined : (cluster ?? style.cluster);
  const selection = selected === undefined ? [] : [selectorFlag(selected)];
  return `"${[...program.map(shellArgument), command, ...selection, ...args.map(shellArgument)].join(' ')}"`;
}

function formatSetting({ flag, value }: NamedSetting, { optionsByFlag }: AdviceStyle): string {
  const option = optionsByFlag?.get(flag);
  if (value === undefined) return option ?? `--${flag}`;
  return option === undefined ? `--${flag}=${value}` : `${option}: ${value}`;
}

/** Only a front end calls this. Each command is in double quotes, and can be pasted into a POSIX shell. */
export function formatAdvice(text: Advice, style: AdviceStyle = {}): string {
  return partsOf(text)
    .map((part) => {
      if (typeof part === 'string') return part;
      return isCommand(part) ? formatCommand(part, style) : formatSetting(part, style);
    })
    .join('');
}
