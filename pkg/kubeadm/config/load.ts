import { rejectRemovedSettings } from '../../api/features/removed-settings.ts';
import { gitVersionOf, unrecordedVersion } from '../../base/kubernetes-version.ts';
import { objectOrEmpty, type JsonObject } from '../../base/json.ts';
import { isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { isDefaultLabel, resolveVersion, versionOf } from './cluster-version.ts';
import { KubeadmError } from './kubeadm-error.ts';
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

/** Kubernetes 1.37 no longer reads v1beta3. The message is upstream's. */
export function rejectOldApi(
  documents: readonly Pick<ConfigDocument, 'apiVersion' | 'kind'>[],
  version: KubernetesVersion,
): void {
  const old = documents.find(({ apiVersion }) => apiVersion === 'kubeadm.k8s.io/v1beta3');
  if (old === undefined || !isAtLeast(version, '1.37')) return;
  throw new KubeadmError(
    'bad-input',
    `your configuration file uses an old API spec: "${old.apiVersion}" (kind: "${old.kind}"). Please use kubeadm v1.36 instead and run 'kubeadm config migrate --old-config old-config-file --new-config new-config-file', which will write the new, similar spec using a newer API version.`,
  );
}

/** Names the version that a configuration needs, if it leaves that to kubeadm. `cluster` has the default version. */
function requireDefaultVersion(documents: readonly ConfigDocument[], cluster: ClusterConfiguration): void {
  const componentGates = ['KubeletConfiguration', 'KubeProxyConfiguration'].flatMap((kind) =>
    Object.entries(objectOrEmpty(fieldsOf(documents, kind)?.['featureGates'])),
  );
  const flags = [
    ...[cluster.apiServer, cluster.controllerManager, cluster.scheduler].flatMap((pod) => pod?.extraArgs ?? []),
    ...componentGates.map(([name, isOn]) => ({ name: 'feature-gates', value: `${name}=${isOn === true}` })),
  ];
  const check = (version: KubernetesVersion): void => {
    rejectOldApi(documents, version);
    throwFieldErrors(checkCluster({ ...cluster, kubernetesVersion: gitVersionOf(version) }));
  };
  const selection = (version: KubernetesVersion): string => `"kubernetesVersion: ${gitVersionOf(version)}"`;
  rejectRemovedSettings({ flags, check, selection }, versionOf(cluster));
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
  const defaulted = completeCluster(cluster ?? {}, completeInitConfiguration.localAPIEndpoint.bindPort);
  const isVersionOpen = isDefaultLabel(String(cluster?.['kubernetesVersion'] ?? ''));
  const hostVersion = isVersionOpen ? hostValues.kubernetesVersion : undefined;
  const complete = { ...defaulted, kubernetesVersion: resolveVersion(hostVersion ?? defaulted.kubernetesVersion) };
  if (isVersionOpen) requireDefaultVersion(given, complete);
  rejectOldApi(given, versionOf(complete));
  throwFieldErrors([...checkInit(completeInitConfiguration), ...checkCluster(complete)]);
  return {
    init: completeInitConfiguration,
    cluster: complete,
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

/** Reads the ClusterConfiguration of the ConfigMap kubeadm-config, which may lack its version. */
export function storedCluster(documents: readonly ConfigDocument[]): ClusterConfiguration {
  const fields = fieldsOf(fromV1beta3(documents), 'ClusterConfiguration');
  if (fields === undefined)
    throw new KubeadmError('api', 'the ConfigMap kubeadm-config in kube-system contains no ClusterConfiguration');
  return completeCluster({ kubernetesVersion: gitVersionOf(unrecordedVersion), ...fields });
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
