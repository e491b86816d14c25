import type { ContainerConfig, Mount } from '../../cri/client/messages.ts';
import type { ContainerEdits } from './cdi-files.ts';

/** Edits that the runtime's API has fields for. The others need a runtime that reads CDI files itself. */
const known = new Set(['env', 'deviceNodes', 'mounts', 'additionalGids']);

/**
 * Makes the changes of CDI devices in a container's configuration, for runtimes that do not know such devices. Variables
 * replace those of the pod, as they do in the runtimes. Throws if a device needs more than such a runtime can do.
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
  throw new Error(`the container's devices need a runtime that knows CDI devices (${what}), such as containerd 2`);
}

function toMount({ hostPath, containerPath, options = [] }: NonNullable<ContainerEdits['mounts']>[number]): Mount {
  return { container_path: containerPath, host_path: hostPath, readonly: options.includes('ro') };
}
