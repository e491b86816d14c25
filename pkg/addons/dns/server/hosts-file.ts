import { readFile } from 'node:fs/promises';
import { sleep, type Clock } from '../../../base/clock.ts';
import { parseHosts } from '../corefile/hosts-options.ts';
import type { HostsTable } from '../plugins/hosts.ts';

/**
 * Keeps the table in sync with the file, checking every `everyMs` (0 means once). While the file is missing or
 * unreadable, its last names are kept.
 */
export async function followHostsFile(
  table: Pick<HostsTable, 'replace'>,
  { file, everyMs }: { readonly file: string; readonly everyMs: number },
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<void> {
  let last: string | undefined;
  while (!signal.aborted) {
    const text = await readFile(file, 'utf8').catch(() => last);
    if (text !== undefined && text !== last) table.replace(parseHosts(text));
    last = text;
    await sleep(clock, everyMs === 0 ? Infinity : everyMs, { signal }).catch(() => undefined);
  }
}
