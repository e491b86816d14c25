import { parseSemanticVersion } from '../../base/semantic-version.ts';
import type { JsonObject } from '../../base/json.ts';
import { KubeadmError } from './kubeadm-error.ts';
import { kubernetesVersion } from './constants.ts';
import {
  completeCluster,
  completeInit,
  completeJoin,
  completeReset,
  completeUpgrade,
  type HostDefaults,
} from './defaults.ts';
import { fromV1beta3 } from './from-v1beta3.ts';
import type {
  ClusterConfiguration,
  InitConfiguration,
  JoinConfiguration,
  ResetConfiguration,
  UpgradeConfiguration,
} from './kinds.ts';
import type { ConfigDocument } from './read-documents.ts';
import { checkCluster, checkInit, checkJoin, checkReset, checkUpgrade, throwFieldErrors } from './validate.ts';

/** The defaulted and validated configuration of `init`. */
export interface InitSettings {
  readonly init: InitConfiguration;
  readonly cluster: ClusterConfiguration;
  /** KubeletConfiguration fields that override kubeadm's defaults. */
  readonly kubelet: JsonObject;
  /** KubeProxyConfiguration fields that override kubeadm's defaults. */
  readonly proxy: JsonObject;
}

function fieldsOf(documents: readonly ConfigDocument[], kind: string): JsonObject | undefined {
  return documents.find((document) => document.kind === kind)?.fields;
}

const ownMinor = kubernetesVersion.replace(/^v(\d+\.\d+)\..*$/, '$1');
const labels = ['', 'stable', 'stable-1', 'latest', 'latest-1', `stable-${ownMinor}`, `latest-${ownMinor}`];

/**
 * Returns kubeadm's own version, the only one that it deploys. Labels and patch releases of the same minor version
 * resolve to it.
 */
export function resolveVersion(requested: string): string {
  const plain = requested.replace(/^v/, '');
  if (labels.includes(requested) || (parseSemanticVersion(plain) !== undefined && plain.startsWith(`${ownMinor}.`)))
    return kubernetesVersion;
  throw new KubeadmError(
    'bad-input',
    parseSemanticVersion(plain) === undefined
      ? `version "${requested}" doesn't match patterns for neither semantic version nor labels (stable, latest, ...)`
      : `this kubeadm deploys ${kubernetesVersion} and supports only minor version ${ownMinor}, not ${requested}; omit the version, or use the kubeadm of that release`,
  );
}

export function initSettings(given: readonly ConfigDocument[], hostValues: HostDefaults): InitSettings {
  const documents = fromV1beta3(given);
  const init = fieldsOf(documents, 'InitConfiguration');
  const cluster = fieldsOf(documents, 'ClusterConfiguration');
  if (init === undefined && cluster === undefined)
    throw new KubeadmError(
      'bad-input',
      'no InitConfiguration or ClusterConfiguration kind was found in the configuration file',
    );
  const completeInitConfiguration = completeInit(init ?? {}, hostValues);
  const complete = completeCluster(cluster ?? {}, completeInitConfiguration.localAPIEndpoint.bindPort);
  throwFieldErrors([...checkInit(completeInitConfiguration), ...checkCluster(complete)]);
  return {
    init: completeInitConfiguration,
    cluster: { ...complete, kubernetesVersion: resolveVersion(complete.kubernetesVersion) },
    kubelet: fieldsOf(documents, 'KubeletConfiguration') ?? {},
    proxy: fieldsOf(documents, 'KubeProxyConfiguration') ?? {},
  };
}

export function joinSettings(given: readonly ConfigDocument[], hostValues: HostDefaults): JoinConfiguration {
  const fields = fieldsOf(fromV1beta3(given), 'JoinConfiguration');
  if (fields === undefined) throw new KubeadmError('bad-input', 'no JoinConfiguration found in the supplied config');
  const join = completeJoin(fields, hostValues);
  throwFieldErrors(checkJoin(join));
  return join;
}

export function resetSettings(documents: readonly ConfigDocument[]): ResetConfiguration {
  const fields = fieldsOf(documents, 'ResetConfiguration');
  if (fields === undefined) throw new KubeadmError('bad-input', 'no ResetConfiguration found in the supplied config');
  const reset = completeReset(fields);
  throwFieldErrors(checkReset(reset));
  return reset;
}

export function upgradeSettings(documents: readonly ConfigDocument[]): UpgradeConfiguration {
  const fields = fieldsOf(documents, 'UpgradeConfiguration');
  if (fields === undefined) throw new KubeadmError('bad-input', 'no UpgradeConfiguration found in the supplied config');
  const upgrade = completeUpgrade(fields);
  throwFieldErrors(checkUpgrade(upgrade));
  return upgrade;
}

/** Reads the ClusterConfiguration that this or an older release stored in the ConfigMap kubeadm-config. */
export function storedCluster(documents: readonly ConfigDocument[]): ClusterConfiguration {
  const fields = fieldsOf(fromV1beta3(documents), 'ClusterConfiguration');
  if (fields === undefined)
    throw new KubeadmError('api', 'the ConfigMap kubeadm-config in kube-system contains no ClusterConfiguration');
  return completeCluster(fields);
}

/** Marks the add-ons of skipped phases as disabled, so that an upgrade does not install them. */
export function withSkippedAddOns(cluster: ClusterConfiguration, skipPhases: readonly string[]): ClusterConfiguration {
  const isSkipped = (name: string): boolean =>
    skipPhases.some((phase) => ['addon', `addon/${name}`].includes(phase.toLowerCase()));
  return {
    ...cluster,
    ...(isSkipped('coredns') && { dns: { ...cluster.dns, disabled: true } }),
    ...(isSkipped('kube-proxy') && { proxy: { ...cluster.proxy, disabled: true } }),
  };
}
