import type { CommandRunner } from './iptables.ts';

export class NftablesError extends Error {
  override readonly name = 'NftablesError';
  readonly code = 'refused';
}

/** The hook of a base chain; a chain without one is only reached by jumps. */
export interface Hook {
  readonly type: 'nat' | 'filter';
  readonly hook: 'prerouting' | 'input' | 'forward' | 'output' | 'postrouting';
  readonly priority: number;
}

export interface NftChain {
  readonly hook?: Hook;
  readonly rules: readonly string[];
}

/** A set, or a map from keys to verdicts. `elements` is undefined if packets add the elements. */
export interface NftCollection {
  readonly kind: 'set' | 'map';
  readonly type: string;
  readonly elements: ReadonlyMap<string, string> | undefined;
}

/** The contents of a table that one component owns, by name. */
export interface NftTable {
  readonly chains: ReadonlyMap<string, NftChain>;
  readonly collections: ReadonlyMap<string, NftCollection>;
}

export const emptyTable: NftTable = { chains: new Map(), collections: new Map() };

const noElements: ReadonlyMap<string, string> = new Map();

function elementLines(
  verb: 'add' | 'delete',
  where: string,
  name: string,
  { kind }: NftCollection,
  elements: readonly (readonly [string, string])[],
): readonly string[] {
  if (elements.length === 0) return [];
  const text = elements
    .map(([key, verdict]) => (verb === 'add' && kind === 'map' ? `${key} : ${verdict}` : key))
    .join(', ');
  return [`${verb} element ${where} ${name} { ${text} }`];
}

const sameRules = (a: NftChain | undefined, b: NftChain): boolean =>
  a === b || (a !== undefined && a.rules.length === b.rules.length && a.rules.every((rule, i) => rule === b.rules[i]));

/**
 * Returns the commands for one `nft -f` that change `applied` to `wanted`; '' if they are equal. `where` is the table's
 * family and name. Objects are created before rules refer to them and removed afterwards:
 *
 *   new sets, maps, chains -> rules of changed chains -> removed elements -> added elements -> removed chains and sets
 */
export function tableChanges(where: string, applied: NftTable, wanted: NftTable): string {
  const made: string[] = [];
  const ruled: string[] = [];
  const taken: string[] = [];
  const given: string[] = [];
  for (const [name, collection] of wanted.collections) {
    const before = applied.collections.get(name);
    if (before === undefined) made.push(`add ${collection.kind} ${where} ${name} { ${collection.type} }`);
    if (collection.elements === undefined) continue;
    const old = before?.elements ?? noElements;
    const { elements } = collection;
    taken.push(
      ...elementLines(
        'delete',
        where,
        name,
        collection,
        [...old].filter(([key, verdict]) => elements.get(key) !== verdict),
      ),
    );
    given.push(
      ...elementLines(
        'add',
        where,
        name,
        collection,
        [...elements].filter(([key, verdict]) => old.get(key) !== verdict),
      ),
    );
  }
  for (const [name, chain] of wanted.chains) {
    const before = applied.chains.get(name);
    if (before === undefined)
      made.push(
        `add chain ${where} ${name}${chain.hook === undefined ? '' : ` { type ${chain.hook.type} hook ${chain.hook.hook} priority ${chain.hook.priority} ; }`}`,
      );
    if (sameRules(before, chain)) continue;
    if (before !== undefined) ruled.push(`flush chain ${where} ${name}`);
    ruled.push(...chain.rules.map((rule) => `add rule ${where} ${name} ${rule}`));
  }
  const gone = [...applied.chains.keys()].filter((name) => !wanted.chains.has(name));
  const removed = [
    ...gone.map((name) => `flush chain ${where} ${name}`),
    ...gone.map((name) => `delete chain ${where} ${name}`),
    ...[...applied.collections]
      .filter(([name]) => !wanted.collections.has(name))
      .map(([name, { kind }]) => `delete ${kind} ${where} ${name}`),
  ];
  const lines = [...made, ...ruled, ...taken, ...given, ...removed];
  return lines.length === 0 ? '' : `${lines.join('\n')}\n`;
}

/** Applies the commands atomically. Throws NftablesError with the first lines of nft's error output. */
export async function runNft(run: CommandRunner, commands: string): Promise<void> {
  const { code, stderr } = await run('nft', ['-f', '-'], commands);
  if (code !== 0) throw new NftablesError(`nft rejected the rules: ${stderr.trim().split('\n').slice(0, 3).join(' ')}`);
}

/** Returns commands that empty this table within a transaction, whether or not it exists. */
export function emptied(where: string): string {
  // Add the table first: deleting a missing table is an error, adding an existing one is not.
  return `add table ${where}\ndelete table ${where}\nadd table ${where}\n`;
}
