/** Compares Coxswain with the Go programs in this directory. See README.md. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import { isGoInstalled } from './api/programs.ts';
import { goOutput } from './go-output.ts';
import { findKnown, KnownCounts } from '../known-difference.ts';
import { differenceOf, recordingOf, type OracleCase } from './oracle.ts';
import { oracles } from './oracles.ts';

interface Options {
  readonly seed: string;
  readonly count: string;
  readonly record: boolean;
}

/** Keeps the first cases of each group. Groups of accepted inputs are few, but have the most to compare. */
function sample(): (given: OracleCase) => boolean {
  const counts = new Map<string, number>();
  return ({ kind, label }) => {
    const group = `${kind} ${label.replace(/"(?:[^"\\]|\\.)*"|\d{4}-\S+|line \d+|['`].*/gs, '')}`;
    const count = (counts.get(group) ?? 0) + 1;
    counts.set(group, count);
    return count <= (/\bvalid$|policies$|constraint $/.test(group) ? 30 : 3);
  };
}

/** Returns whether there is no new difference. */
async function compare(name: string, { seed, count, record }: Options): Promise<boolean> {
  const oracle = oracles[name];
  if (oracle === undefined) throw new Error(`${name} is not one of the oracles ${Object.keys(oracles).join(', ')}`);
  const { programs = [{ directory: import.meta.dirname, args: [`./${name}`] }] } = oracle;
  const isKept = sample();
  const kept: string[] = [];
  const differences: string[] = [];
  const knownCounts = new KnownCounts();
  for await (const line of goOutput(programs, [`-seed=${seed}`, `-count=${count}`])) {
    const given = JSON.parse(line) as OracleCase;
    const difference = await differenceOf(given, oracle);
    const known = difference && findKnown(oracle.knownDifferences ?? [], difference);
    if (known !== undefined) knownCounts.add(known.reason);
    else if (difference !== undefined) differences.push(`${JSON.stringify(difference)}\n`);
    else if (isKept(given)) kept.push(`${line}\n`);
  }
  if (record) writeFileSync(recordingOf(name), gzipSync(kept.join(''), { level: 9 }));
  const report = path.join(import.meta.dirname, '../../../.cache/oracles', `${name}.jsonl`);
  mkdirSync(path.dirname(report), { recursive: true });
  writeFileSync(report, differences.join(''));
  const result = differences.length === 0 ? 'no new difference' : `${differences.length} differ; see ${report}`;
  process.stdout.write(`${name}, ${count} cases with seed ${seed}: ${result}\n`);
  process.stdout.write(knownCounts.report(oracle.knownDifferences ?? []));
  return differences.length === 0;
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      seed: { type: 'string', default: String(Date.now()) },
      count: { type: 'string', default: '5000' },
      record: { type: 'boolean', default: false },
    },
  });
  if (!isGoInstalled()) {
    process.stderr.write('The oracles did not run, because Go is not installed.\n');
    process.exitCode = 2;
    return;
  }
  for (const name of positionals.length > 0 ? positionals : Object.keys(oracles))
    if (!(await compare(name, values))) process.exitCode = 1;
}

void main();
