import { readFeatures } from '../../pkg/api/features/read-features.ts';
import { requireSupportedGateFlags } from '../../pkg/api/features/supported-gates.ts';
import { checkFlags } from '../../pkg/base/flags/check-flags.ts';
import type { KubernetesVersion } from '../../pkg/base/kubernetes-version.ts';
import type { OptionRow } from '../../pkg/base/options.ts';
import {
  componentNames,
  type ComponentArg,
  type ComponentName,
} from '../../pkg/cluster/model/config/component-settings.ts';
import { optionsOfArgs } from '../../pkg/cluster/component-flags/component-options.ts';
import { etcdOptions } from '../../pkg/etcd/flags/options.ts';
import { optionRows as apiserverRows } from '../../pkg/apiserver/flags/options.ts';
import { optionRows as managerRows } from '../../pkg/controller/flags/options.ts';
import { optionRows as proxyRows } from '../../pkg/proxy/flags/options.ts';
import { optionRows as schedulerRows } from '../../pkg/scheduler/flags/options.ts';
import { kubeletOptions } from '../../pkg/kubelet/flags/options.ts';

const rowsByComponent: Readonly<Record<ComponentName, readonly OptionRow[]>> = {
  etcd: etcdOptions,
  'kube-apiserver': apiserverRows,
  'kube-controller-manager': managerRows,
  'kube-scheduler': schedulerRows,
  kubelet: kubeletOptions.rows,
  'kube-proxy': proxyRows,
};

/**
 * Returns a warning for each flag without an effect, and throws for an unsupported gate. No command has checked those
 * of a container.
 */
export function ignoredArgs(args: readonly ComponentArg[], version: KubernetesVersion): readonly string[] {
  requireSupportedGateFlags(
    args.filter(({ component }) => component !== 'etcd'),
    version,
  );
  return componentNames.flatMap((component) => {
    const options = optionsOfArgs(
      rowsByComponent[component],
      args.filter((arg) => arg.component === component),
    );
    const ofGates = component === 'etcd' ? [] : readFeatures(options.map('feature-gates'), version).warnings;
    return [...checkFlags(options), ...ofGates].map((warning) => `${component}: ${warning}`);
  });
}
