import type { ContainerConfig, Mount } from '../../cri/client/messages.ts';
import type { ContainerEdits } from './cdi-files.ts';

/** Edits that CRI has fields for. Other edits require a runtime with native CDI support. */
const known = new Set(['env', 'deviceNodes', 'mounts', 'additionalGids']);

/**
 * Applies CDI edits to a container config, for runtimes without CDI support. As in the runtimes, environment variables
 * override the pod's. Throws if an edit cannot be expressed in CRI.
 */
export function withCdiEdits(config: ContainerConfig, edits: readonly ContainerEdits[]): ContainerConfig {
  for (const edit of edits) assertPossible(edit);
  const variables = new Map(
    edits.flatMap(({ env = [] }) => env).map((text) => [text.replace(/=.*/s, ''), text.replace(/^[^=]*=?/, '')]),
  );
  const { security_context: security } = config.linux;
  const groups = new Set([
    ...(security.supplemental_groups ?? []),
    ...edits.flatMap(({ additionalGids = [] }) => additionalGids),
  ]);
  return {
    ...config,
    envs: [
      ...config.envs.filter(({ key }) => !variables.has(key)),
      ...[...variables].map(([key, value]) => ({ key, value })),
    ],
    devices: [
      ...(config.devices ?? []),
      ...edits
        .flatMap(({ deviceNodes = [] }) => deviceNodes)
        .map(({ path, hostPath = path, permissions = 'rwm' }) => ({
          container_path: path,
          host_path: hostPath,
          permissions,
        })),
    ],
    mounts: [...config.mounts, ...edits.flatMap(({ mounts = [] }) => mounts).map(toMount)],
    linux: {
      ...config.linux,
      security_context: groups.size === 0 ? security : { ...security, supplemental_groups: [...groups] },
    },
  };
}

function assertPossible(edits: ContainerEdits): void {
  const others = Object.keys(edits).filter((key) => !known.has(key));
  const special = (edits.mounts ?? []).filter(({ type = '' }) => !['', 'bind', 'none'].includes(type));
  if (others.length === 0 && special.length === 0) return;
  const what = [...others, ...special.map(({ type = '' }) => `mounts of type ${type}`)].join(', ');
  throw new Error(`the container's devices require a runtime with CDI support (${what}), such as containerd 2`);
}

function toMount({ hostPath, containerPath, options = [] }: NonNullable<ContainerEdits['mounts']>[number]): Mount {
  return { container_path: containerPath, host_path: hostPath, readonly: options.includes('ro') };
}
