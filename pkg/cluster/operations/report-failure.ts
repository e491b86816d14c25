/** What a test's fixture needs after a failure, before the next rollback destroys the evidence. */
import { mkdir, mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { errorCode, errorMessage } from '../../base/errors.ts';
import { everything, ignoreInGit } from '../../base/files/git-ignore.ts';
import { shellArgument } from '../../base/shell/quote.ts';
import { formatDiagnosis, type Diagnosis } from '../../tools/diagnosis/client/findings.ts';
import { redactDiagnosis } from '../../tools/diagnosis/client/redact-diagnosis.ts';
import type { SecretValues } from '../../tools/history/secret-values.ts';
import { builtInCommand } from '../host/built-in-kubectl.ts';
import { provideConnectionFile, readConnection } from '../host/connection.ts';
import { runCommand } from '../host/run-command.ts';
import { fileNameOfTest, recordCluster } from '../../tools/recording/record-on-failure.ts';
import type { LocalCluster } from '../cluster.ts';
import { exportLogs, type LogSources } from './export-logs.ts';
import { logSources } from './log-sources.ts';

const reportsDirectory = 'coxswain-reports';

/** It replaces no report, because tests in other files and processes can have the same name. */
async function createReportDirectory(testName: string): Promise<string> {
  await mkdir(reportsDirectory, { recursive: true });
  ignoreInGit(reportsDirectory, [everything]);
  for (let index = 0; ; index++) {
    const directory = path.resolve(reportsDirectory, fileNameOfTest(testName, index));
    try {
      await mkdir(directory, { mode: 0o700 });
      return directory;
    } catch (err) {
      if (errorCode(err) !== 'EEXIST') throw err;
    }
  }
}

/** The flag also goes into the suggested commands, which would otherwise act on the reader's own cluster. */
async function diagnose(
  { stateDirectory }: LocalCluster,
  bundle: string,
  secrets: Promise<SecretValues | undefined>,
): Promise<string> {
  const flags = ['--grace=0s', '--output=json', `--kubeconfig=${provideConnectionFile(stateDirectory)}`];
  const [program, ...args] = builtInCommand(bundle, ['diagnose', ...flags]);
  const { stdout, stderr } = await runCommand(program, args);
  if (stdout === '') return stderr.trimEnd();
  const diagnosis = JSON.parse(stdout) as Diagnosis;
  const values = await secrets;
  return formatDiagnosis(values === undefined ? diagnosis : redactDiagnosis(diagnosis, values)).trimEnd();
}

async function saveLogs(sources: LogSources, reportDirectory: string): Promise<string> {
  // CI jobs publish their reports, so logs that could not be redacted go elsewhere.
  const directory =
    sources.secrets === undefined ? await mkdtemp(path.join(tmpdir(), 'coxswain-logs-')) : reportDirectory;
  const problems = await exportLogs(sources, directory);
  return [...problems.map((problem) => `Warning: ${problem}`), `The logs are in ${directory}`].join('\n');
}

async function saveRecording({ stateDirectory }: LocalCluster, title: string, directory: string): Promise<string> {
  const file = path.join(directory, 'recording.json.gz');
  await recordCluster({ kubeconfig: readConnection(stateDirectory) }, file, { title });
  return `To replay the test, run: coxswain dashboard ${shellArgument(file)}`;
}

/** Saves the logs and a recording, and returns the diagnosis. The cluster may be broken, so it collects what it can. */
export async function reportFailure(cluster: LocalCluster, bundle: string, testName: string): Promise<string> {
  const directory = createReportDirectory(testName);
  const sources = cluster.status().then(({ nodes }) => logSources(cluster.stateDirectory, nodes, bundle));
  const secrets = sources.then(
    (resolved) => resolved.secrets,
    () => undefined,
  );
  const warning = (action: string) => (err: unknown) => `Warning: cannot ${action}: ${errorMessage(err)}`;
  const parts = await Promise.all([
    diagnose(cluster, bundle, secrets).catch(warning('diagnose the cluster')),
    directory.then(async (target) => saveLogs(await sources, target)).catch(warning('save the logs')),
    directory.then((target) => saveRecording(cluster, testName, target)).catch(warning('save a recording')),
  ]);
  return [`The cluster after the failure of ${testName}:`, ...parts].join('\n');
}
