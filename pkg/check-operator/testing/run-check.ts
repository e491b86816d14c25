import { execFile } from 'node:child_process';
import path from 'node:path';
import { bundledBinary } from '../../base/testing/bundled-binary.ts';
import type { Report } from '../report/finding.ts';

export interface CheckResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

const here = (name: string): string => path.join(__dirname, name);

/** Checks the widget operator with short waits. `operatorArgs` start with the name of a planted bug, or 'none'. */
export function runCheck(
  cwd: string,
  flags: readonly string[],
  ...operatorArgs: readonly string[]
): Promise<CheckResult> {
  const args = [
    ...[bundledBinary('coxswain'), 'check-operator', '--install', here('install'), '--steps', here('steps')],
    ...['--service-account=system/manager', '--patience=500ms', '--confirm-patience=2s', ...flags],
    ...['--', process.execPath, here('widget-operator.mjs'), ...operatorArgs],
  ];
  return new Promise((resolve) => {
    execFile(process.execPath, args, { cwd }, (error, stdout, stderr) =>
      resolve({ exitCode: Number(error?.code ?? 0), stdout, stderr }),
    );
  });
}

/** Returns the JSON report. Throws unless the exit code agrees with it. */
export async function reportOf(
  cwd: string,
  flags: readonly string[],
  ...operatorArgs: readonly string[]
): Promise<Report> {
  const { exitCode, stdout, stderr } = await runCheck(cwd, ['--output=json', ...flags], ...operatorArgs);
  const report = exitCode === 2 ? undefined : (JSON.parse(stdout) as Report);
  if (report === undefined || exitCode !== Math.min(report.findings.length, 1))
    throw new Error(`exit code ${exitCode}: ${stderr}`);
  return report;
}
