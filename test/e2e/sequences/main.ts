/** Runs a range of seeds. README.md describes the flags. */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline/promises';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { inParallel } from '../../../pkg/cluster/host/in-parallel.ts';
import { repository } from '../../support/checkout.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { CommandDriver } from './cluster/command-driver.ts';
import type { Driver } from './cluster/driver.ts';
import { describeFailure, shortestFailure } from './failures.ts';
import { drawSequence } from './model/draw-sequence.ts';
import { type FormerRelease, formerReleases } from './model/places.ts';
import type { Sequence } from './model/sequence.ts';
import { type Failure, runSequence } from './run-sequence.ts';

const { values: flags } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '1' },
    steps: { type: 'string', default: '15' },
    'quick-percent': { type: 'string', default: '60' },
    jobs: { type: 'string', default: '2' },
    'shrink-minutes': { type: 'string', default: '10' },
    release: { type: 'string', multiple: true, default: [] },
    driver: { type: 'string', default: 'namespaces' },
    'ordinary-user': { type: 'boolean', default: false },
    replay: { type: 'string', multiple: true, default: [] },
    pause: { type: 'boolean', default: false },
    output: { type: 'string', default: path.join(repository, '.cache/sequences') },
  },
});

const isContainer = flags.driver === 'testcontainers';

function wholeNumber(
  name: 'seed' | 'seeds' | 'steps' | 'jobs' | 'quick-percent' | 'shrink-minutes',
  min: number,
): number {
  const value = Number(flags[name]);
  if (!Number.isSafeInteger(value) || value < min) throw new OptionError(`--${name} must be an integer from ${min} on`);
  return value;
}

function releaseAndPath(checkout: string): readonly [FormerRelease, string] {
  const { version } = JSON.parse(readFileSync(path.join(checkout, 'package.json'), 'utf8')) as { version: string };
  const release = formerReleases.find((each) => each === version);
  if (release === undefined) throw new OptionError(`--release must be a checkout of ${formerReleases.join(' or ')}`);
  return [release, path.resolve(checkout)];
}

function report(text: string): void {
  process.stdout.write(`${text}\n`);
  appendFileSync(path.join(flags.output, 'results.log'), `${text}\n`);
}

async function pause(failure: Failure): Promise<void> {
  using terminal = createInterface({ input: process.stdin, output: process.stdout });
  await terminal.question(`${describeFailure(failure)}\nPress Enter to delete the cluster. `);
}

/** Resolves with true if the sequence has passed. */
async function runAndReport(driver: Driver, name: string, sequence: Sequence, shrinkMs: number): Promise<boolean> {
  const file = path.join(flags.output, name);
  const log = (line: string): void => appendFileSync(`${file}.log`, `${line}\n`);
  writeFileSync(`${file}.log`, '');
  const startMs = performance.now();
  const failure = await runSequence(driver, sequence, { log, ...(flags.pause && { onFailure: pause }) });
  const seconds = Math.round((performance.now() - startMs) / 1000);
  report(`${failure === undefined ? 'ok' : 'FAILED'} ${name} (${seconds} s)`);
  if (failure === undefined) return true;
  log(describeFailure(failure));
  const shortest = await shortestFailure(driver, failure, shrinkMs);
  writeFileSync(`${file}.json`, JSON.stringify(shortest.sequence, undefined, 2));
  report(`The shortest failing sequence of ${name} is in ${file}.json:\n${describeFailure(shortest)}`);
  return false;
}

function selectedSequences(releases: readonly FormerRelease[]): readonly (readonly [string, Sequence])[] {
  if (flags.replay.length > 0) {
    return flags.replay.map((file) => [
      `replay-${path.parse(file).name}`,
      JSON.parse(readFileSync(file, 'utf8')) as Sequence,
    ]);
  }
  const seeds = Array.from({ length: wholeNumber('seeds', 1) }, (_, index) => wholeNumber('seed', 0) + index);
  const quickShare = wholeNumber('quick-percent', 0) / 100;
  const options = { length: wholeNumber('steps', 1), releases, quickShare, isContainer };
  return seeds.map((seed) => [`seed-${seed}`, drawSequence(seed, options)]);
}

async function main(): Promise<number> {
  const checkouts = new Map(flags.release.map(releaseAndPath));
  const sequences = selectedSequences([...checkouts.keys()].sort());
  const jobs = wholeNumber('jobs', 1);
  const shrinkMs = wholeNumber('shrink-minutes', 0) * 60_000;
  mkdirSync(flags.output, { recursive: true });
  const user = flags['ordinary-user'] ? new OrdinaryUser() : undefined;
  await using commands = isContainer
    ? undefined
    : await CommandDriver.start({ user, checkouts, nodeDriver: flags.driver });
  const driver = commands ?? (await import('./cluster/container-driver.ts')).containerDriver;
  let passed = 0;
  await inParallel(sequences, jobs, async ([name, sequence]) => {
    if (await runAndReport(driver, name, sequence, shrinkMs)) passed++;
  });
  report(`${passed} of ${sequences.length} sequences have passed.`);
  return passed === sequences.length ? 0 : 1;
}

main().then(
  (code) => process.exit(code),
  (err: unknown) => {
    process.stderr.write(`error: ${errorMessage(err)}\n`);
    process.exit(2);
  },
);
