import type { Call, Command } from '../../command.ts';
import { Failure, usageFailure } from '../../failure.ts';
import { list, on, text } from '../../flags/flag.ts';
import { printerOf } from '../../output/printer.ts';
import { tableText } from '../../output/table-text.ts';
import { type Kind, pluralOf, versionOf } from '../../server/kind.ts';
import { fromJson, type KubeObject } from '../../server/object.ts';

const outputs = ['json', 'yaml', 'kyaml', 'name', 'wide'];

function resourceList(kinds: readonly Kind[]): KubeObject {
  const resources = kinds.map(
    ({ plural, singular, namespaced, group, version, kind, verbs, shortNames, categories }) => ({
      name: plural,
      singularName: singular,
      namespaced,
      ...(group !== '' && { group }),
      version,
      kind,
      verbs,
      ...(shortNames.length > 0 && { shortNames }),
      ...(categories.length > 0 && { categories }),
    }),
  );
  return fromJson({
    kind: 'APIResourceList',
    apiVersion: 'v1',
    groupVersion: '',
    resources: resources.length > 0 ? resources : null,
  });
}

async function run({ flags, server, terminal, command }: Call): Promise<undefined> {
  if (flags.args.length > 0) throw usageFailure(command, `unexpected arguments: [${flags.args.join(' ')}]`);
  const [order, output] = [flags.text('sort-by', ''), flags.text('output', '')];
  if (!['', 'name', 'kind'].includes(order)) throw new Failure('error: --sort-by accepts only name or kind');
  if (output !== '' && !outputs.includes(output))
    throw new Failure(
      `error: unable to match a printer suitable for the output format ${JSON.stringify(output)}, allowed formats are: ${outputs.toSorted().join(',')}`,
    );
  const kinds = await server.kinds();
  const has = (all: readonly string[], flag: string): boolean => flags.all(flag).every((word) => all.includes(word));
  const shown = kinds.filter(
    (kind) =>
      kinds.find(({ group, plural }) => group === kind.group && plural === kind.plural) === kind &&
      kind.verbs.length > 0 &&
      (!flags.has('api-group') || kind.group === flags.text('api-group')) &&
      (!flags.has('namespaced') || kind.namespaced === flags.on('namespaced')) &&
      has(kind.verbs, 'verbs') &&
      has(kind.categories, 'categories'),
  );
  const keyOf = (kind: Kind): string => (order === 'name' ? kind.plural : order === 'kind' ? kind.kind : kind.group);
  const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
  const sorted = [...shown].sort((a, b) => compare(keyOf(a), keyOf(b)) || compare(a.plural, b.plural));
  if (output === 'name') {
    terminal.out(sorted.map((kind) => `${pluralOf(kind)}\n`).join(''));
    return undefined;
  }
  const print = output === 'wide' ? undefined : await printerOf(flags, terminal, { keepsOrder: true });
  if (print !== undefined) {
    terminal.out(print(resourceList(sorted)));
    return undefined;
  }
  const wide = (...cells: readonly string[]): readonly string[] => (output === 'wide' ? cells : []);
  const titles = ['NAME', 'SHORTNAMES', 'APIVERSION', 'NAMESPACED', 'KIND', ...wide('VERBS', 'CATEGORIES')];
  const rows = sorted.map((kind) => [
    kind.plural,
    kind.shortNames.join(','),
    versionOf(kind),
    String(kind.namespaced),
    kind.kind,
    ...wide(kind.verbs.join(','), kind.categories.join(',')),
  ]);
  terminal.out(tableText(flags.on('no-headers') ? rows : [titles, ...rows]));
  return undefined;
}

export const apiResources: Command = {
  summary: 'Print the supported API resources on the server',
  flags: {
    'api-group': text(),
    cached: on(),
    categories: list(),
    namespaced: on(),
    'no-headers': on(),
    output: text('o'),
    'show-managed-fields': on(),
    'sort-by': text(),
    verbs: list(),
  },
  run,
};

export const apiVersions: Command = {
  summary: 'Print the supported API versions on the server, in the form of "group/version"',
  flags: {},
  run: async ({ server, terminal }) => {
    const versions = new Set((await server.kinds()).map(versionOf));
    terminal.out(
      [...versions]
        .sort()
        .map((version) => `${version}\n`)
        .join(''),
    );
    return undefined;
  },
};
