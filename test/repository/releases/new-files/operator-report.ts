import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import path from 'node:path';
import { runCommand } from '../../../../pkg/host/run-command.ts';
import { commandScript, repository, type Outcome } from './checkouts.ts';
import { openRecording } from './recording.ts';

interface Finding {
  readonly plan: string;
  readonly summary: string;
  readonly replay: string;
  readonly recording: string;
}

/** Runs a command line of check-operator, which must have exactly one finding. */
async function runCheck(checkout: string, directory: string, commandLine: string): Promise<Finding> {
  const withJson = commandLine.replace('check-operator', 'check-operator --output=json');
  const script = `cd "$1"; PATH=$2:$PATH; coxswain() { node "$0" "$@"; }; ${withJson}`;
  const args = ['-c', script, commandScript(checkout), directory, path.join(repository, '.cache/clients')];
  const { code, stdout, stderr } = await runCommand('bash', args);
  assert.equal(code, 1, stderr);
  const [finding, ...others] = (JSON.parse(stdout) as { readonly findings: readonly Finding[] }).findings;
  assert.ok(finding, stdout);
  assert.deepEqual(others, []);
  return finding;
}

/** No command reads a report, but a finding has a recording, and a command line that repeats it. */
export async function checkOperatorReport(release: string, directory: string): Promise<Outcome> {
  await cp(path.join(repository, 'test/repository/releases/stores/b1412221/check-operator'), directory, {
    recursive: true,
  });
  const commandLine = 'coxswain check-operator --steps steps --faults crash --confirm-time 8s -- sh operator.sh';
  const finding = await runCheck(repository, directory, commandLine);
  const outcome = await openRecording(release, path.join(directory, finding.recording));

  const replayed = await runCheck(release, directory, finding.replay);
  assert.equal(replayed.plan, finding.plan);
  assert.equal(replayed.summary, finding.summary);
  return outcome;
}
