/** Compares Coxswain with one of the Go programs in this directory. See README.md. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import { differenceOf, recordingOf, type Answers, type OracleCase } from './oracle.ts';
import { answers as x509 } from './x509/answers.ts';

const oracles: Readonly<Record<string, Answers>> = { x509 };

/** Keeps the first cases of each group. Groups of accepted inputs are few, but have the most to compare. */
function sample(): (given: OracleCase) => boolean {
  const counts = new Map<string, number>();
  return ({ kind, label }) => {
    const group = `${kind} ${label.replace(/"(?:[^"\\]|\\.)*"|\d{4}-\S+/g, '')}`;
    const count = (counts.get(group) ?? 0) + 1;
    counts.set(group, count);
    return count <= (/\bvalid$|policies$|constraint $/.test(group) ? 30 : 3);
  };
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      seed: { type: 'string', default: String(Date.now()) },
      count: { type: 'string', default: '10000' },
      record: { type: 'boolean', default: false },
    },
  });
  const [name = ''] = positionals;
  const answers = oracles[name];
  if (answers === undefined) throw new Error(`name an oracle: ${Object.keys(oracles).join(', ')}`);
  const go = spawn('go', ['run', '.', `-seed=${values.seed}`, `-count=${values.count}`], {
    cwd: path.join(__dirname, name),
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(go, 'close');
  const isKept = sample();
  const kept: string[] = [];
  const differences: string[] = [];
  for await (const line of createInterface(go.stdout)) {
    const given = JSON.parse(line) as OracleCase;
    const difference = await differenceOf(given, answers);
    if (difference !== undefined) differences.push(`${JSON.stringify(difference)}\n`);
    if (isKept(given) || difference !== undefined) kept.push(`${line}\n`);
  }
  if ((await exited)[0] !== 0) throw new Error('the Go program failed');
  if (values.record) writeFileSync(recordingOf(name), gzipSync(kept.join(''), { level: 9 }));
  const report = path.join(__dirname, '../../.cache/oracles', `${name}.jsonl`);
  mkdirSync(path.dirname(report), { recursive: true });
  writeFileSync(report, differences.join(''));
  process.stdout.write(`seed ${values.seed}: ${differences.length} of ${values.count} cases differ; see ${report}\n`);
  process.exitCode = differences.length === 0 ? 0 : 1;
}

void main();
