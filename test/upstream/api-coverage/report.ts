import { groupVersionOf, type Operation, type Verdict } from './operations.ts';

export interface Probed {
  readonly operation: Operation;
  readonly verdict: Verdict;
}

interface Row {
  readonly path: string;
  readonly served: string[];
  readonly refused: Map<string, string[]>;
}

/** Renders the coverage report: a table of versions, then the served and missing methods of each path. */
export function coverageReport(probed: readonly Probed[], version: string): string {
  const versions = groupBy(probed, ({ operation }) => groupVersionOf(operation.path));
  const lines = [
    '# What of the Kubernetes API is served',
    '',
    `Made by \`node test/upstream/api-coverage/run.ts\` from the OpenAPI document of a real ${version} server: each method of each path is requested from a running kube-apiserver. "Served" means that`,
    'the server knows the operation, not that every detail of it is right: that is what `test/upstream/replay` measures.',
    '',
    '| group and version | operations | served |',
    '|---|---|---|',
    ...[...versions].map(
      ([name, all]) => `| ${name} | ${all.length} | ${all.filter(({ verdict }) => verdict.served).length} |`,
    ),
    `| **all** | **${probed.length}** | **${probed.filter(({ verdict }) => verdict.served).length}** |`,
    '',
  ];
  for (const [name, all] of versions)
    lines.push(`## ${name}`, '', '| path | served | refused |', '|---|---|---|', ...rowsOf(all).map(rowText), '');
  return `${lines.join('\n').trimEnd()}\n`;
}

function rowsOf(all: readonly Probed[]): readonly Row[] {
  return [...groupBy(all, ({ operation }) => operation.path)].map(([path, methods]) => {
    const row: Row = { path, served: [], refused: new Map() };
    for (const { operation, verdict } of methods) {
      if (verdict.served) row.served.push(operation.method);
      else row.refused.set(verdict.reason, [...(row.refused.get(verdict.reason) ?? []), operation.method]);
    }
    return row;
  });
}

function rowText({ path, served, refused }: Row): string {
  const why = [...refused]
    .map(([reason, methods]) => `${methods.join(' ')}: ${reason.replaceAll('|', '\\|')}`)
    .join('; ');
  return `| \`${path}\` | ${served.join(' ')} | ${why} |`;
}

function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return groups;
}
