import { isDeepStrictEqual } from 'node:util';
import { advice, type Advice, coxswain, setting } from '../base/advice.ts';
import { errorMessage } from '../base/errors.ts';
import { isAtLeast } from '../base/kubernetes-version.ts';
import { configMaps } from '../client/resources.ts';
import type { ClusterBackend, ClusterHost, StartedCluster, StartRequest } from './drivers/backend.ts';
import { connectAdmin } from './readiness/admin-client.ts';
import { ClusterError, isNodeFailure } from './model/contracts/cluster-error.ts';
import { requireFeature } from './model/contracts/driver-features.ts';
import { ignoreStateInGit } from './host/git-ignore.ts';
import { checkFlagFiles, checkMountPoints } from './host/host-paths.ts';
import { stepRunner } from './host/step-runner.ts';
import { hasSetting, withChanges } from './model/settings/cluster-spec.ts';
import { hiddenHostNetworks } from './model/settings/range-conflicts.ts';
import { withoutResumeHint } from './modes/kubeadm/run-kubeadm.ts';
import { checkConflicts } from './model/settings/setting-conflicts.ts';
import { hasRecord, writeRecord } from './model/state/cluster-record.ts';
import { reportFullDisk } from './model/state/disk-full.ts';
import {
  checkPortMappings,
  privilegedPortsFix,
  publishMappings,
  requireFreePorts,
  writePortMappings,
} from './host-ports.ts';
import type { ClusterRequest, ObservedState, Plan } from './plan.ts';

/** What a run of a plan needs. */
interface PlanRun {
  readonly stateDirectory: string;
  readonly plan: Plan;
  readonly request: ClusterRequest;
  readonly observed: ObservedState;
  readonly backend: ClusterBackend;
  readonly host: ClusterHost;
}

function warn(host: ClusterHost, warnings: readonly Advice[]): void {
  for (const warning of warnings) host.print(advice`Warning: ${warning}`);
}

/** Throws if a cluster cannot start with its settings, before anything is created or stopped. */
async function checkSettings(run: PlanRun): Promise<void> {
  const { plan, observed, backend, host } = run;
  const { name, spec, before, existing, version } = plan;
  if (name === 'restore') requireFeature(spec, '--from');
  const hasOtherVersion = version !== undefined && version !== before?.kubernetesVersion;
  if (existing !== undefined && observed.state !== 'none' && name !== 'reset' && hasOtherVersion)
    requireFeature(spec, 'upgrade --kubernetes-version');
  checkConflicts(spec, before);
  if (before === undefined) checkFlagFiles(spec);
  if (!isDeepStrictEqual(spec.mounts, before?.mounts)) checkMountPoints(spec.mounts);
  const warnings = await backend.check(startRequest(run));
  // A cluster whose creation is resumed may hold these two itself.
  if (existing !== undefined) await requireFreePorts(spec, [existing.spec.apiPort, existing.spec.registryPort]);
  const isActive = observed.state === 'running' || observed.holdsApiPort === true;
  await checkPortMappings(spec, isActive ? (existing?.spec.ports ?? []) : [], backend.publishedPorts(), host.env);
  warn(host, warnings);
  if (observed.state === 'none' && !spec.offline && hasSetting(spec, 'nodeNetwork'))
    warn(host, hiddenHostNetworks(spec, observed.host.routes ?? []));
}

/**
 * The record of a new cluster precedes its first node, so that `delete` finds whatever a killed command leaves. That of
 * an existing cluster is written here only if it was lost.
 */
async function recordSettings({ stateDirectory, plan }: PlanRun): Promise<void> {
  await writeRecord(stateDirectory, plan.existing ?? plan.record);
  await writePortMappings(stateDirectory, plan.spec.ports);
}

/** Writes the ConfigMap in which Tilt, Skaffold and ko look for a cluster's local registry (KEP-1755). */
async function announceRegistry(stateDirectory: string, port: number): Promise<void> {
  using client = connectAdmin(stateDirectory);
  const metadata = { namespace: 'kube-public', name: 'local-registry-hosting' };
  const data = { 'localRegistryHosting.v1': `host: "localhost:${port}"\n` };
  const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data };
  const patch = { type: 'apply', body, fieldManager: 'coxswain', force: true } as const;
  await client.patch(configMaps, metadata, patch);
}

