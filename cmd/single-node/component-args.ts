/** Applies the extra flags of `coxswain create --quick` to the embedded control plane, which has no command line. */
import type { Features } from '../../pkg/api/features/features.ts';
import type { ApiServerConfig } from '../../pkg/apiserver/config.ts';
import type { KubernetesVersion } from '../../pkg/base/kubernetes-version.ts';
import { OptionError, type OptionRow, type Options } from '../../pkg/base/options.ts';
import type { FirstNodeOptions } from '../../pkg/cluster/quick/node/run-node.ts';
import type { ComponentArg, ComponentName } from '../../pkg/cluster/config/component-settings.ts';
import { optionsOfArgs } from '../cli/component-options.ts';
import { etcdOptions } from '../etcd/options.ts';
import { featureSettings } from '../kube-apiserver/feature-options.ts';
import { optionRows as apiserverRows } from '../kube-apiserver/options.ts';
import { apiSelection } from '../kube-apiserver/runtime-config.ts';
import {
  auditConfig,
  authenticationConfig,
  authorizationConfig,
  nodePorts,
} from '../kube-apiserver/security-config.ts';
import { tuningOfFlags, tuningRows } from '../kube-controller-manager/tuning-options.ts';
import { optionRows as managerRows } from '../kube-controller-manager/options.ts';
import { readSchedulerConfig } from '../../pkg/scheduler/config/config-file.ts';
import { optionRows as schedulerRows } from '../kube-scheduler/options.ts';

const unschedulableFlag = 'pod-max-in-unschedulable-pods-duration';
const featuresOf = (options: Options): Features => featureSettings(options).features;

/** Maps flags to the API server settings that they control. Storage, certificates and ports cannot be changed. */
const apiserverParts: readonly (readonly [
  RegExp,
  (options: Options, own: ApiServerConfig) => Partial<ApiServerConfig>,
])[] = [
  [/^feature-gates$/, (options) => ({ features: featuresOf(options) })],
  [/^runtime-config$/, apiSelection],
  [/^service-node-port-range$/, (options) => ({ nodePorts: nodePorts(options.string('service-node-port-range')) })],
  [/^event-ttl$/, (options) => ({ eventTtlSeconds: options.durationMs('event-ttl') / 1000 })],
  [/^min-request-timeout$/, (options) => ({ minRequestTimeoutMs: options.int('min-request-timeout') * 1000 })],
  [
    /^enable-priority-and-fairness$/,
    (options) => ({ priorityAndFairness: options.bool('enable-priority-and-fairness') }),
  ],
  [/^enable-aggregator-routing$/, (options) => ({ aggregatorToEndpoints: options.bool('enable-aggregator-routing') })],
  [
    /^max-(mutating-)?requests-inflight$/,
    (options) => ({
      limits: {
        readsMax: options.int('max-requests-inflight'),
        writesMax: options.int('max-mutating-requests-inflight'),
      },
    }),
  ],
  [
    /^default-(not-ready|unreachable)-toleration-seconds$/,
    (options) => ({
      tolerationSeconds: {
        notReady: options.int('default-not-ready-toleration-seconds'),
        unreachable: options.int('default-unreachable-toleration-seconds'),
      },
    }),
  ],
  [
    /^((enable|disable)-admission-plugins|admission-control-config-file)$/,
    (options, { admission }) => {
      const configFile = options.optional('admission-control-config-file');
      const disabled = options.list('disable-admission-plugins');
      const enabled = [
        ...admission.enabled.filter((name) => !disabled.includes(name)),
        ...options.list('enable-admission-plugins'),
      ];
      return { admission: { enabled, disabled, ...(configFile !== undefined && { configFile }) } };
    },
  ],
  [
    /^audit-/,
    (options) => {
      const audit = auditConfig(options);
      return audit === undefined ? {} : { audit };
    },
  ],
  [/^authorization-/, (options) => authorizationConfig(options)],
  [
    /^(oidc-.*|authentication-.*|token-auth-file|api-audiences|anonymous-auth)$/,
    (options, own) => {
      const { oidc, tokenFile, authenticationFile, webhook, audiences } = authenticationConfig(options);
      const given = Object.entries({ oidc, tokenFile, authenticationFile, webhook, audiences });
      const defined = Object.fromEntries(given.filter(([, value]) => value !== undefined));
      return { authentication: { ...own.authentication, ...defined, anonymous: options.bool('anonymous-auth') } };
    },
  ],
];

const named = (rows: readonly OptionRow[], name: string): OptionRow | undefined =>
  rows.find((row) => row.name === name);

/** A flag that has no effect on a separate process has none here either. */
const hasNoEffect = (rows: readonly OptionRow[], name: string): boolean => named(rows, name)?.accepted !== undefined;

function isSupported({ component, name }: ComponentArg): boolean {
  switch (component) {
    case 'etcd':
      return hasNoEffect(etcdOptions, name);
    case 'kube-apiserver':
      return apiserverParts.some(([flags]) => flags.test(name)) || hasNoEffect(apiserverRows, name);
    case 'kube-controller-manager':
      return (
        /^(controllers|feature-gates)$/.test(name) ||
        named(tuningRows, name) !== undefined ||
        hasNoEffect(managerRows, name)
      );
    case 'kube-scheduler':
      return ['feature-gates', 'config', unschedulableFlag].includes(name) || hasNoEffect(schedulerRows, name);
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
): FirstNodeOptions['settings'] {
  checkQuickArgs(args);
  const of = (component: ComponentName): readonly ComponentArg[] => [
    ...args.filter((arg) => arg.component === component),
    { component, name: 'emulated-version', value: version },
  ];
  // Without a mode or a file, these flags would allow every request.
  const modes = of('kube-apiserver').some(({ name }) => /^authorization-(mode|config)$/.test(name))
    ? []
    : [{ name: 'authorization-mode', value: 'Node,RBAC' }];
  const apiserver = optionsOfArgs(apiserverRows, [...modes, ...of('kube-apiserver')]);
  const parts = apiserverParts.filter(([flags]) => of('kube-apiserver').some(({ name }) => flags.test(name)));
  const manager = optionsOfArgs(managerRows, of('kube-controller-manager'));
  const scheduler = optionsOfArgs(schedulerRows, of('kube-scheduler'));
  const file = scheduler.optional('config');
  const features = featuresOf(scheduler);
  return {
    apiserver: (own) => parts.reduce((config, [, part]) => ({ ...config, ...part(apiserver, config) }), own),
    ...(of('kube-apiserver').some(({ name }) => name === 'feature-gates') && { features: featuresOf(apiserver) }),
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
