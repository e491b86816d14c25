import { compareUtf8 } from '../../base/bytes.ts';
import { parseDurationMs } from '../../base/duration.ts';
import type { Container, Pod, Probe, Volume } from '../../generated/types/core-v1.ts';
import type { Arg, ComponentSettings, HostPathType } from '../config/kinds.ts';
import type { ControlPlaneNode } from './control-plane-node.ts';

export interface HostMount {
  readonly name: string;
  readonly path: string;
  /** The mount path in the container. Defaults to the host path. */
  readonly inside?: string;
  readonly type: HostPathType;
  readonly writable?: boolean;
}

function hostVolume(mount: HostMount): Volume {
  return { name: mount.name, hostPath: { path: mount.path, type: mount.type } };
}

function probe(host: string, path: string, port: string, scheme: 'HTTP' | 'HTTPS', more: Partial<Probe>): Probe {
  return { httpGet: { host, path, port, scheme }, timeoutSeconds: 15, ...more };
}

type ProbeFields = Pick<Container, 'ports' | 'livenessProbe' | 'readinessProbe' | 'startupProbe'>;

const startSecondsMin = 240;

/**
 * As in upstream, a hung container is restarted after 80 seconds, but it is probed half as often. Startup may take four
 * minutes, or kubeadm's configured timeout. Upstream probes kube-apiserver's readiness every second. Nothing depends on
 * that, and each probe costs a TLS handshake and an etcd quorum read. The startup probe checks readiness, so the pod is
 * reported ready without delay.
 */
export function probes(
  { startTimeout = '0' }: ControlPlaneNode,
  host: string,
  containerPort: number,
  scheme: 'HTTP' | 'HTTPS',
  paths: { readonly live: string; readonly ready?: string; readonly portName?: string },
): ProbeFields {
  const port = paths.portName ?? 'probe-port';
  const startSeconds = Math.max(startSecondsMin, Math.ceil(parseDurationMs(startTimeout) / 1000));
  return {
    ports: [{ containerPort, name: port, protocol: 'TCP' }],
    livenessProbe: probe(host, paths.live, port, scheme, {
      initialDelaySeconds: 10,
      periodSeconds: 20,
      failureThreshold: 4,
    }),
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
  /** Upstream sorts the mounts by name, except etcd's. */
  readonly keepsMountOrder?: boolean;
  readonly probes: ProbeFields;
}

const flagName = (flag: string): string => flag.slice(2).split('=')[0] ?? '';

function sortedByName<T extends { readonly name: string }>(items: readonly T[]): T[] {
  return items.toSorted((left, right) => compareUtf8(left.name, right.name));
}

/** Returns a component's flags in upstream's order: kubeadm's own by name, and then the user's. */
function componentFlags({ flags, settings }: ControlPlaneContainer): readonly string[] {
  const sorted = flags.toSorted((left, right) => compareUtf8(flagName(left), flagName(right)));
  return withExtraArgs(sorted, settings?.extraArgs);
}

/** Extra arguments override kubeadm's own. An argument that is given twice is passed twice. */
export function withExtraArgs(flags: readonly string[], extra: readonly Arg[] = []): readonly string[] {
  const names = new Set(extra.map(({ name }) => name));
  return [
    ...flags.filter((flag) => !names.has(flagName(flag))),
    ...extra.map(({ name, value }) => `--${name}=${value ?? ''}`),
  ];
}

/** An extra volume replaces a built-in volume with the same name or path. */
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
  const env = sortedByName([...(row.env ?? []), ...(row.settings?.extraEnvs ?? [])]);
  const mounts = withExtraVolumes(row.mounts, row.settings);
  return {
    name: row.name,
    image: row.image,
    imagePullPolicy: 'IfNotPresent',
    command: [...row.command, ...componentFlags(row)],
    ...(env.length > 0 && { env }),
    resources: { requests: { cpu: row.cpu, ...(row.memory !== undefined && { memory: row.memory }) } },
    volumeMounts: (row.keepsMountOrder === true ? mounts : sortedByName(mounts)).map((mount) => ({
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
  annotations?: Readonly<Record<string, string>>,
): Pod {
  const mounts = new Map(
    rows.flatMap((row) => withExtraVolumes(row.mounts, row.settings)).map((mount) => [mount.name, mount]),
  );
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: 'kube-system',
      labels: { component: name, tier: 'control-plane' },
      ...(annotations && { annotations }),
    },
    spec: {
      hostNetwork: true,
      priority: 2_000_001_000,
      priorityClassName: 'system-node-critical',
      securityContext: { seccompProfile: { type: 'RuntimeDefault' } },
      containers: rows.map(container),
      volumes: sortedByName([...mounts.values()]).map(hostVolume),
    },
    status: {},
  };
}