async function publishPorts(run: PlanRun): Promise<void> {
  const { ports, registryPort } = run.plan.record.spec;
  const hadPorts = (run.plan.before?.ports.length ?? 0) > 0;
  const problems = ports.length > 0 || hadPorts ? await publishMappings(run, ports) : [];
  if (problems.length > 0 && run.request.changes.ports !== undefined) {
    const fix = (await privilegedPortsFix(run.backend)) ?? advice`choose other host ports with ${setting('port')}`;
    throw new ClusterError('port-taken', problems.map(({ problem }) => problem).join('; '), fix);
  }
  warn(
    run.host,
    problems.map(({ problem, fix }) => (fix === undefined ? problem : advice`${problem}; ${fix}`)),
  );
  if (registryPort !== undefined) await announceRegistry(run.stateDirectory, registryPort);
}

async function provideIngressCa({ stateDirectory, plan, host }: PlanRun): Promise<void> {
  if (plan.spec.disable.includes('ingress')) return;
  await host.installIngressCa?.(stateDirectory, host.env, host.signal);
}

/** Records the settings and the version that the cluster really has. */
async function completeRecord(run: PlanRun, { actual, versions }: StartedCluster): Promise<void> {
  const { stateDirectory, plan, host } = run;
  const { kubernetesVersion, upgradingTo } = versions;
  const spec = withChanges(plan.record.spec, { ...actual, kubernetesVersion });
  if (plan.version === undefined && upgradingTo !== undefined)
    host.print(advice`The change to Kubernetes ${upgradingTo} is unfinished. Run ${coxswain('upgrade')} to resume it.`);
  await writeRecord(stateDirectory, { ...plan.record, spec, upgradingTo, needsUpgrade: undefined, isComplete: true });
}

async function changeVersion(run: PlanRun, { versions }: StartedCluster): Promise<void> {
  const { plan, request, backend } = run;
  const { kubernetesVersion = plan.spec.kubernetesVersion, upgradingTo } = versions;
  if (request.action === 'upgrade') {
    const hasUpgraded = plan.version === undefined && startRequest(run).needsUpgrade === true;
    if (!hasUpgraded) await backend.upgrade(plan.version);
    return;
  }
  if (plan.version === undefined) return;
  // A reset keeps the later version of a saved cluster. The plan has not seen one that is in a container.
  if (request.changes.kubernetesVersion === undefined && isAtLeast(kubernetesVersion, plan.version)) return;
  if (plan.version !== kubernetesVersion || upgradingTo !== undefined) await backend.upgrade(plan.version);
}

function startRequest({ plan, request }: PlanRun): StartRequest {
  const { spec: recorded, upgradingTo } = plan.record;
  // The rest of an unfinished change of the version upgrades all components.
  const needsUpgrade = upgradingTo === undefined ? plan.record.needsUpgrade : undefined;
  return { ...request, plan: plan.name, recorded, needsUpgrade };
}

/** The steps of every plan. Each is idempotent, so a second run completes whatever is missing. */
async function runSteps(run: PlanRun): Promise<StartedCluster> {
  const { stateDirectory, backend, host } = run;
  const step = stepRunner(stateDirectory, host.signal);
  await step(() => checkSettings(run));
  ignoreStateInGit(stateDirectory);
  await step(() => recordSettings(run));
  const started = await step(() => backend.start(startRequest(run)));
  await step(() => publishPorts(run));
  await step(() => provideIngressCa(run));
  await step(() => completeRecord(run, started));
  await step(() => changeVersion(run, started));
  return started;
}

/**
 * Runs the steps in order. A step that can take long watches the signal too, and has ended before the cleanup begins.
 * There is one cleanup rule: after a failure or an interruption, `remove` deletes the cluster if the plan says so.
 */
export async function runPlan(run: PlanRun, remove: () => Promise<void>): Promise<StartedCluster> {
  const { stateDirectory, plan } = run;
  const { signal, print } = run.host;
  try {
    // The disk is no longer full after the cleanup.
    return await reportFullDisk(stateDirectory, runSteps(run));
  } catch (err) {
    // Ctrl+C also reaches child processes, whose failure is then not the cause.
    const cause: unknown = signal?.aborted === true ? signal.reason : err;
    if (plan.onFailure === 'keep') throw cause;
    const hadNodes = hasRecord(stateDirectory);
    await remove().catch((failure: unknown) => print(`Cannot remove the incomplete cluster: ${errorMessage(failure)}`));
    if (!isNodeFailure(cause) || !hadNodes) throw cause;
    const fix = advice`${withoutResumeHint(cause.advice)}\n        The incomplete cluster was deleted. To inspect it, create it again with ${setting('retain')}.`;
    throw new ClusterError(cause.code, cause.message, fix, { cause });
  }
}
