import { OptionError, Options, type OptionRow } from '../../pkg/base/options.ts';
import type { ComponentArg } from '../../pkg/cluster/config/component-settings.ts';

/** Parses flags as the component would. Throws an OptionError for an unknown flag or a value of the wrong type. */
export function optionsOfArgs(
  rows: readonly OptionRow[],
  args: readonly Pick<ComponentArg, 'name' | 'value'>[],
): Options {
  const table = new Map(rows.map((row) => [row.name, row]));
  const given = new Map<string, string>();
  for (const { name, value } of args) {
    const type = table.get(name)?.type;
    if (type === undefined) throw new OptionError(`unknown flag --${name}`);
    given.set(name, (type === 'list' || type === 'map') && given.has(name) ? `${given.get(name)},${value}` : value);
  }
  const defaults = rows.flatMap((row) => (row.default === undefined ? [] : [[row.name, row.default] as const]));
  const options = new Options(table, new Map([...defaults, ...given]), []);
  for (const name of given.keys()) {
    const type = table.get(name)?.type ?? 'string';
    options[type === 'duration' ? 'durationMs' : type](name);
  }
  return options;
}
