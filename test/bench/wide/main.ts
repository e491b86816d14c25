/** Times the commands and the data paths beside their peers. README.md describes the rows and the variables. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { runCommand } from '../../../pkg/host/run-command.ts';
import { repository } from '../../support/checkout.ts';
import { print } from '../startup/report.ts';
import { fetchPrograms } from '../startup/upstream/programs.ts';
import type { Row, SideRequest } from './contracts.ts';
import { modes, onUpstream, type Mode } from './modes.ts';
import { loadProgram, run, type Command } from './programs.ts';
import { rankedTable } from './report.ts';

const { MODES = 'root', ONLY = '', SCALE = '1', UPSTREAM, CHECKOUT } = process.env;
const interruption = new AbortController();

const wordsOf = (list: string): readonly string[] => list.split(/[ ,]+/).filter((word) => word !== '');

function modeNamed(name: string): Mode {
  const mode = modes[name];
  if (mode === undefined) throw new Error(`MODES must list some of ${Object.keys(modes).join(', ')}`);
  return mode;
}

async function buildLoadProgram(): Promise<void> {
  const directory = path.join(import.meta.dirname, 'load');
  const sources = readdirSync(directory).map((name) => path.join(directory, name));
  await run(['env', 'CGO_ENABLED=0', 'go', 'build', '-o', loadProgram, ...sources]);
}

/** A side that fails keeps the rows that it has measured. */
async function measureSide(command: Command, side: Pick<SideRequest, 'checkout' | 'driver'>): Promise<readonly Row[]> {
  const request: SideRequest = { ...side, scale: Number(SCALE), only: wordsOf(ONLY) };
  const rows: Row[] = [];
  const onLine = (line: string): void => {
    const row = JSON.parse(line) as Row;
    rows.push(row);
    print(`  ${row.id}: ${'error' in row ? `failed: ${row.error}` : `${row.seconds.toFixed(3)} s`}`);
  };
  const [program = '', ...args] = command;
  const { code, stderr } = await runCommand(program, [...args, JSON.stringify(request)], { onLine });
  interruption.signal.throwIfAborted();
  return code === 0 ? rows : [...rows, { id: 'side', title: 'the rest of the rows', error: stderr.trim() }];
}

async function main(): Promise<void> {
  const selectedModes = wordsOf(MODES).map((name) => ({ name, mode: modeNamed(name) }));
  if (!(Number(SCALE) > 0)) throw new Error('SCALE must be a positive number');
  if (process.getuid?.() !== 0) throw new Error('this benchmark needs root, also to simulate an ordinary user');
  // The side gets the signal too, and deletes its clusters.
  process.on('SIGINT', () => interruption.abort(new Error('interrupted')));
  await buildLoadProgram();

  let upstream: readonly Row[] = [];
  if (UPSTREAM !== '0') {
    print("Measuring upstream's components");
    await fetchPrograms();
    upstream = await onUpstream(measureSide);
  }
  const tables: string[] = [];
  for (const { name, mode } of selectedModes) {
    print(`Measuring this checkout: ${name}`);
    const rows = await mode(repository, measureSide);
    if (CHECKOUT !== undefined) print(`Measuring ${CHECKOUT}: ${name}`);
    const checkout = CHECKOUT === undefined ? [] : await mode(path.resolve(CHECKOUT), measureSide);
    const upstreamFailures = upstream.flatMap((row) => ('error' in row ? { ...row, id: `upstream ${row.id}` } : []));
    const reported = [...upstreamFailures, ...rows];
    tables.push('', `Mode: ${name}`, ...rankedTable(reported, { upstream, checkout }));
    if (rows.length === 0) throw new Error('ONLY selects no row');
    if (reported.some((row) => 'error' in row)) process.exitCode = 1;
  }
  for (const line of tables) print(line);
}

main().catch((err: unknown) => {
  process.stderr.write(`${errorMessage(err)}\n`);
  process.exitCode = 1;
});
