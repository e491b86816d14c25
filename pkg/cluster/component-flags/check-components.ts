import { requireSupportedGateFlags, requireSupportedGates } from '../../api/features/supported-gates.ts';
import { checkPluginNames } from '../../apiserver/admission/admission.ts';
import { checkFlags } from '../../base/flags/check-flags.ts';
import { errorMessage } from '../../base/errors.ts';
import { type JsonObject, objectOrEmpty } from '../../base/json.ts';
import { defaultKubernetesVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError, type OptionRow, type Options } from '../../base/options.ts';
import type { ClusterSpec } from '../model/settings/cluster-spec.ts';
import { imageOfVersion } from '../model/settings/kind-image-version.ts';
import { withSource } from '../model/settings/spec-values.ts';
import { type ComponentArg, componentNames, type ComponentName } from '../model/config/component-settings.ts';
import { sharedDiskSettings } from '../model/config/shared-disk.ts';
import { UnknownController } from '../../controller/registry.ts';
import { proxySettings } from '../../proxy/settings.ts';
import { etcdOptions } from '../../etcd/flags/options.ts';
import { readFeatures } from '../../api/features/read-features.ts';
import { optionRows as apiserverOptions } from '../../apiserver/flags/options.ts';
import { apiSelection } from '../../apiserver/flags/runtime-config.ts';
import { featureSettings } from '../../apiserver/flags/feature-options.ts';
import { securityWarnings } from '../../apiserver/flags/security-config.ts';
import { sharedConfig } from '../../apiserver/flags/shared-config.ts';
import { optionRows as managerOptions } from '../../controller/flags/options.ts';
import { selectedControllers } from '../../controller/flags/selected-controllers.ts';
import { checkServingFlags } from '../../controller/flags/serving-options.ts';
import { optionRows as proxyOptions, withFlags } from '../../proxy/flags/options.ts';
import { optionRows as schedulerOptions } from '../../scheduler/flags/options.ts';
import { nodeLabels } from '../../kubelet/flags/flag-values.ts';
import { kubeletOptions } from '../../kubelet/flags/options.ts';
import { settingsWithFlags } from '../../kubelet/flags/settings.ts';
import { checkQuickArgs } from './quick-args.ts';
import { impliedApiserverArgs, optionsOfArgs } from './component-options.ts';
import { checkFlagFileContents } from './check-flag-files.ts';
import { checkKubeadmPatches, patchedFields } from './check-patches.ts';
import { rejectRemovedSettings } from '../../api/features/removed-settings.ts';

interface FlagTable {
  readonly rows: readonly OptionRow[];
  /** Throws for values that the component rejects when it starts, and returns its warnings. */
  readonly check?: (options: Options, spec: ClusterSpec) => readonly string[] | void;
}

/** The groups that kubeadm, the kubelet, kube-proxy, the scheduler or the add-ons need in order to start. */
const essentialApis =
  /^((apps|policy|(apiextensions|apiregistration|certificates|coordination|discovery|networking|rbac\.authorization|resource|storage)\.k8s\.io)\/)?v1(?=\/)/;

function essentialApiWarnings(options: Options): readonly string[] {
  const { disabledResources = [] } = apiSelection(options);
  const versions = new Set([...disabledResources].flatMap((name) => essentialApis.exec(name)?.[0] ?? []));
  if (versions.size === 0) return [];
  return [
    `--runtime-config turns off resources of ${[...versions].join(', ')}; the cluster may not start without them`,
  ];
}

function checkApiserver(options: Options, spec: ClusterSpec): readonly string[] {
  if (!options.bool('allow-privileged') && spec.quick !== true) {
    throw new OptionError(
      "--allow-privileged=false is not supported without --quick, because the nodes' network runs in privileged pods; use Pod Security Admission",
    );
  }
  sharedConfig(options);
  try {
    checkPluginNames({
      enable: options.list('enable-admission-plugins'),
      disable: options.list('disable-admission-plugins'),
    });
  } catch (cause) {
    throw new OptionError(errorMessage(cause), { cause });
  }
  const usesImagePolicy = options.list('enable-admission-plugins').includes('ImagePolicyWebhook');
  if (usesImagePolicy && options.optional('admission-control-config-file') === undefined) {
    throw new OptionError('ImagePolicyWebhook needs --admission-control-config-file');
  }
  return [...essentialApiWarnings(options), ...securityWarnings(options, featureSettings(options).features.version)];
}

const versionOf = (spec: ClusterSpec): KubernetesVersion => spec.kubernetesVersion ?? defaultKubernetesVersion;

const gateTexts = (gates: JsonObject): ReadonlyMap<string, string> =>
  new Map(Object.entries(gates).map(([name, isOn]) => [name, String(isOn)]));

function checkManager(options: Options): void {
  checkServingFlags(options);
  try {
    selectedControllers(options);
  } catch (cause) {
    throw cause instanceof UnknownController ? new OptionError(cause.message, { cause }) : cause;
  }
}

