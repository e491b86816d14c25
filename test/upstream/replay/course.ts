import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { normalizeOutput } from './command-output.ts';
import { Kubectl, ofVersion } from './kubectl.ts';
import { Placeholders } from './placeholders.ts';
import type { ByVersion, Output, Verdict } from './recording.ts';
import { scenarioResult, stepResult, type ScenarioResult } from './results.ts';
import { outputDifferences, type KubectlTarget } from './transcript.ts';

/** One file of the course. */
export interface Manifest {
  readonly name: string;
  readonly folder: string;
}

export function manifestsIn(folder: string): readonly Manifest[] {
  return readdirSync(folder)
    .filter((name) => /\.ya?ml$/.test(name))
    .sort()
    .map((name) => ({ name, folder }));
}

/** Applies a manifest in the namespace "default", as the course does, twice and once as a dry run, and removes it. */
export async function verdictOn({ name, folder }: Manifest, target: KubectlTarget): Promise<Verdict> {
  const directory = mkdtempSync(path.join(target.workDir, 'course-'));
  const kubectl = new Kubectl(
    target.program,
    { directory: folder, kubeconfig: target.kubeconfig, cacheDirectory: path.join(directory, 'cache') },
    target.clock,
  );
  const file = path.join(folder, name);
  const options = {
    placeholders: new Placeholders(readFileSync(file, 'utf8'), new Map()),
    generated: [],
    places: new Map([[file, name]]),
  };
  const run = async (...args: readonly string[]): Promise<Output> => {
    const { code, stdout, stderr } = await kubectl.run(args);
    return { code, stdout: normalizeOutput(stdout, options), stderr: normalizeOutput(stderr, options) };
  };
  const dryRun = await run('apply', '--dry-run=server', '-f', name);
  const apply = await run('apply', '-f', name);
  const again = await run('apply', '-f', name);
  if (apply.stdout === '') return { dryRun, apply, again };
  const names = await run('get', '-f', name, '-o', 'name', '--ignore-not-found');
  await run('delete', '-f', name, '--ignore-not-found', '--wait=true', '--timeout=20s', '--grace-period=1');
  return { dryRun, apply, again, names };
}

export function compareVerdict(
  name: string,
  recorded: ByVersion<Verdict> | undefined,
  got: Verdict,
  version: string,
): ScenarioResult {
  const expected = ofVersion(recorded, version) ?? {};
  const steps = (['dryRun', 'apply', 'again', 'names'] as const)
    .filter((step) => expected[step] !== undefined || got[step] !== undefined)
    .map((step) => stepResult(step, name, outputDifferences(expected[step], got[step])));
  return scenarioResult({ name, area: 'course' }, steps);
}
