import { readFileSync } from 'node:fs';
import { checkPluginNames } from '../../pkg/apiserver/admission/admission.ts';
import { acceptedRows, checkAccepted, type AcceptedFlags } from '../../pkg/base/flags/accepted-flags.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import { OptionError, type OptionRow, type Options } from '../../pkg/base/options.ts';
import type { ClusterSpec } from '../../pkg/cluster/settings/cluster-spec.ts';
import { withSource } from '../../pkg/cluster/settings/spec-values.ts';
import { componentNames, type ComponentName } from '../../pkg/cluster/config/component-settings.ts';
import { acceptedFlags as acceptedByEtcd } from '../etcd/accepted-options.ts';
import { etcdOptions } from '../etcd/options.ts';
import { acceptedFlags as acceptedByApiserver } from '../kube-apiserver/accepted-options.ts';
import { readFeatures } from '../../pkg/api/features/read-features.ts';
import { optionRows as apiserverOptions } from '../kube-apiserver/options.ts';
import { auditConfig, authenticationConfig, enabledVersions, nodePorts } from '../kube-apiserver/security-config.ts';
import { optionRows as managerOptions } from '../kube-controller-manager/options.ts';
import { acceptedFlags as acceptedByProxy, optionRows as proxyOptions } from '../kube-proxy/options.ts';
import { optionRows as schedulerOptions } from '../kube-scheduler/options.ts';
import { kubeletOptions } from '../kubelet/options.ts';
import { checkQuickArgs } from '../single-node/component-args.ts';
import { optionsOfArgs } from './component-options.ts';
import { checkKubeadmPatches } from './check-patches.ts';

interface FlagTable {
  readonly rows: readonly OptionRow[];
  readonly accepted?: AcceptedFlags;
  /** Throws for values that the component rejects when it starts. */
  readonly check?: (options: Options) => unknown;
}

function checkApiserver(options: Options): void {
  enabledVersions(options);
  authenticationConfig(options);
  auditConfig(options);
  nodePorts(options.string('service-node-port-range'));
  try {
    checkPluginNames({
      enable: options.list('enable-admission-plugins'),
      disable: options.list('disable-admission-plugins'),
    });
  } catch (cause) {
    throw new OptionError(errorMessage(cause), { cause });
  }
}

const tables: Readonly<Record<ComponentName, FlagTable>> = {
  etcd: { rows: etcdOptions, accepted: acceptedByEtcd },
  'kube-apiserver': { rows: apiserverOptions, accepted: acceptedByApiserver, check: checkApiserver },
  'kube-controller-manager': { rows: managerOptions },
  'kube-scheduler': { rows: schedulerOptions },
  kubelet: { rows: kubeletOptions.rows },
  'kube-proxy': { rows: [...proxyOptions, ...acceptedRows(acceptedByProxy)], accepted: acceptedByProxy },
};

function checkArgs(spec: ClusterSpec, component: ComponentName): readonly string[] {
  const { rows, accepted, check } = tables[component];
  const args = (spec.extraArgs ?? []).filter((arg) => arg.component === component);
  if (args.some(({ name }) => name === 'emulated-version'))
    throw new OptionError('--emulated-version: use --kubernetes-version, which sets it for all components');
  const options = optionsOfArgs(rows, args);
  check?.(options);
  const hasGates = component !== 'etcd' && rows.some(({ name, type }) => name === 'feature-gates' && type === 'map');
  const ignored = rows.filter((row) => row.ignored === true && args.some(({ name }) => name === row.name));
  return [
    ...(accepted === undefined ? [] : checkAccepted(accepted, options)),
    ...(hasGates ? readFeatures(options.map('feature-gates'), spec.kubernetesVersion).warnings : []),
    ...ignored.map(({ name }) => `--${name} has no effect`),
  ];
}

/**
 * Validates feature gates and extra flags against each component's option table, and returns warnings about those that
 * have no effect. Without this check, a typo would only show up as a control plane that does not start.
 */
export function checkComponents(spec: ClusterSpec): readonly string[] {
  const gates = new Map(Object.entries(spec.featureGates ?? {}).map(([name, isOn]) => [name, String(isOn)]));
  const warnings = [
    ...readFeatures(gates, spec.kubernetesVersion).warnings,
    ...componentNames.flatMap((component) =>
      withSource(component, () => checkArgs(spec, component)).map((warning) => `${component}: ${warning}`),
    ),
    ...checkKubeadmPatches(spec),
  ];
  if (spec.quick === true) checkQuickArgs(spec.extraArgs ?? []);
  return warnings;
}

/** Checks a spec on the standard input for `startCluster()`, which does not contain the components' option tables. */
export function checkComponentsOfInput(): void {
  let result: { readonly warnings: readonly string[] } | { readonly error: string };
  try {
    result = { warnings: checkComponents(JSON.parse(readFileSync(0, 'utf8')) as ClusterSpec) };
  } catch (err) {
    if (!(err instanceof OptionError)) throw err;
    result = { error: err.message };
  }
  process.stdout.write(JSON.stringify(result));
}
