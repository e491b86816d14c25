/** Times the commands and the data paths beside their peers. README.md describes the rows and the variables. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { repository } from '../../support/checkout.ts';
import { print } from '../startup/report.ts';
import { fetchPrograms } from '../startup/upstream/programs.ts';
import type { Row, SideRequest } from './contracts.ts';
import { modes, onUpstream, type Mode, type SideLaunch } from './modes.ts';
import { loadProgram, run } from './programs.ts';
import { rankedTable, type Round } from './report.ts';

const { BENCH_ROUNDS = '1', MODES = 'root', ONLY = '', SCALE = '1', UPSTREAM, CHECKOUT } = process.env;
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
async function measureSide(name: string, launch: SideLaunch | undefined): Promise<readonly Row[]> {
  if (launch === undefined) return [];
  print(`Measuring ${name}`);
  const { command, ...side } = launch;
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

/** The sides of one mode, and what they have measured. */
interface ModeSides {
  readonly name: string;
  readonly own: SideLaunch;
  readonly other: SideLaunch | undefined;
  readonly rounds: Round[];
}

/** Measures every side once. */
async function measureRound(upstreamSide: SideLaunch | undefined, allSides: readonly ModeSides[]): Promise<void> {
  const upstream = await measureSide("upstream's components", upstreamSide);
  const upstreamFailures = upstream.flatMap((row) => ('error' in row ? { ...row, id: `upstream ${row.id}` } : []));
  for (const { name, own, other, rounds } of allSides) {
    const ownRows = await measureSide(`this checkout: ${name}`, own);
    if (ownRows.length === 0) throw new Error('ONLY selects no row');
    const checkout = await measureSide(`${CHECKOUT}: ${name}`, other);
    const rows = [...upstreamFailures, ...ownRows];
    rounds.push({ rows, upstream, checkout });
    if (rows.some((row) => 'error' in row)) process.exitCode = 1;
  }
}

async function main(): Promise<void> {
  const selectedModes = wordsOf(MODES).map((name) => ({ name, mode: modeNamed(name) }));
  if (!(Number(SCALE) > 0)) throw new Error('SCALE must be a positive number');
  if (process.getuid?.() !== 0) throw new Error('this benchmark needs root, also to simulate an ordinary user');
  // The side gets the signal too, and deletes its clusters.
  process.on('SIGINT', () => interruption.abort(new Error('interrupted')));
  await buildLoadProgram();

  if (UPSTREAM !== '0') await fetchPrograms();
  const upstream = UPSTREAM === '0' ? undefined : await onUpstream();
  await using cleanups = new AsyncDisposableStack();
  const allSides: ModeSides[] = [];
  for (const { name, mode } of selectedModes) {
    const own = await mode(repository, cleanups);
    const other = CHECKOUT === undefined ? undefined : await mode(path.resolve(CHECKOUT), cleanups);
    allSides.push({ name, own, other, rounds: [] });
  }
  for (let round = 0; round < Number(BENCH_ROUNDS); round++) await measureRound(upstream, allSides);
  for (const { name, rounds } of allSides) print(['', `Mode: ${name}`, ...rankedTable(rounds)].join('\n'));
}

main().catch((err: unknown) => {
  process.stderr.write(`${errorMessage(err)}\n`);
  process.exitCode = 1;
});
