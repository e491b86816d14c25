import { OptionError, Options, type OptionRow } from '../../base/options.ts';
import type { ComponentArg } from '../model/config/component-settings.ts';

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

/** Returns the flags that kubeadm gives an API server before `args`, and that change which requests it accepts. */
export function impliedApiserverArgs(args: readonly ComponentArg[]): readonly ComponentArg[] {
  const component = 'kube-apiserver';
  const privileged = { component, name: 'allow-privileged', value: 'true' } as const;
  const choosesAuthorizers = args.some(({ name }) => /^authorization-(mode|config)$/.test(name));
  return choosesAuthorizers
    ? [privileged]
    : [privileged, { component, name: 'authorization-mode', value: 'Node,RBAC' }];
}
