import { OptionError, Options, type OptionRow } from '../../pkg/base/options.ts';
import type { ComponentArg } from '../../pkg/cluster/config/component-settings.ts';

/** Parses flags as the component would. Throws an OptionError for an unknown flag. */
export function optionsOfArgs(
  rows: readonly OptionRow[],
  args: readonly Pick<ComponentArg, 'name' | 'value'>[],
): Options {
  const table = new Map(rows.map((row) => [row.name, row]));
  const given = new Map<string, readonly string[]>();
  for (const { name, value } of args) {
    const row = table.get(name.replaceAll('_', '-')) ?? rows.find(({ formerName }) => formerName === name);
    if (row === undefined) throw new OptionError(`unknown flag --${name}`);
    const earlier = row.type === 'list' || row.type === 'map' ? (given.get(row.name) ?? []) : [];
    given.set(row.name, [...earlier, value]);
  }
  return new Options(table, given, []);
}
