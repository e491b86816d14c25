import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { freePortBlock } from '../../../pkg/base/testing/free-ports.ts';
import { runHistory } from './history.ts';

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Runs the built etcd of this checkout, or of the one in CHECKOUT. */
async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { seed: { type: 'string' }, seeds: { type: 'string' }, minutes: { type: 'string' } },
  });
  const firstSeed = Number(values.seed ?? 1);
  const count = Number(values.seeds ?? (values.minutes === undefined ? 1 : Infinity));
  const minutes = Number(values.minutes ?? Infinity);
  const isValid = Number.isSafeInteger(firstSeed) && firstSeed >= 0 && count > 0 && minutes > 0;
  if (!isValid) throw new Error('usage: main.ts [--seed=FIRST] [--seeds=COUNT] [--minutes=LIMIT]');
  const cli = path.resolve(process.env['CHECKOUT'] ?? '.', 'dist/coxswain/start.cjs');
  const programs = { program: [cli, 'etcd'], etcdutl: [cli, 'etcdutl'] };
  const firstPort = await freePortBlock();
  const totals = { passed: 0, failed: 0, puts: 0, faults: 0, restarts: 0 };
  for (let seed = firstSeed; seed < firstSeed + count && performance.now() < minutes * 60_000; seed++) {
    const directory = mkdtempSync(path.join(tmpdir(), 'etcd-history-'));
    try {
      const { puts, faults, restarts, recoveries } = await runHistory({ seed, ...programs, directory, firstPort });
      totals.passed++;
      totals.puts += puts;
      totals.faults += faults;
      totals.restarts += restarts;
      rmSync(directory, { recursive: true });
      print(`seed ${seed} passes; recoveries: ${recoveries.join(', ')}`);
    } catch (failure) {
      totals.failed++;
      print(`${errorMessage(failure)}\nThe files are in ${directory}. Repeat it with --seed=${seed}`);
    }
  }
  print(`${totals.puts} acknowledged puts, ${totals.faults} faults, ${totals.restarts} restarts of a whole cluster`);
  print(`${totals.passed} passed, ${totals.failed} failed`);
  process.exitCode = totals.failed === 0 ? 0 : 1;
}

void main();
