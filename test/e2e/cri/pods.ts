import { mkdirSync } from 'node:fs';
import path from 'node:path';
import type { ContainerConfig, SandboxConfig } from '../../../pkg/cri/client/messages.ts';
import { work, type Engine } from './engines.ts';
import { until } from '../../../pkg/base/testing/until.ts';

let count = 0;
type Overrides<T> = { readonly [K in keyof T]?: T[K] };

/** Returns a sandbox configuration like the kubelet's, with a unique name. */
export function podConfig(overrides: Overrides<SandboxConfig> = {}): SandboxConfig {
  const name = `pod-${++count}`;
  const logs = path.join(work, 'logs', name);
  mkdirSync(logs, { recursive: true });
  return {
    metadata: { name, uid: `uid-${name}`, namespace: 'default', attempt: 0 },
    hostname: name,
    log_directory: logs,
    dns_config: { servers: ['10.96.0.10'], searches: ['default.svc.cluster.local'], options: ['ndots:5'] },
    port_mappings: [],
    labels: { 'io.kubernetes.pod.uid': `uid-${name}`, app: name },
    annotations: { note: 'a "quoted" text' },
    linux: {
      cgroup_parent: `/kubepods/besteffort/pod${name}`,
      security_context: { namespace_options: { network: 'POD', pid: 'CONTAINER', ipc: 'POD' } },
    },
    ...overrides,
  };
}

export function containerConfig(script: string, overrides: Overrides<ContainerConfig> = {}): ContainerConfig {
  return {
    metadata: { name: 'app', attempt: 0 },
    image: { image: 'docker.io/library/busybox:1.35' },
    command: ['sh', '-c', script],
    args: [],
    envs: [],
    mounts: [],
    labels: { 'io.kubernetes.container.name': 'app' },
    annotations: {},
    log_path: 'app/0.log',
    linux: {
      resources: {},
      security_context: {
        namespace_options: { network: 'POD', pid: 'CONTAINER', ipc: 'POD' },
        seccomp: { profile_type: 'RuntimeDefault' },
      },
    },
    ...overrides,
  };
}

export interface Started {
  readonly sandbox: string;
  readonly id: string;
  readonly pod: SandboxConfig;
  /** The path of the container's log. */
  readonly log: string;
}

/** Starts a pod with one container. */
export async function startPod(
  { cri }: Engine,
  config: ContainerConfig,
  pod: SandboxConfig = podConfig(),
): Promise<Started> {
  const sandbox = await cri.runPodSandbox(pod);
  const id = await cri.createContainer(sandbox, config, pod);
  await cri.startContainer(id);
  return { sandbox, id, pod, log: path.join(pod.log_directory, config.log_path) };
}

/** Waits until the container has exited, and returns its status. */
export function exited({ cri }: Engine, id: string) {
  return until(`${id} exits`, async () => {
    const status = await cri.containerStatus(id);
    return status.state === 'CONTAINER_EXITED' && status;
  });
}
