/** The commands that tell a program about a running cluster. */
import { gitVersionOf } from '../../pkg/base/kubernetes-version.ts';
import { hostnameOfNode } from '../../pkg/cluster/model/contracts/topology.ts';
import type { LocalCluster } from '../../pkg/cluster/cluster.ts';
import { statusText } from '../../pkg/cluster/operations/print-status.ts';
import { publishedPorts, publishedUrl } from '../../pkg/cluster/operations/published-ports.ts';
import { powerState, readStatus, type StatusReport } from '../../pkg/cluster/operations/read-status.ts';
import type { CommandLine } from './command-line.ts';
import { selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';

/** It omits the dashboard's URL, whose token must stay out of logs. */
function statusJson({ spec, kubeconfigFile }: LocalCluster, report: StatusReport, session: Session): object {
  return {
    status: report.state,
    isApiAvailable: report.tables !== undefined,
    kubeconfig: kubeconfigFile,
    kubernetesVersion: gitVersionOf(spec.kubernetesVersion),
    fastTimers: spec.fastTimers,
    nodes: report.nodes.map((node) => ({ name: hostnameOfNode(node), ip: node.ip, power: powerState(node) })),
    ports: publishedPorts(report.ports),
    routes: report.routes,
    warnings: report.warnings.map((warning) => session.format(warning)),
  };
}

export async function status(line: CommandLine, session: Session): Promise<void> {
  const format = line.choice('output', ['json']);
  const { cluster } = selectCluster(line, session, line.args[0]);
  const report = await readStatus(cluster);
  if (format === 'json') session.write(`${JSON.stringify(statusJson(cluster, report, session), undefined, 2)}\n`);
  else session.write(statusText(cluster.spec, report, session.isPrivate));
  if (report.tables === undefined) process.exitCode = 1;
}

export async function url(line: CommandLine, session: Session): Promise<void> {
  const { cluster } = selectCluster(line, session);
  session.write(`${await publishedUrl(cluster, line.args[0] ?? '', session.warn)}\n`);
}
