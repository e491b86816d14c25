import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { CheckError, type CheckOptions } from './check-options.ts';
import { FaultCheck } from './fault-check.ts';
import type { Report } from './report/finding.ts';
import { type Reporter, Results } from './report/results.ts';
import { Runner } from './run/runner.ts';
import { install } from './setup/install.ts';
import { readExecRules } from './setup/manifests.ts';
import { readSteps } from './setup/steps.ts';
import { parseIgnoreRules } from './state/fields.ts';
import { checkUpgrade } from './upgrade/upgrade-check.ts';

export interface CheckEnvironment extends Reporter {
  readonly signal: AbortSignal;
}

/** Checks an operator. Rejects with CheckError if the check cannot run and has found nothing so far. */
export async function checkOperator(options: CheckOptions, environment: CheckEnvironment): Promise<Report> {
  const startMs = performance.now();
  const steps = readSteps(options.steps, options.waitFor);
  const ignored = parseIgnoreRules(options.ignore);
  const execRules = options.execRules === undefined ? [] : readExecRules(options.execRules);
  environment.progress('installing');
  const installation = await install(options);
  const directory = mkdtempSync(path.join(tmpdir(), 'check-operator-'));
  const stopping = new AbortController();
  const signal = AbortSignal.any([environment.signal, stopping.signal]);
  const scenario = { options, installation, steps, ignored, execRules, directory, signal };
  const results = new Results(scenario, environment);
  const runner = new Runner(options.jobs, results);
  try {
    if (options.upgradeFrom === undefined) await new FaultCheck(scenario, results, runner).execute();
    else await checkUpgrade(scenario, options.upgradeFrom, results, runner);
  } catch (err) {
    if (!(err instanceof CheckError)) throw err;
    if (!results.hasFindings)
      throw new CheckError([err.message, ...installation.notes.map((note) => `Note: ${note}`)].join('\n'));
    results.notes.add(`the check stopped early: ${err.message}`);
  } finally {
    stopping.abort();
    await runner.queue.drain();
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
  return results.report(Math.round((performance.now() - startMs) / 1000));
}
