import { must } from '../../base/assert.ts';
import { isAtLeast, unrecordedVersion } from '../../base/kubernetes-version.ts';
import type { ClusterBackend, ClusterHost, StartedCluster } from '../backends/backend.ts';
import { announceRegistry } from '../images/announce-registry.ts';
import { withChanges, hasSetting } from '../settings/cluster-spec.ts';
import { hiddenHostNetworks } from '../settings/range-conflicts.ts';
import { writeRecord } from '../state/cluster-record.ts';
import { reportFullDisk } from '../state/disk-full.ts';
import { kubeconfigOf } from '../state/layout.ts';
import { checkStart } from './check-start.ts';
import { publishMappings, writePortMappings } from './host-ports.ts';
import type { ClusterRequest, ObservedState, Plan } from './plan.ts';

/** One run of a plan. */
export interface PlanRun {
  readonly stateDirectory: string;
  readonly plan: Plan;
  readonly request: ClusterRequest;
  readonly observed: ObservedState;
  readonly backend: ClusterBackend;
  readonly host: ClusterHost;
  /** What the back end reported, for the later steps. */
  started?: StartedCluster;
}

export const startedOf = ({ started }: PlanRun): StartedCluster => must(started, 'the cluster has started');

function warn(host: ClusterHost, warnings: readonly string[]): void {
  for (const warning of warnings) host.print(`Warning: ${warning}`);
}

async function checkSettings({ plan, request, observed, backend, host }: PlanRun): Promise<void> {
  warn(host, await checkStart(plan, request.changes, backend, observed.state !== 'none'));
  if (observed.state === 'none' && !plan.spec.offline && hasSetting(plan.spec, 'nodeNetwork'))
    warn(host, hiddenHostNetworks(plan.spec, observed.host.routes ?? []));
}

/** The record precedes the first node, so that `delete` finds whatever a killed command leaves. */
async function writeIncompleteRecord({ stateDirectory, plan }: PlanRun): Promise<void> {
  if (!plan.record.isComplete) await writeRecord(stateDirectory, plan.record);
}

/** The back end gets the plan's name, which says where the nodes' disks come from. */
async function startBackend(run: PlanRun): Promise<void> {
  const { stateDirectory, plan, request, backend } = run;
  await writePortMappings(stateDirectory, plan.spec.ports);
  const starting = backend.start({ ...request, plan: plan.name, recorded: plan.record.spec });
  // The disk is no longer full after the cleanup.
  run.started = await reportFullDisk(stateDirectory, starting);
}

async function publishPorts(run: PlanRun): Promise<void> {
  const { ports, registryPort } = run.plan.record.spec;
  if (ports !== undefined) warn(run.host, await publishMappings(run, ports));
  if (registryPort !== undefined) await announceRegistry(kubeconfigOf(run.stateDirectory), registryPort);
}

/** Records the settings and the version that the cluster really has, and says where they differ from the request. */
async function completeRecord(run: PlanRun): Promise<void> {
  const { stateDirectory, plan, request, host } = run;
  const { actual, versions } = startedOf(run);
  const { kubernetesVersion, upgradingTo } = versions;
  const { apiPort } = actual;
  if (apiPort !== undefined && apiPort !== (request.changes.apiPort ?? apiPort))
    host.print(`Keeping API server port ${apiPort}: it can change only while the cluster is stopped`);
  if (plan.version === undefined && upgradingTo !== undefined)
    host.print(`The change to Kubernetes ${upgradingTo} is unfinished. Run "coxswain upgrade" to resume it.`);
  const spec = withChanges(plan.record.spec, { ...actual, kubernetesVersion });
  await writeRecord(stateDirectory, { ...plan.record, spec, upgradingTo, isComplete: true });
}

async function changeVersion(run: PlanRun): Promise<void> {
  const { plan, request, backend } = run;
  const { kubernetesVersion = unrecordedVersion, upgradingTo } = startedOf(run).versions;
  if (plan.version === undefined) return;
  // A reset keeps the later version of a snapshot. The plan has not seen one that is in a container.
  if (request.changes.kubernetesVersion === undefined && isAtLeast(kubernetesVersion, plan.version)) return;
  if (plan.version !== kubernetesVersion || upgradingTo !== undefined) await backend.upgrade(plan.version);
}

/** The steps of every plan, in their order. */
export const steps = {
  checkSettings,
  writeIncompleteRecord,
  startBackend,
  publishPorts,
  completeRecord,
  changeVersion,
};
