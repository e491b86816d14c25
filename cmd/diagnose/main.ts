import { SystemClock } from '../../pkg/base/clock.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import { ProgressLine } from '../../pkg/base/progress-line.ts';
import { diagnoseCluster } from '../../pkg/tools/diagnosis/client/diagnose-cluster.ts';
import { diagnosisJson, escapeControls, formatDiagnosis } from '../../pkg/tools/diagnosis/client/findings.ts';
import { reachesSeverity, type Severity } from '../../pkg/tools/diagnosis/model/severity.ts';
import type { Flags } from '../../pkg/kubectl/flags/flags.ts';
import { chooseContext, LazyTransport } from '../../pkg/kubectl/host/connection.ts';
import { KubeconfigFiles } from '../../pkg/kubectl/host/kubeconfig-files.ts';
import { withServerAddress } from '../what-if/connection-error.ts';
import { failingSeverity, parseArguments } from './flags.ts';
import { help } from './help.ts';
import { withSelectedKubeconfig } from '../kubectl/selected-cluster.ts';

const findingsCode = 1;
const failureCode = 2;

/** These flags are repeated in the suggested commands. Credentials are not. */
const clusterFlags = ['kubeconfig', 'context', 'cluster', 'user', 'server'];

async function run(flags: Flags, threshold: Severity): Promise<number> {
  const clock = new SystemClock();
  const context = chooseContext(new KubeconfigFiles(flags.text('kubeconfig')), flags);
  const transport = new LazyTransport(() => context, clock);
  const progress = new ProgressLine(process.stderr, clock);
  try {
    progress.show('Reading the cluster');
    const diagnosis = await diagnoseCluster(transport, {
      namespace: flags.has('namespace') ? flags.text('namespace') : undefined,
      fallbackNamespace: flags.on('all-namespaces') ? undefined : context.namespace,
      graceMs: flags.has('grace') ? flags.ms('grace', 0) : undefined,
      kubectlFlags: Object.fromEntries(
        clusterFlags.filter((name) => flags.isSet(name)).map((name) => [name, flags.text(name, '')]),
      ),
    });
    progress.end();
    process.stdout.write(flags.text('output') === 'json' ? diagnosisJson(diagnosis) : formatDiagnosis(diagnosis));
    return diagnosis.findings.some(({ severity }) => reachesSeverity(severity, threshold)) ? findingsCode : 0;
  } catch (err) {
    throw withServerAddress(err, context.server, flags.has('server'));
  } finally {
    progress.end();
    transport.close();
  }
}

export async function main(argv: readonly string[]): Promise<void> {
  if (argv.some((word) => word === '--help' || word === '-h')) {
    process.stdout.write(help);
    return;
  }
  const flags = parseArguments(withSelectedKubeconfig(argv));
  process.exitCode = await run(flags, failingSeverity(flags)).catch((err: unknown) => {
    process.stderr.write(`${escapeControls(`diagnose: ${errorMessage(err).replace(/^error: /, '')}`)}\n`);
    return failureCode;
  });
}
