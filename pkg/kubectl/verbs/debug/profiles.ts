import type { Capabilities, Container, Pod, SecurityContext } from '../../../generated/types/core-v1.ts';
import { Failure } from '../../failure.ts';
import type { Flags } from '../../flags/flags.ts';

/** How to debug: with an ephemeral container, a copy of the pod, or a pod on a node. */
export type Style = 'ephemeral' | 'copy' | 'node';

type Change = (pod: Pod) => Pod;

const withSpec = (pod: Pod, changes: Partial<Pod['spec']>): Pod => ({ ...pod, spec: { ...pod.spec, ...changes } });

/** Changes a regular, init or ephemeral container. */
function changeContainer(pod: Pod, name: string, change: (container: Container) => Container): Pod {
  const changed = <T extends Container>(list: readonly T[] | undefined): readonly T[] | undefined =>
    list?.map((container) => (container.name === name ? (change(container) as T) : container));
  const { containers, initContainers, ephemeralContainers } = pod.spec;
  return withSpec(pod, {
    containers: changed(containers) ?? [],
    ...(initContainers !== undefined && { initContainers: changed(initContainers) ?? [] }),
    ...(ephemeralContainers !== undefined && { ephemeralContainers: changed(ephemeralContainers) ?? [] }),
  });
}

const secured =
  (name: string, changes: (context: SecurityContext) => SecurityContext): Change =>
  (pod) =>
    changeContainer(pod, name, (container) => ({
      ...container,
      securityContext: changes(container.securityContext ?? {}),
    }));

const withCapabilities = (name: string, ...added: readonly string[]): Change =>
  secured(name, ({ capabilities = {} as Capabilities, ...context }) => ({
    ...context,
    capabilities: { ...capabilities, add: [...(capabilities.add ?? []), ...added] },
  }));

const withoutContext =
  (name: string): Change =>
  (pod) =>
    changeContainer(pod, name, ({ securityContext: _, ...container }) => container);

const onHost: Change = (pod) => withSpec(pod, { hostNetwork: true, hostPID: true, hostIPC: true });

const withHostFiles =
  (name: string): Change =>
  (pod) =>
    changeContainer(
      withSpec(pod, { volumes: [...(pod.spec.volumes ?? []), { name: 'host-root', hostPath: { path: '/' } }] }),
      name,
      (container) => ({
        ...container,
        volumeMounts: [...(container.volumeMounts ?? []), { mountPath: '/host', name: 'host-root' }],
      }),
    );

const sharingProcesses: Change = (pod) =>
  withSpec(pod, { shareProcessNamespace: pod.spec.shareProcessNamespace ?? true });

/** The debug copy has no labels or probes, so no controller adopts it and no probe restarts it. */
const impliedValue =
  (flags: Flags): Change =>
  (pod) => {
    const { labels, annotations, ...metadata } = pod.metadata;
    const { initContainers, ...spec } = pod.spec;
    return {
      ...pod,
      metadata: {
        ...metadata,
        ...(flags.on('keep-labels') && labels !== undefined && { labels }),
        ...(flags.on('keep-annotations') && annotations !== undefined && { annotations }),
      },
      spec: {
        ...spec,
        ...(flags.on('keep-init-containers', true) && initContainers !== undefined && { initContainers }),
        containers: spec.containers.map(({ livenessProbe, readinessProbe, startupProbe, ...container }) => ({
          ...container,
          ...(flags.on('keep-liveness') && livenessProbe !== undefined && { livenessProbe }),
          ...(flags.on('keep-readiness') && readinessProbe !== undefined && { readinessProbe }),
          ...(flags.on('keep-startup') && startupProbe !== undefined && { startupProbe }),
        })),
      },
    };
  };

const restricted = (name: string): Change =>
  secured(name, () => ({
    runAsNonRoot: true,
    capabilities: { drop: ['ALL'] },
    allowPrivilegeEscalation: false,
    seccompProfile: { type: 'RuntimeDefault' },
  }));

const withoutLabels: Change = ({ metadata: { labels: _, ...metadata }, ...pod }) => ({ ...pod, metadata });

/** The changes that each profile makes, for each debug style. */
const profiles: Readonly<Record<string, (name: string, style: Style) => readonly Change[]>> = {
  legacy: (name, style) => (style === 'node' ? [withHostFiles(name), onHost] : style === 'copy' ? [withoutLabels] : []),
  general: (name, style) =>
    style === 'node' ? [withHostFiles(name), withoutContext(name), onHost] : [withCapabilities(name, 'SYS_PTRACE')],
  baseline: (name) => [withoutContext(name)],
  restricted: (name) => [restricted(name)],
  netadmin: (name, style) => [withCapabilities(name, 'NET_ADMIN', 'NET_RAW'), ...(style === 'node' ? [onHost] : [])],
  sysadmin: (name, style) => [
    secured(name, (context) => ({ ...context, privileged: true })),
    ...(style === 'node' ? [onHost, withHostFiles(name)] : []),
  ],
};

/** Applies --profile. Throws Failure for an unknown profile. */
export function withProfile(pod: Pod, container: string, style: Style, flags: Flags): Pod {
  const name = profileOf(flags);
  const changes = [
    ...(style === 'copy' && name !== 'legacy' ? [impliedValue(flags), sharingProcesses] : []),
    ...(profiles[name]?.(container, style) ?? []),
  ];
  return changes.reduce((changed, change) => change(changed), pod);
}

export function profileOf(flags: Flags): string {
  const name = flags.text('profile', 'general');
  if (!Object.hasOwn(profiles, name)) throw new Failure(`error: unknown profile: ${name}`);
  return name;
}
