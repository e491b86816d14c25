/** Compares `coxswain kubectl` with upstream's on generated commands. See test/upstream/README.md. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { compareKubectls, type Result, type Verdict } from './differential.ts';
import { differenceText } from './report.ts';

async function main(): Promise<void> {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ options: { seed: text, count: text, seconds: text, only: text, keep: text } });
  const [seed, count] = [Number(values.seed ?? Date.now() % 1e6), Number(values.count ?? 2000)];
  const program = path.resolve(import.meta.dirname, '../../../../.cache/clients/kubectl');
  if (!existsSync(program)) throw new Error(`${program} is missing: run "make deps"`);
  const kept = values.keep === undefined ? undefined : path.resolve(values.keep);
  const known = new Map(
    kept !== undefined && existsSync(kept) ? (JSON.parse(readFileSync(kept, 'utf8')) as [number, Result][]) : [],
  );
  const only = values.only === undefined ? undefined : new RegExp(values.only);
  const counts: Record<Verdict, number> = { same: 0, different: 0, rejected: 0, unusable: 0 };
  process.stdout.write(`seed ${String(seed)}, ${String(count)} commands\n`);
  const endMs = Date.now() + 1000 * Number(values.seconds ?? Number.POSITIVE_INFINITY);
  for await (const comparison of compareKubectls({ program, seed, count, only, known })) {
    counts[comparison.verdict]++;
    if (comparison.verdict !== 'same') process.stdout.write(differenceText(comparison));
    if (Date.now() > endMs) break;
  }
  if (kept !== undefined) writeFileSync(kept, JSON.stringify([...known]));
  const share = (100 * counts.same) / (counts.same + counts.different + counts.rejected);
  process.stdout.write(`${JSON.stringify(counts)}: ${share.toFixed(1)} % the same\n`);
  process.exitCode = counts.different === 0 ? 0 : 1;
}

void main();
