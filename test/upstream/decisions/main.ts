import { createReadStream, existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { createGunzip } from 'node:zlib';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { KnownCounts } from '../known-difference.ts';
import { benches } from './benches.ts';
import type { Recording } from './comparison.ts';
import { knownDifferences } from './known-differences.ts';
import { replay, type Difference } from './replay.ts';
import { useZoneFiles } from '../../../pkg/base/time-zones/zone-offsets.ts';

const root = path.resolve(process.argv[1] ?? '', '../../../..');
const folders = (process.env['RECORDED'] ?? '').split(/\s+/).filter((folder) => folder !== '');
const only = (process.env['ONLY'] ?? '').split(',').filter((part) => part !== '');
const shownEach = Number(process.env['SHOW'] ?? 1);
const shownLength = Number(process.env['WIDTH'] ?? 300);

/** The recordings were made in UTC. */
process.env['TZ'] = 'UTC';
// Countries change their rules, so the zones are those of the recordings' time.
useZoneFiles((name) => readFileSync(path.join(root, 'test/upstream/recorded/decisions/zoneinfo', name)));

const knownCounts = new KnownCounts();

interface Tally {
  all: number;
  agree: number;
  known: number;
  readonly shown: string[];
}

async function* recordingsIn(file: string): AsyncGenerator<Recording> {
  const stream = createReadStream(file);
  for await (const line of createInterface({ input: file.endsWith('.gz') ? stream.pipe(createGunzip()) : stream }))
    if (line !== '') yield JSON.parse(line) as Recording;
}

function describe(recording: Recording, differences: readonly Difference[]): string {
  const short = (text: string): string => (text.length > shownLength ? `${text.slice(0, shownLength)} ...` : text);
  const lines = differences.map(
    ({ part, ours, upstream }) => `    ${part}: here ${short(ours)}\n      upstream ${short(upstream)}`,
  );
  return [...lines, `      asked ${short(JSON.stringify(recording.in))}`].join('\n');
}

async function compareFile(file: string, tallies: Map<string, Tally>): Promise<void> {
  const group = path.basename(file).replace(/\.jsonl(\.gz)?$/, '');
  const bench = (await benches[group]?.()) ?? { comparisons: {} };
  try {
    for await (const recording of recordingsIn(file)) {
      const { fn } = recording;
      if (only.length > 0 && !only.some((part) => fn.startsWith(part) || group === part)) continue;
      const tally = tallies.get(fn) ?? { all: 0, agree: 0, known: 0, shown: [] };
      tallies.set(fn, tally);
      tally.all++;
      const verdict = await replay(recording, bench, knownDifferences);
      if (verdict.kind === 'known') {
        for (const reason of verdict.reasons) knownCounts.add(reason);
      }
      if (verdict.kind === 'agrees') tally.agree++;
      else if (verdict.kind === 'known') tally.known++;
      else if (tally.shown.length < shownEach) tally.shown.push(describe(recording, verdict.differences));
    }
  } finally {
    await bench.close?.();
  }
}

function line(name: string, { all, agree, known }: Omit<Tally, 'shown'>): string {
  const listed = known === 0 ? '' : `, ${known} known to differ`;
  return `${name.padEnd(40)} ${agree}/${all}${listed}`;
}

async function main(): Promise<number> {
  const tallies = new Map<string, Tally>();
  for (const folder of folders.length > 0 ? folders : [path.join(root, 'test/upstream/recorded/decisions')]) {
    if (!existsSync(folder)) throw new Error(`directory ${folder} does not exist`);
    for (const name of readdirSync(folder).sort())
      if (/\.jsonl(\.gz)?$/.test(name)) await compareFile(path.join(folder, name), tallies);
  }
  const total = { all: 0, agree: 0, known: 0 };
  for (const [fn, tally] of tallies) {
    process.stdout.write(`${[line(fn, tally), ...tally.shown].join('\n')}\n`);
    for (const field of ['all', 'agree', 'known'] as const) total[field] += tally[field];
  }
  process.stdout.write(`${line('all', total)}\n`);
  if (total.all === 0) process.stderr.write('nothing was compared: no recording matches\n');
  const isCompleteRun = only.length === 0 && folders.length === 0;
  const obsolete = isCompleteRun ? knownCounts.unmet(knownDifferences) : [];
  for (const reason of obsolete)
    process.stderr.write(`remove this known difference, which no longer occurs: ${reason}\n`);
  return obsolete.length === 0 && total.all > 0 && total.agree + total.known === total.all ? 0 : 1;
}

main().then(
  (code) => {
    process.exitCode = code;
  },
  (error: unknown) => {
    process.stderr.write(`test-decisions: ${errorMessage(error)}\n`);
    process.exitCode = 2;
  },
);
