import { parseQuantity, quantityOfInteger, quantityToInteger } from '../../api/quantity.ts';
import type { ResourceQuota } from '../../generated/types/core-v1.ts';
import { withoutEvents } from './describer.ts';
import type { Lines } from './lines.ts';
import { nameLines } from './metadata.ts';

const scopeTexts: Readonly<Record<string, string>> = {
  Terminating:
    'Matches all pods that have an active deadline. These pods have a limited lifespan on a node before being actively terminated by the system.',
  NotTerminating:
    'Matches all pods that do not have an active deadline. These pods usually include long running pods whose container command is not expected to terminate.',
  BestEffort:
    'Matches all pods that do not have resource requirements set. These pods have a best effort quality of service.',
  NotBestEffort:
    'Matches all pods that have at least one resource requirement set. These pods have a burstable or guaranteed quality of service.',
};

function scopeLines(lines: Lines, level: number, scopes: readonly string[], mark: string): void {
  if (scopes.length === 0) return;
  const sorted = [...scopes].sort();
  lines.add(level, 'Scopes:', sorted.join(', '));
  for (const scope of sorted) if (scopeTexts[scope] !== undefined) lines.add(level, `${mark}${scopeTexts[scope]}`);
}

/** Formats the used amount in the same notation as the limit, such as Mi. */
function usedText(used: string, hard: string): string {
  const { format } = parseQuantity(hard);
  return parseQuantity(used).format === format ? used : quantityOfInteger(quantityToInteger(used), format);
}

/** Writes quotas in the format of `describe namespace`. */
export function quotaLines(lines: Lines, quotas: readonly ResourceQuota[]): void {
  lines.add(0, 'Resource Quotas');
  for (const { metadata, spec, status } of quotas) {
    lines.add(1, 'Name:', metadata.name);
    scopeLines(lines, 1, spec.scopes ?? [], '* ');
    lines.add(1, 'Resource', 'Used', 'Hard');
    lines.add(1, '--------', '---', '---');
    for (const name of Object.keys(status.hard ?? {}).sort())
      lines.add(1, name, status.used?.[name] ?? '0', status.hard?.[name]);
  }
}

export const resourceQuota = withoutEvents<ResourceQuota>((lines, { metadata, spec, status }) => {
  nameLines(lines, metadata);
  scopeLines(lines, 0, spec.scopes ?? [], ' * ');
  lines.heading(0, 'Resource', 'Used', 'Hard');
  for (const [name, hard] of Object.entries(status.hard ?? {}).sort(([a], [b]) => (a < b ? -1 : 1)))
    lines.add(0, name, usedText(status.used?.[name] ?? '0', hard), hard);
});
