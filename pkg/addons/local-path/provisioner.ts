import { directoryVolumeName, provisionedBy } from '../../api/claim-directories.ts';
import { directoryVolume, unsupportedClaimReason } from '../../api/directory-volume.ts';
import { findHome, sharedAccessMode } from '../../api/shared-directories.ts';
import { classOf, selectedNodeAnnotation } from '../../api/volumes.ts';
import { errorMessage } from '../../base/errors.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { hasCode, readOrUndefined } from '../../client/client-error.ts';
import { EventRecorder } from '../../client/event-recorder.ts';
import { Informer } from '../../client/informer.ts';
import { keyOf, type NewObject, type Persisted } from '../../client/resource.ts';
import {
  configMaps,
  deployments,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  storageClasses,
} from '../../client/resources.ts';
import type { Deployment } from '../../generated/types/apps-v1.ts';
import type { ConfigMap, PersistentVolume, PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { StorageClass } from '../../generated/types/storage-v1.ts';
import { isShared, locationsOf, parseConfig, type LocalPathConfig } from './config.ts';
import { configName, helperPod, runHelper, type HelperOptions, type HelperTask } from './directory-pod.ts';
import { nodeAnnotation, planVolume, provisionerName, type FillTemplate, type VolumeRequest } from './plan-volume.ts';

export interface ProvisionerDependencies extends ClientDependencies {
  readonly client: ApiClient;
  readonly fillTemplate: FillTemplate;
}

/** Whether the Deployment runs Rancher's provisioner for the same classes. Its chart defaults to another name. */
function isReplacement({ spec }: Deployment): boolean {
  const containers = spec.replicas === 0 ? [] : (spec.template.spec?.containers ?? []);
  return containers.some(({ image = '', command, args, env }) => {
    const settings = JSON.stringify([command, args, env]);
    const hasSameName = settings.includes(`${provisionerName}"`) || !/provisioner[-_]name/i.test(settings);
    return /(^|[/-])local-path-provisioner(:[^/]*|@[^/]*)?$/.test(image) && hasSameName;
  });
}

function isDisposable({ metadata, spec, status }: PersistentVolume): boolean {
  return (
    metadata.annotations?.[provisionedBy] === provisionerName &&
    metadata.deletionTimestamp === undefined &&
    spec.persistentVolumeReclaimPolicy === 'Delete' &&
    status?.phase === 'Released'
  );
}

/** Creates and deletes the volumes of `rancher.io/local-path`, with helper pods that run its ConfigMap's scripts. */
export class LocalPathProvisioner implements Runnable {
  readonly name = 'local-path-provisioner';
  readonly #options: HelperOptions;
  readonly #deps: ProvisionerDependencies;
  readonly #events: EventRecorder;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #classes: Informer<StorageClass>;
  readonly #configs: Informer<ConfigMap>;
  readonly #deployments: Informer<Deployment>;
  /** The last valid configuration, or why there has been none. */
  #config: LocalPathConfig | string = 'it does not exist';
  constructor(options: HelperOptions, deps: ProvisionerDependencies) {
    const { client } = deps;
    const ownConfig = { namespace: options.namespace, fieldSelector: `metadata.name=${configName}` };
    this.#options = options;
    this.#deps = deps;
    this.#events = new EventRecorder(client, { component: provisionerName }, deps);
    this.#claims = new Informer(client, persistentVolumeClaims, {}, deps);
    this.#volumes = new Informer(client, persistentVolumes, {}, deps);
    this.#classes = new Informer(client, storageClasses, {}, deps);
    this.#configs = new Informer(client, configMaps, ownConfig, deps);
    this.#deployments = new Informer(client, deployments, {}, deps);
  }

  async run(signal: AbortSignal): Promise<void> {
    const queue = new WorkQueue({ ...this.#deps, name: this.name, workers: 4 });
    // The key of a claim has a namespace, and that of a volume has none.
    const addAll = (): void => {
      for (const object of [...this.#claims.list(), ...this.#volumes.list()]) queue.add(keyOf(object));
    };
    this.#claims.onChange(({ object }) => queue.add(keyOf(object)));
    this.#volumes.onChange(({ object }) => queue.add(keyOf(object)));
    this.#classes.onChange(addAll);
    this.#configs.onChange(({ object }) => {
      this.#load(object);
      addAll();
    });
    this.#deployments.onChange(({ object, previous }) => {
      if (isReplacement(previous ?? object)) addAll();
    });
    const informers = [this.#claims, this.#volumes, this.#classes, this.#configs, this.#deployments];
    const sync = async (key: string, stop: AbortSignal): Promise<void> => {
      for (const informer of informers) await informer.waitForSync({ signal: stop });
      const claim = this.#claims.get(key);
      const volume = this.#volumes.get(key);
      if (this.#deployments.list().some(isReplacement)) return;
      if (claim !== undefined) await this.#syncClaim(claim, stop);
      else if (volume !== undefined && isDisposable(volume)) await this.#syncVolume(volume, stop);
    };
    await runServices([...informers, { name: this.name, run: (stop) => queue.run(sync, stop) }], signal);
  }

  #load({ data }: ConfigMap): void {
    try {
      this.#config = parseConfig(data);
    } catch (err) {
      this.#deps.logger.error({ cause: errorMessage(err) }, `the ConfigMap ${configName} is invalid`);
      if (typeof this.#config === 'string') this.#config = errorMessage(err);
    }
  }

  #validConfig(): LocalPathConfig {
    if (typeof this.#config === 'string') throw new Error(`cannot use the ConfigMap ${configName}: ${this.#config}`);
    return this.#config;
  }

  async #runHelper(task: HelperTask, signal: AbortSignal): Promise<void> {
    const { client, clock, logger } = this.#deps;
    const config = this.#validConfig();
    await runHelper(client, helperPod(task, config, this.#options), config, { clock, signal });
    logger.info({ volume: task.volume.metadata.name, node: task.nodeName }, `${task.action}d a volume's directory`);
  }

  /** Rancher's provisioner rejects these claims. The built-in provisioner's controller deletes their volumes. */
  async #sharedVolume(
    { claim, storageClass, node, locations }: VolumeRequest,
    signal: AbortSignal,
  ): Promise<NewObject<PersistentVolume> | undefined> {
    if (node === undefined || sharedAccessMode(claim) === undefined || isShared(locations)) return undefined;
    if (unsupportedClaimReason(claim, storageClass) !== undefined) return undefined;
    const home = findHome(node, (await this.#deps.client.list(nodes, {}, { signal })).items);
    return home && directoryVolume(claim, storageClass, home, { isShared: true });
  }

  async #makeVolume(request: VolumeRequest, signal: AbortSignal): Promise<NewObject<PersistentVolume>> {
    const { volume, owner } = planVolume(request, this.#deps.fillTemplate);
    const nodeName = request.node?.metadata.name ?? '';
    await this.#runHelper({ action: 'create', volume, nodeName, variables: owner }, signal);
    return volume;
  }

  async #syncClaim(claim: Persisted<PersistentVolumeClaim>, signal: AbortSignal): Promise<void> {
    const { client } = this.#deps;
    const { annotations = {}, deletionTimestamp } = claim.metadata;
    const storageClass = this.#classes.get(classOf(claim));
    const nodeName = annotations[selectedNodeAnnotation] ?? '';
    const name = directoryVolumeName(claim);
    // The binder sets this annotation when no existing volume matches.
    if (annotations['volume.kubernetes.io/storage-provisioner'] !== provisionerName) return;
    if (claim.spec.volumeName || deletionTimestamp !== undefined || this.#volumes.get(name) !== undefined) return;
    if (storageClass?.provisioner !== provisionerName) return;
    if (nodeName === '' && storageClass.volumeBindingMode === 'WaitForFirstConsumer') return;
    if ((await readOrUndefined(client.get(persistentVolumes, { name }, { signal }))) !== undefined) return;
    const report = (reason: string, message: string): void =>
      this.#events.record(claim, { type: reason === 'ProvisioningFailed' ? 'Warning' : 'Normal', reason, message });
    report('Provisioning', `External provisioner is provisioning volume for claim "${keyOf(claim)}"`);
    try {
      const node = nodeName === '' ? undefined : await client.get(nodes, { name: nodeName }, { signal });
      const locations = locationsOf(this.#validConfig(), classOf(claim));
      const request = { claim, storageClass, node, locations };
      const volume = (await this.#sharedVolume(request, signal)) ?? (await this.#makeVolume(request, signal));
      await client.create(persistentVolumes, volume, { signal });
      report('ProvisioningSucceeded', `Successfully provisioned volume ${name}`);
    } catch (err) {
      const cause = errorMessage(err);
      report('ProvisioningFailed', `failed to provision volume with StorageClass "${classOf(claim)}": ${cause}`);
      throw err;
    }
  }

  async #syncVolume({ metadata: { name } }: Persisted<PersistentVolume>, signal: AbortSignal): Promise<void> {
    const { client } = this.#deps;
    // The cache may lack a change of the reclaim policy.
    const volume = await readOrUndefined(client.get(persistentVolumes, { name }, { signal }));
    if (volume === undefined || !isDisposable(volume)) return;
    // A volume without node affinity is on a shared file system.
    const [required] = volume.spec.nodeAffinity?.required?.nodeSelectorTerms?.[0]?.matchExpressions ?? [];
    const nodeName = (required && (volume.metadata.annotations?.[nodeAnnotation] || required.values?.[0])) ?? '';
    try {
      const isNodeGone =
        nodeName !== '' && (await readOrUndefined(client.get(nodes, { name: nodeName }, { signal }))) === undefined;
      if (!isNodeGone) await this.#runHelper({ action: 'delete', volume, nodeName }, signal);
      await client.delete(persistentVolumes, { name }, { preconditions: { uid: volume.metadata.uid } }, { signal });
    } catch (err) {
      const message = `failed to delete volume ${name}: ${errorMessage(err)}`;
      if (!hasCode(err, 'notFound'))
        this.#events.record(volume, { type: 'Warning', reason: 'VolumeFailedDelete', message });
      throw err;
    }
  }
}
