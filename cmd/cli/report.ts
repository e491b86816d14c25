/** `coxswain report`, which a test's fixture runs after a failure. */
import { advice, coxswain } from '../../pkg/base/advice.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { setVariable } from '../../pkg/base/shell/set-variable.ts';
import { isKeepEnvironment } from '../../pkg/cluster/model/config/cluster-settings.ts';
import { notRunningError } from '../../pkg/cluster/model/contracts/cluster-error.ts';
import { reportFailure } from '../../pkg/cluster/operations/report-failure.ts';
import { keepCluster } from '../../pkg/cluster/temporary/keep-cluster.ts';
import type { CommandLine } from './command-line.ts';
import { selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';

export async function report(line: CommandLine, session: Session): Promise<void> {
  const [testName] = line.args;
  if (testName === undefined) throw new OptionError('specify the name of the test that has failed');
  const { cluster, host } = selectCluster(line, session);
  if (cluster.creation === 'none') throw notRunningError();
  // The fixture reads the standard output.
  session.printsToStandardError = true;

  // This comes first, because a test runner that has a timeout may not wait for the rest.
  const isKept = isKeepEnvironment(host.env);
  if (isKept) await keepCluster(cluster);
  session.print(await reportFailure(cluster, host.bundle, testName));
  if (!isKept) {
    session.print('To keep the cluster of a failed test, set COXSWAIN_KEEP=1.');
    return;
  }
  session.print(`The cluster is kept. To reach it, run: ${setVariable('KUBECONFIG', cluster.kubeconfigFile)}`);
  session.print(advice`To delete it, run ${coxswain('delete')}.`);
  session.write('kept\n');
}
