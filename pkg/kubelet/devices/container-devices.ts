import type { ContainerConfig, Mount } from '../../cri/client/messages.ts';
import type { ContainerAllocateResponse } from '../../generated/grpc/kubelet.ts';
import { withCdiEdits } from './cdi-config.ts';
import type { ContainerEdits } from './cdi-files.ts';

/** The settings that a container needs to use its allocated devices. */
export interface ContainerDevices {
  readonly environment: ReadonlyMap<string, string>;
  readonly mounts: readonly Mount[];
  readonly devices: NonNullable<ContainerConfig['devices']>;
  readonly annotations: ReadonlyMap<string, string>;
  /** Names such as `vendor.com/class=device`, which the runtime resolves from the node's CDI specs. */
  readonly cdiDevices: ReadonlySet<string>;
  /** The resolved edits, for a runtime without CDI support. */
  readonly cdiEdits?: readonly ContainerEdits[];
}

/** Merges the responses of several plugins. On a duplicate path or name, the first one wins. */
export function containerDevices(responses: readonly ContainerAllocateResponse[]): ContainerDevices {
  const mounts = new Map<string, Mount>();
  const devices = new Map<string, ContainerDevices['devices'][number]>();
  const environment = new Map<string, string>();
  const annotations = new Map<string, string>();
  const keep = <T>(map: Map<string, T>, key: string, value: T): void => {
    if (!map.has(key)) map.set(key, value);
  };
  for (const response of responses) {
    for (const [name, value] of Object.entries(response.envs ?? {})) keep(environment, name, value);
    for (const [name, value] of Object.entries(response.annotations ?? {})) keep(annotations, name, value);
    for (const {
      container_path: target = '',
      host_path: source = '',
      read_only: readonly = false,
    } of response.mounts ?? [])
      keep(mounts, target, { container_path: target, host_path: source, readonly });
    for (const { container_path: target = '', host_path: source = '', permissions = '' } of response.devices ?? [])
      keep(devices, target, { container_path: target, host_path: source, permissions });
  }
  return {
    environment,
    annotations,
    mounts: [...mounts.values()],
    devices: [...devices.values()],
    cdiDevices: new Set(responses.flatMap(({ cdi_devices: named }) => (named ?? []).map(({ name = '' }) => name))),
  };
}

/** Adds the devices to a container's configuration. Their environment variables are already set. */
export function withDevices(config: ContainerConfig, added: ContainerDevices): ContainerConfig {
  const own: ContainerConfig = {
    ...config,
    mounts: [...added.mounts, ...config.mounts],
    devices: [...added.devices, ...(config.devices ?? [])],
    annotations: { ...Object.fromEntries(added.annotations), ...config.annotations },
  };
  if (added.cdiEdits !== undefined) return withCdiEdits(own, added.cdiEdits);
  return added.cdiDevices.size === 0 ? own : { ...own, CDI_devices: [...added.cdiDevices].map((name) => ({ name })) };
}
