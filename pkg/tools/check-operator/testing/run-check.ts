import { execFile } from 'node:child_process';
import path from 'node:path';
import { bundledBinary } from '../../../base/testing/bundled-binary.ts';
import { shellQuote } from '../../../base/shell/quote.ts';
import type { Report } from '../report/finding.ts';

export interface CheckResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

const here = (name: string): string => path.join(import.meta.dirname, name);

function run(cwd: string, flags: readonly string[]): Promise<CheckResult> {
  const args = [
    ...[bundledBinary('coxswain'), 'check-operator', '--steps', here('steps')],
    ...['--service-account=system/manager', '--settle-time=500ms', '--confirm-time=2s', ...flags],
  ];
  return new Promise((resolve) => {
    execFile(process.execPath, args, { cwd }, (error, stdout, stderr) =>
      resolve({ exitCode: Number(error?.code ?? 0), stdout, stderr }),
    );
  });
}

/** Returns the JSON report. Throws unless the exit code agrees with it. */
function parseReport({ exitCode, stdout, stderr }: CheckResult): Report {
  const report = exitCode === 2 ? undefined : (JSON.parse(stdout) as Report);
  if (report === undefined || exitCode !== Math.min(report.findings.length, 1))
    throw new Error(`exit code ${exitCode}: ${stderr}`);
  return report;
}

/** Checks the widget operator with short waits. `operatorArgs` start with the name of a planted bug, or 'none'. */
export function runCheck(
  cwd: string,
  flags: readonly string[],
  ...operatorArgs: readonly string[]
): Promise<CheckResult> {
  const command = [process.execPath, here('widget-operator.mjs'), ...operatorArgs];
  return run(cwd, ['--install', here('install'), ...flags, '--', ...command]);
}

export async function reportOf(
  cwd: string,
  flags: readonly string[],
  ...operatorArgs: readonly string[]
): Promise<Report> {
  return parseReport(await runCheck(cwd, ['--output=json', ...flags], ...operatorArgs));
}

export const databaseInstall = { crd: here('install/crd.yaml'), rbac: here('database-rbac.yaml') };

/** Checks the upgrade of the database operator to a release with a planted change. */
export async function upgradeReportOf(
  cwd: string,
  change: string,
  flags: readonly string[] = [],
  install: readonly string[] = Object.values(databaseInstall),
): Promise<Report> {
  const command = [process.execPath, here('database-operator.mjs')];
  const result = await run(cwd, [
    ...['--output=json', '--upgrade-from', [...command, 'none'].map(shellQuote).join(' ')],
    ...Object.values(databaseInstall).flatMap((file) => ['--install-old', file]),
    ...install.flatMap((file) => ['--install', file]),
    ...[...flags, '--', ...command, change],
  ]);
  return parseReport(result);
}
