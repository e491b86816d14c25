import { isIP } from 'node:net';
import { isRestrictedNodeLabel } from '../../api/node-labels.ts';
import { checkLabelKey, checkLabelValue } from '../../api/names.ts';
import type { JsonValue } from '../../base/json.ts';
import { OptionError, parseBoolean, type OptionRow, type Options } from '../../base/options.ts';
import type { SyntaxName } from './field-flags.ts';

type Pair = readonly [key: string, value: string];

function pairOf(flag: string, text: string, separator: string): Pair {
  const at = text.indexOf(separator);
  if (at < 0) throw new OptionError(`--${flag}: "${text}" must have the form key${separator}value`);
  return [text.slice(0, at).trim(), text.slice(at + 1).trim()];
}

function pairs(options: Options, flag: string, separator: string): readonly Pair[] {
  return options.list(flag).map((text) => pairOf(flag, text, separator));
}

function address(options: Options, flag: string): string {
  const text = options.string(flag);
  if (text !== '' && isIP(text) === 0) throw new OptionError(`--${flag}: "${text}" is not a valid IP address`);
  return text;
}

function headers(options: Options, flag: string): JsonValue {
  const values = new Map<string, readonly string[]>();
  for (const [name, value] of pairs(options, flag, ':')) values.set(name, [...(values.get(name) ?? []), value]);
  return Object.fromEntries(values);
}

function memory(options: Options, flag: string): JsonValue {
  const reservations = options.each(flag).flatMap((text) => (text === '' ? [] : text.split(';')));
  return reservations.map((text) => {
    const [, numaNode, limits] = /^(\d+):([^:]+)$/.exec(text) ?? [];
    if (limits === undefined) throw new OptionError(`--${flag}: "${text}" must have the form 0:memory=1Gi`);
    const amounts = limits.split(',').map((limit) => pairOf(flag, limit, '='));
    return { numaNode: Number(numaNode), limits: Object.fromEntries(amounts) };
  });
}

function checkLabel(flag: string, [key, value]: Pair): void {
  const [problem] = [...checkLabelKey(key), ...checkLabelValue(value)];
  if (problem !== undefined) throw new OptionError(`--${flag}: "${key}=${value}" is invalid: ${problem}`);
}

function taints(options: Options, flag: string): JsonValue {
  return options.list(flag).map((text) => {
    const [, key = '', value = '', effect] = /^([^=:]+)(?:=([^:]*))?:(\w+)$/.exec(text) ?? [];
    if (effect !== 'NoSchedule' && effect !== 'PreferNoSchedule' && effect !== 'NoExecute')
      throw new OptionError(`--${flag}: invalid taint "${text}": expected key[=value]:Effect`);
    checkLabel(flag, [key, value]);
    return { key, ...(value !== '' && { value }), effect };
  });
}

interface Syntax {
  /** Decides whether the flag needs a value, and whether repeating it adds to that value. */
  readonly type: OptionRow['type'];
  /** Returns the value as a configuration file has it. Throws OptionError. */
  readonly read: (options: Options, flag: string) => JsonValue;
}

export const syntaxes: Readonly<Record<SyntaxName, Syntax>> = {
  string: { type: 'string', read: (options, flag) => options.string(flag) },
  duration: { type: 'duration', read: (options, flag) => options.string(flag) },
  int: { type: 'int', read: (options, flag) => options.int(flag) },
  bool: { type: 'bool', read: (options, flag) => options.bool(flag) },
  list: { type: 'list', read: (options, flag) => options.list(flag) },
  map: { type: 'map', read: (options, flag) => Object.fromEntries(pairs(options, flag, '=')) },
  thresholds: { type: 'map', read: (options, flag) => Object.fromEntries(pairs(options, flag, '<')) },
  gates: {
    type: 'map',
    read: (options, flag) =>
      Object.fromEntries(
        pairs(options, flag, '=').map(([gate, text]) => [gate, parseBoolean(text, `--${flag}: ${gate}`)]),
      ),
  },
  address: { type: 'string', read: address },
  headers: { type: 'map', read: headers },
  memory: { type: 'list', read: memory },
  taints: { type: 'string', read: taints },
};

/** Reads --node-labels, where a key may come without a value. Throws OptionError. */
export function nodeLabels(options: Options): Readonly<Record<string, string>> {
  const flag = 'node-labels';
  const labels = options.list(flag).map((text) => pairOf(flag, text.includes('=') ? text : `${text}=`, '='));
  for (const label of labels) checkLabel(flag, label);
  const restricted = labels.map(([key]) => key).filter(isRestrictedNodeLabel);
  if (restricted.length > 0)
    throw new OptionError(
      `unknown 'kubernetes.io' or 'k8s.io' labels specified with --node-labels: [${restricted.join(' ')}]; ` +
        'a kubelet may not set them, so add them with "kubectl label node"',
    );
  return Object.fromEntries(labels);
}
