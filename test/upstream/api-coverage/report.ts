import { groupVersionOf, type Operation, type Verdict } from './operations.ts';

export interface Probed {
  readonly operation: Operation;
  readonly verdict: Verdict;
}

interface Entry {
  readonly status: string;
  /** An API version, or a method and a path. */
  readonly name: string;
}

const servedStatus = 'Served';

function statusText({ verdict }: Probed): string {
  return verdict.served ? servedStatus : verdict.reason.replaceAll('|', '\\|');
}

/** Names an API version if all its operations have one status, and otherwise each operation that is not served. */
function versionEntries(groupVersion: string, probed: readonly Probed[]): readonly Entry[] {
  const statuses = [...new Set(probed.map(statusText))];
  if (statuses.length === 1) return statuses.map((status) => ({ status, name: groupVersion }));
  return probed
    .filter(({ verdict }) => !verdict.served)
    .map((refused) => ({ status: statusText(refused), name: `${refused.operation.method} ${refused.operation.path}` }));
}

/** Renders the page of the manual. It accounts for every operation that is not served. */
export function coverageReport(probed: readonly Probed[], version: string): string {
  const byVersion = Map.groupBy(probed, ({ operation }) => groupVersionOf(operation.path));
  const entries = [...byVersion].flatMap(([groupVersion, operations]) => versionEntries(groupVersion, operations));
  const servedFirst = entries.toSorted((a, b) => Number(b.status === servedStatus) - Number(a.status === servedStatus));
  const rows = [...Map.groupBy(servedFirst, ({ status }) => status)].map(
    ([status, members]) => `| ${status} | ${members.map(({ name }) => `\`${name}\``).join(', ')} |`,
  );
  const servedCount = probed.filter(({ verdict }) => verdict.served).length;
  return `# API coverage

<!-- Generated. To update it, run: node test/upstream/api-coverage/run.ts -->

Upstream's OpenAPI document of ${version} has ${probed.length} operations. With that version and default flags, the API server
serves ${servedCount} of them: all that the table does not exclude. A served operation can still
[behave differently](differences.md). See also the [other versions](versions.md).

| Status | API versions and operations |
|---|---|
${rows.join('\n')}
`;
}
