import { basename } from 'node:path';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { componentFlags, type ControlPlaneContainer } from '../plan/pod-parts.ts';

/** Whether kube-apiserver, kube-controller-manager and kube-scheduler share one process, with a single etcd member. */
export function isAllInOne({ featureGates }: Pick<ClusterConfiguration, 'featureGates'>): boolean {
  return featureGates?.['AllInOne'] === true;
}

/** Returns one container that runs several components. It has the name and probes of the first. */
export function inOneProcess(
  first: ControlPlaneContainer,
  others: readonly ControlPlaneContainer[],
): ControlPlaneContainer {
  const all = [first, ...others];
  const words = all.map((row) => [row.name, ...componentFlags(row)]);
  const mounts = new Map(all.flatMap((row) => row.mounts).map((mount) => [mount.path, mount]));
  const milliCpus = all.reduce((sum, { cpu }) => sum + Number.parseInt(cpu, 10), 0);
  return {
    ...first,
    command: ['coxswain', 'all-in-one', ...words.flatMap((own, i) => (i === 0 ? own : ['--', ...own]))],
    flags: [],
    settings: {
      extraVolumes: all.flatMap(({ settings }) => settings?.extraVolumes ?? []),
      extraEnvs: all.flatMap(({ settings }) => settings?.extraEnvs ?? []),
    },
    cpu: `${milliCpus}m`,
    // The components use the same volume name for their kubeconfigs.
    mounts: [...mounts.values()].map((mount) =>
      mount.name === 'kubeconfig' ? { ...mount, name: `kubeconfig-${basename(mount.path, '.conf')}` } : mount,
    ),
  };
}
