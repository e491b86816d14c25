import { must } from '../../base/assert.ts';
import { errorMessage } from '../../base/errors.ts';
import { isAtLeast, unrecordedVersion } from '../../base/kubernetes-version.ts';
import { ClusterError, isNodeFailure } from '../contracts/cluster-error.ts';
import { announceRegistry } from '../images/announce-registry.ts';
import { withChanges, hasSetting } from '../settings/cluster-spec.ts';
import { hiddenHostNetworks } from '../settings/range-conflicts.ts';
import { publishMappings, writePortMappings } from './host-ports.ts';
import type { ClusterRequest, ObservedState, Plan } from './plan.ts';
import type { PlanExecutor } from './run-plan.ts';
import type { ClusterHost, ClusterBackend, StartedCluster } from '../backends/backend.ts';
import { hasRecord, writeRecord } from '../state/cluster-record.ts';
import { checkStart } from './check-start.ts';
import { reportFullDisk } from '../state/disk-full.ts';
import { kubeconfigOf } from '../state/layout.ts';

export interface StepInputs {
  readonly stateDirectory: string;
  readonly plan: Plan;
  readonly request: ClusterRequest;
  readonly observed: ObservedState;
  readonly backend: ClusterBackend;
  readonly host: ClusterHost;
  /** Removes the nodes and the cluster's files. */
  readonly remove: () => Promise<void>;
}

/** The steps of a plan, and what they pass to each other. */
export class ClusterSteps implements PlanExecutor {
  readonly steps: PlanExecutor['steps'] = {
    'check settings': () => this.#checkSettings(),
    'write record': () => this.#writeIncompleteRecord(),
    'start cluster': () => this.#startCluster(),
    'publish ports': () => this.#publishPorts(),
    'complete record': () => this.#completeRecord(),
    'change version': () => this.#changeVersion(),
  };
  readonly #inputs: StepInputs;
  #started: StartedCluster | undefined;

  constructor(inputs: StepInputs) {
    this.#inputs = inputs;
  }

  get started(): StartedCluster {
    return must(this.#started, 'the cluster has started');
  }

  async deleteCluster(cause: unknown): Promise<unknown> {
    const { stateDirectory, remove, host } = this.#inputs;
    const hadNodes = hasRecord(stateDirectory);
    await remove().catch((err: unknown) => host.print(`Cannot remove the incomplete cluster: ${errorMessage(err)}`));
    if (!isNodeFailure(cause) || !hadNodes) return cause;
    const fix = `${cause.fix}\n        The incomplete cluster was deleted. To inspect it, create it again with --retain.`;
    return new ClusterError(cause.code, cause.message, fix, { cause });
  }

  #warn(warnings: readonly string[]): void {
    for (const warning of warnings) this.#inputs.host.print(`Warning: ${warning}`);
  }

  async #checkSettings(): Promise<void> {
    const { plan, request, observed, backend } = this.#inputs;
    this.#warn(await checkStart(plan, request.changes, backend));
    if (observed.state === 'none' && !plan.spec.offline && hasSetting(plan.spec, 'nodeNetwork'))
      this.#warn(hiddenHostNetworks(plan.spec, observed.host.routes ?? []));
  }

  /** The record precedes the first node, so that `delete` finds whatever a killed command leaves. */
  async #writeIncompleteRecord(): Promise<void> {
    const { stateDirectory, plan } = this.#inputs;
    if (!plan.record.isComplete) await writeRecord(stateDirectory, plan.record);
  }

  async #startCluster(): Promise<void> {
    const { stateDirectory, plan, request, backend } = this.#inputs;
    await writePortMappings(stateDirectory, plan.spec.ports);
    const starting = backend.start({ ...request, plan: plan.name, recorded: plan.record.spec });
    // The disk is no longer full after the cleanup.
    this.#started = await reportFullDisk(stateDirectory, starting);
  }

  async #publishPorts(): Promise<void> {
    const { stateDirectory, plan } = this.#inputs;
    const { ports, registryPort } = plan.record.spec;
    if (ports !== undefined) this.#warn(await publishMappings(this.#inputs, ports));
    if (registryPort !== undefined) await announceRegistry(kubeconfigOf(stateDirectory), registryPort);
  }

  /** Records the settings and the version that the cluster really has, and says where they differ from the request. */
  async #completeRecord(): Promise<void> {
    const { stateDirectory, plan, request, host } = this.#inputs;
    const { actual, versions } = this.started;
    const { kubernetesVersion, upgradingTo } = versions;
    const { apiPort } = actual;
    if (apiPort !== undefined && apiPort !== (request.changes.apiPort ?? apiPort))
      host.print(`Keeping API server port ${apiPort}: it can change only while the cluster is stopped`);
    if (plan.version === undefined && upgradingTo !== undefined)
      host.print(`The change to Kubernetes ${upgradingTo} is unfinished. Run "coxswain upgrade" to resume it.`);
    const spec = withChanges(plan.record.spec, { ...actual, kubernetesVersion });
    await writeRecord(stateDirectory, { ...plan.record, spec, upgradingTo, isComplete: true });
  }

  async #changeVersion(): Promise<void> {
    const { plan, request, backend } = this.#inputs;
    const { kubernetesVersion = unrecordedVersion, upgradingTo } = this.started.versions;
    if (plan.version === undefined) return;
    // A reset keeps the later version of a snapshot. The plan has not seen one that is in a container.
    if (request.changes.kubernetesVersion === undefined && isAtLeast(kubernetesVersion, plan.version)) return;
    if (plan.version !== kubernetesVersion || upgradingTo !== undefined) await backend.upgrade(plan.version);
  }
}
