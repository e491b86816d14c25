import { parseDurationMs } from '../../base/duration.ts';
import type { Container, Pod, Probe, Volume } from '../../generated/types/core-v1.ts';
import type { Arg, ComponentSettings, HostPathType } from '../config/kinds.ts';
import type { ControlPlaneNode } from './control-plane-node.ts';

export interface HostMount {
  readonly name: string;
  readonly path: string;
  /** Where the container sees it; at the same path unless said. */
  readonly inside?: string;
  readonly type: HostPathType;
  readonly writable?: boolean;
}

function hostVolume(mount: HostMount): Volume {
  return { name: mount.name, hostPath: { path: mount.path, type: mount.type } };
}

function probe(host: string, path: string, port: number, scheme: 'HTTP' | 'HTTPS', more: Partial<Probe>): Probe {
  return { httpGet: { host, path, port, scheme }, timeoutSeconds: 15, ...more };
}

const startSecondsMin = 240;

/**
 * A container that hangs is started again after 80 seconds, as upstream's, but is asked half as often; start-up has four
 * minutes, or as long as kubeadm is configured to wait. Upstream asks each second whether kube-apiserver is ready.
 * Nothing depends on that, and each time both sides open a TLS connection and all members of the store confirm their
 * leader. Its start ends when it is ready, so that it is shown as such at once.
 */
export function probes(
  { startTimeout = '0' }: ControlPlaneNode,
  host: string,
  port: number,
  scheme: 'HTTP' | 'HTTPS',
  paths: { readonly live: string; readonly ready?: string },
): Pick<Container, 'livenessProbe' | 'readinessProbe' | 'startupProbe'> {
  const startSeconds = Math.max(startSecondsMin, Math.ceil(parseDurationMs(startTimeout) / 1000));
  return {
    livenessProbe: probe(host, paths.live, port, scheme, { periodSeconds: 20, failureThreshold: 4 }),
    ...(paths.ready !== undefined && {
      readinessProbe: probe(host, paths.ready, port, scheme, { periodSeconds: 20, failureThreshold: 2 }),
    }),
    startupProbe: probe(host, paths.ready ?? paths.live, port, scheme, {
      periodSeconds: 1,
      failureThreshold: startSeconds,
    }),
  };
}

export interface ControlPlaneContainer {
  readonly name: string;
  readonly image: string;
  readonly command: readonly string[];
  readonly flags: readonly string[];
  readonly env?: Container['env'];
  readonly settings?: ComponentSettings;
  readonly cpu: string;
  readonly memory?: string;
  readonly mounts: readonly HostMount[];
  readonly probes: Pick<Container, 'livenessProbe' | 'readinessProbe' | 'startupProbe'>;
}

/** An argument of the configuration takes the place of kubeadm's own; one that is given twice is passed twice. */
export function withExtraArgs(flags: readonly string[], extra: readonly Arg[] = []): readonly string[] {
  const names = new Set(extra.map(({ name }) => name));
  return [
    ...flags.filter((flag) => !names.has(flag.slice(2).split('=')[0] ?? '')),
    ...extra.map(({ name, value }) => `--${name}=${value ?? ''}`),
  ];
}

/** A volume of the configuration takes the place of kubeadm's own with the same name or path. */
function withExtraVolumes(
  mounts: readonly HostMount[],
  { extraVolumes = [] }: ComponentSettings = {},
): readonly HostMount[] {
  const taken = new Set(extraVolumes.map(({ mountPath }) => mountPath));
  const names = new Set(extraVolumes.map(({ name }) => name));
  return [
    ...mounts.filter(({ name, path, inside = path }) => !taken.has(inside) && !names.has(name)),
    ...extraVolumes.map(({ name, hostPath, mountPath, readOnly, pathType }) => ({
      name,
      path: hostPath,
      inside: mountPath,
      type: pathType ?? '',
      writable: readOnly !== true,
    })),
  ];
}

function container(row: ControlPlaneContainer): Container {
  const env = [...(row.env ?? []), ...(row.settings?.extraEnvs ?? [])];
  return {
    name: row.name,
    image: row.image,
    imagePullPolicy: 'IfNotPresent',
    command: [...row.command, ...withExtraArgs(row.flags, row.settings?.extraArgs)],
    ...(env.length > 0 && { env }),
    resources: { requests: { cpu: row.cpu, ...(row.memory !== undefined && { memory: row.memory }) } },
    volumeMounts: withExtraVolumes(row.mounts, row.settings).map((mount) => ({
      name: mount.name,
      mountPath: mount.inside ?? mount.path,
      ...(mount.writable !== true && { readOnly: true }),
    })),
    ...row.probes,
  };
}

export function staticPod(
  name: string,
  rows: readonly ControlPlaneContainer[],
  annotations: Readonly<Record<string, string>> = {},
): Pod {
  const mounts = new Map(
    rows.flatMap((row) => withExtraVolumes(row.mounts, row.settings)).map((mount) => [mount.name, mount]),
  );
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'kube-system', labels: { component: name, tier: 'control-plane' }, annotations },
    spec: {
      hostNetwork: true,
      priority: 2_000_001_000,
      priorityClassName: 'system-node-critical',
      securityContext: { seccompProfile: { type: 'RuntimeDefault' } },
      containers: rows.map(container),
      volumes: [...mounts.values()].map(hostVolume),
    },
    status: {},
  };
}
