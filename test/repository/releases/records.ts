/** The files that record what each release has offered. A file is written once, and SHA256SUMS guards it. */
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { missingNames, nameBreaks, type Names } from './names.ts';
import type { PublicTypes } from './shapes.ts';
import { typeBreaks } from './type-breaks.ts';

/** What a version offers. Its file has only the names that no release before it had. */
export interface Offer extends PublicTypes {
  readonly names: Names;
}

const sumsFile = (directory: string): string => path.join(directory, 'SHA256SUMS');
const sumLine = (file: string, text: string): string => `${createHash('sha256').update(text).digest('hex')}  ${file}`;

/** Returns the offers by version. Throws if a file was added, changed or removed by hand. */
export function readRecords(directory: string): ReadonlyMap<string, Offer> {
  const sums = existsSync(sumsFile(directory)) ? readFileSync(sumsFile(directory), 'utf8').trim().split('\n') : [];
  const listed = sums.map((line) => line.split('  ')[1] ?? '');
  const files = new Set([...listed, ...readdirSync(directory).filter((file) => file.endsWith('.json'))]);
  return new Map(
    [...files].map((name) => {
      const file = path.join(directory, name);
      const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
      if (!sums.includes(sumLine(name, text)))
        throw new Error(`${file} is not as "make release" wrote it. Restore it, and keep what it lists working.`);
      return [path.basename(name, '.json'), JSON.parse(text) as Offer];
    }),
  );
}

/** Returns one line for each thing that a release offered, and that no longer works. */
export function breaksOf(records: ReadonlyMap<string, Offer>, current: Offer): readonly string[] {
  const versions = new Map<string, readonly string[]>();
  for (const [version, released] of records)
    for (const text of [...nameBreaks(released.names, current.names), ...typeBreaks(released, current)])
      versions.set(text, [...(versions.get(text) ?? []), version]);
  return [...versions].map(([text, broken]) => `${text} (breaks ${broken.join(', ')})`);
}

/** Writes one line for each command and type, so that a record can be searched and reviewed. */
function formatOffer(offer: Offer): string {
  const groups = Object.entries(offer).map(([group, entries]: [string, object]) => {
    const lines = Object.entries(entries).map(([key, value]) => `    ${JSON.stringify(key)}: ${JSON.stringify(value)}`);
    return `  "${group}": {\n${lines.join(',\n')}\n  }`;
  });
  return `{\n${groups.join(',\n')}\n}\n`;
}

export function addRecord(directory: string, version: string, offer: Offer): void {
  if (!/^\d+\.\d+\.\d+(-[\w.]+)?$/.test(version)) throw new Error(`"${version}" is not a version such as 2.2.0`);
  const records = readRecords(directory);
  const names = [...records.values()].reduce((rest, earlier) => missingNames(rest, earlier.names), offer.names);
  if (records.has(version)) {
    // A release that failed in a later step can be repeated, as long as it offers the same.
    const isSame = JSON.stringify({ ...records.get(version), names: {} }) === JSON.stringify({ ...offer, names });
    if (isSame) return;
    throw new Error(`${version} is already recorded, and offered something else`);
  }
  const text = formatOffer({ ...offer, names });
  writeFileSync(path.join(directory, `${version}.json`), text);
  appendFileSync(sumsFile(directory), `${sumLine(`${version}.json`, text)}\n`);
}
