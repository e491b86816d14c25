/** Applies the extra flags of `coxswain create --quick` to the embedded control plane, which has no command line. */
import type { Features } from '../../api/features/features.ts';
import type { ApiServerConfig } from '../../apiserver/config.ts';
import { checkFlags } from '../../base/flags/check-flags.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError, type OptionRow, type Options } from '../../base/options.ts';
import type { ControlPlaneSettings } from '../../libraries/embedded/core.ts';
import type { ComponentArg, ComponentName } from '../model/config/component-settings.ts';
import { impliedApiserverArgs, optionsOfArgs } from './component-options.ts';
import { etcdOptions } from '../../etcd/flags/options.ts';
import { featureSettings } from '../../apiserver/flags/feature-options.ts';
import { optionRows as apiserverRows } from '../../apiserver/flags/options.ts';
import { sharedConfig, type SharedConfig } from '../../apiserver/flags/shared-config.ts';
import { tuningOfFlags, tuningRows } from '../../controller/flags/tuning-options.ts';
import { optionRows as managerRows } from '../../controller/flags/options.ts';
import { readSchedulerConfig } from '../../scheduler/config/config-file.ts';
import { optionRows as schedulerRows } from '../../scheduler/flags/options.ts';

export interface QuickControlPlaneSettings extends ControlPlaneSettings {
  readonly controllers?: readonly string[];
  readonly features?: Features;
}

const unschedulableFlag = 'pod-max-in-unschedulable-pods-duration';
const featuresOf = (options: Options): Features => featureSettings(options).features;

/** The flags of `sharedConfig` that need no other address, storage or key than the cluster's own. */
const apiserverFlags: readonly RegExp[] = [
  /^(audit|authentication|authorization|oidc)-/,
  /^(anonymous-auth|api-audiences|token-auth-file)$/,
  /^service-account-(max|extend)-token-expiration$/,
  /^((enable|disable)-admission-plugins|admission-control-config-file|allow-privileged)$/,
  /^default-(not-ready|unreachable)-toleration-seconds$/,
  /^(tls-min-version|tls-cipher-suites)$/,
  /^(max-(mutating-)?requests-inflight|enable-priority-and-fairness|min-request-timeout)$/,
  /^(feature-gates|runtime-config|service-node-port-range|event-ttl|enable-aggregator-routing)$/,
];

/** The flags decide everything but the cluster's own credentials, and add to its admission plugins. */
function withFlags(cluster: ApiServerConfig, flags: SharedConfig): ApiServerConfig {
  const { bootstrapTokens, issuers, serviceAccountKeyFiles } = cluster.authentication;
  const { enabled, disabled } = flags.admission;
  const clusterPlugins = cluster.admission.enabled.filter((name) => !disabled.includes(name));
  return {
    ...cluster,
    ...flags,
    authentication: {
      ...cluster.authentication,
      ...flags.authentication,
      bootstrapTokens,
      issuers,
      serviceAccountKeyFiles,
    },
    serviceAccount: { ...cluster.serviceAccount, ...flags.serviceAccount },
    admission: { ...flags.admission, enabled: [...clusterPlugins, ...enabled] },
  };
}

const named = (rows: readonly OptionRow[], name: string): OptionRow | undefined =>
  rows.find((row) => row.name === name);

/** A flag that has no effect on a separate process has none here either. Throws for a value that it would refuse. */
function hasNoEffect(rows: readonly OptionRow[], arg: ComponentArg): boolean {
  const accepted = named(rows, arg.name)?.accepted;
  if (accepted?.as === 'refused') checkFlags(optionsOfArgs(rows, [arg]));
  return accepted !== undefined;
}

function isSupported(arg: ComponentArg): boolean {
  const { component, name } = arg;
  switch (component) {
    case 'etcd':
      return hasNoEffect(etcdOptions, arg);
    case 'kube-apiserver':
      return apiserverFlags.some((flags) => flags.test(name)) || hasNoEffect(apiserverRows, arg);
    case 'kube-controller-manager':
      return (
        /^(controllers|feature-gates)$/.test(name) ||
        named(tuningRows, name) !== undefined ||
        hasNoEffect(managerRows, arg)
      );
    case 'kube-scheduler':
      return ['feature-gates', 'config', unschedulableFlag].includes(name) || hasNoEffect(schedulerRows, arg);
    case 'kubelet':
    case 'kube-proxy':
      return true;
  }
}

/** Throws an OptionError for a flag that would have no effect in a quick cluster. */
export function checkQuickArgs(args: readonly ComponentArg[]): void {
  const other = args.find((arg) => !isSupported(arg));
  if (other !== undefined)
    throw new OptionError(
      `${other.component}: --${other.name} needs a cluster without --quick, where ${other.component} runs as a separate process`,
    );
}

export function controlPlaneSettings(
  args: readonly ComponentArg[],
  version: KubernetesVersion,
): QuickControlPlaneSettings {
  checkQuickArgs(args);
  const of = (component: ComponentName): readonly ComponentArg[] => [
    ...args.filter((arg) => arg.component === component),
    { component, name: 'emulated-version', value: version },
  ];
  const apiserverArgs = of('kube-apiserver');
  const apiserver = sharedConfig(
    optionsOfArgs(apiserverRows, [...impliedApiserverArgs(apiserverArgs), ...apiserverArgs]),
  );
  const manager = optionsOfArgs(managerRows, of('kube-controller-manager'));
  const scheduler = optionsOfArgs(schedulerRows, of('kube-scheduler'));
  const file = scheduler.optional('config');
  const features = featuresOf(scheduler);
  return {
    apiserver: (cluster) => withFlags(cluster, apiserver),
    ...(of('kube-apiserver').some(({ name }) => name === 'feature-gates') && { features: apiserver.features }),
    controllerOptions: {
      ...tuningOfFlags(manager),
      ...(manager.has('feature-gates') && { features: featuresOf(manager) }),
    },
    ...(of('kube-controller-manager').some(({ name }) => name === 'controllers') && {
      controllers: manager.list('controllers'),
    }),
    schedulerOptions: {
      ...(file !== undefined && readSchedulerConfig(file, features)),
      ...(args.some(({ name }) => name === unschedulableFlag) && {
        unschedulableMaxMs: scheduler.durationMs(unschedulableFlag),
      }),
      features,
    },
  };
}