function checkKubelet(options: Options, spec: ClusterSpec): readonly string[] {
  const fields = { ...sharedDiskSettings, ...patchedFields(spec, 'KubeletConfiguration') };
  nodeLabels(options);
  return settingsWithFlags(options, fields).warnings;
}

function checkProxy(options: Options, spec: ClusterSpec): readonly string[] {
  const { settings, warnings } = proxySettings(withFlags(patchedFields(spec, 'KubeProxyConfiguration'), options));
  readFeatures(settings.featureGates, versionOf(spec));
  return warnings;
}

export const flagTables: Readonly<Record<ComponentName, FlagTable>> = {
  etcd: { rows: etcdOptions },
  'kube-apiserver': { rows: apiserverOptions, check: checkApiserver },
  'kube-controller-manager': { rows: managerOptions, check: checkManager },
  'kube-scheduler': { rows: schedulerOptions, check: checkServingFlags },
  kubelet: { rows: kubeletOptions.rows, check: checkKubelet },
  'kube-proxy': { rows: proxyOptions, check: checkProxy },
};

function flagWarnings(component: ComponentName, options: Options, version: KubernetesVersion): readonly string[] {
  const ofFlags = checkFlags(options);
  return component === 'etcd' ? ofFlags : [...ofFlags, ...readFeatures(options.map('feature-gates'), version).warnings];
}

/** Checks the command line of a component on each node that has its own flags, and on the others. */
function checkArgs(spec: ClusterSpec, component: ComponentName): readonly string[] {
  const { rows, check } = flagTables[component];
  const args = (spec.extraArgs ?? []).filter((arg) => arg.component === component);
  if (args.some(({ name }) => name === 'emulated-version'))
    throw new OptionError('--emulated-version: use --kubernetes-version, which sets it for all components');
  const version = { name: 'emulated-version', value: versionOf(spec) };
  const implied = component === 'kube-apiserver' ? impliedApiserverArgs(args) : [];
  const nodes = new Set(args.length === 0 ? [undefined] : args.map(({ node }) => node));
  return [...nodes].flatMap((name) => {
    const own = [...implied, ...args.filter(({ node }) => node === undefined || node === name)];
    const options = optionsOfArgs(rows, component === 'etcd' ? own : [version, ...own]);
    return [...flagWarnings(component, options, versionOf(spec)), ...(check?.(options, spec) ?? [])];
  });
}

/**
 * Validates feature gates and extra flags against each component's option table, and returns warnings about those that
 * have no effect. Without this check, a typo would only show up as a control plane that does not start.
 */
export function checkComponents(spec: ClusterSpec): readonly string[] {
  const warnings = [
    ...readFeatures(gateTexts(spec.featureGates ?? {}), versionOf(spec)).warnings,
    ...componentNames.flatMap((component) =>
      withSource(component, () => checkArgs(spec, component)).map((warning) => `${component}: ${warning}`),
    ),
    ...checkKubeadmPatches(spec),
    ...checkFlagFileContents(spec, versionOf(spec)),
  ];
  if (spec.quick === true) checkQuickArgs(spec.extraArgs ?? []);
  return [...new Set(warnings)];
}

function checkGateSupport(spec: ClusterSpec, version: KubernetesVersion): void {
  const patched = (['KubeletConfiguration', 'KubeProxyConfiguration'] as const).map((kind) =>
    patchedFields(spec, kind),
  );
  for (const gates of [spec.featureGates, ...patched.map((fields) => fields['featureGates'])]) {
    requireSupportedGates(gateTexts(objectOrEmpty(gates)), version);
  }
  const kubernetesArgs = (spec.extraArgs ?? []).filter(({ component }) => component !== 'etcd');
  requireSupportedGateFlags(kubernetesArgs, version);
}

/** Like `checkComponents`, but it also rejects a gate that would have no effect, and an API that has been removed. */
export function checkRequestedComponents(spec: ClusterSpec): readonly string[] {
  if (spec.kubernetesVersion === undefined) {
    const check = (kubernetesVersion: KubernetesVersion): unknown => checkComponents({ ...spec, kubernetesVersion });
    const selection = (version: KubernetesVersion): string =>
      spec.kindName === undefined ? `--kubernetes-version=${version}` : `--image=${imageOfVersion(version)}`;
    rejectRemovedSettings({ flags: spec.extraArgs ?? [], check, selection }, defaultKubernetesVersion);
  }
  const warnings = checkComponents(spec);
  checkGateSupport(spec, versionOf(spec));
  return warnings;
}

/**
 * Returns a warning for each flag without an effect, and throws for an unsupported gate. No command has checked those
 * of a container.
 */
export function ignoredArgs(args: readonly ComponentArg[], version: KubernetesVersion): readonly string[] {
  checkGateSupport({ extraArgs: args }, version);
  return componentNames.flatMap((component) => {
    const ownArgs = args.filter((arg) => arg.component === component);
    const warnings = flagWarnings(component, optionsOfArgs(flagTables[component].rows, ownArgs), version);
    return warnings.map((warning) => `${component}: ${warning}`);
  });
}
