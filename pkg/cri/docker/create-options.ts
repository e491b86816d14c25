import type { ContainerCreateOptions, HostConfig } from 'dockerode';
import type { ContainerConfig, NamespaceOption, PodSandboxConfig } from '../../generated/grpc/cri.ts';
import { resourceConfig, securityConfig, userOf, type DockerMount } from './host-config.ts';
import { dockerLabels, dockerName, type ContainerRecord, type SandboxRecord } from './record.ts';
import { RuntimeError } from './runtime-error.ts';
import type { HostEnvironment } from './host-environment.ts';

/**
 * The size of Docker's own log, from which the CRI log is written. It must hold everything that a container prints
 * while this runtime is down.
 */
const engineLog = { Type: 'json-file', Config: { 'max-size': '10m', 'max-file': '2' } };

/** Sandboxes do not use Docker networking. CNI plugins set up the pod network in the sandbox's namespace. */
export function sandboxOptions(
  config: PodSandboxConfig,
  record: SandboxRecord,
  environment: HostEnvironment,
): ContainerCreateOptions {
  const context = config.linux?.security_context;
  const onHost = record.namespaces.network === 'NODE';
  const user = userOf(context?.run_as_user, context?.run_as_group, undefined);
  const dns = config.dns_config;
  const host: HostConfig = {
    ...resourceConfig(config.linux?.resources ?? { cpu_shares: 2, oom_score_adj: -998 }, environment),
    ...securityConfig(context, environment),
    NetworkMode: onHost ? 'host' : 'none',
    IpcMode: record.namespaces.ipc === 'NODE' ? 'host' : 'shareable',
    ...(record.namespaces.pid === 'NODE' ? { PidMode: 'host' } : {}),
    ...(record.cgroupParent === '' ? {} : { CgroupParent: record.cgroupParent }),
    ...(record.runtimeHandler === '' ? {} : { Runtime: record.runtimeHandler }),
    Sysctls: { ...config.linux?.sysctls },
    LogConfig: { Type: 'none', Config: {} },
    // With an empty list, Docker uses the host's search domains. A single dot means none.
    ...(dns === undefined
      ? {}
      : {
          Dns: [...(dns.servers ?? [])],
          DnsSearch: (dns.searches ?? []).length === 0 ? ['.'] : [...(dns.searches ?? [])],
          DnsOptions: [...(dns.options ?? [])],
        }),
  };
  return {
    name: dockerName(record.metadata),
    Image: environment.pauseImage,
    ...(onHost || (config.hostname ?? '') === '' ? {} : { Hostname: config.hostname ?? '' }),
    ...(user === undefined ? {} : { User: user }),
    Labels: dockerLabels(record),
    HostConfig: host,
  };
}

export interface ContainerParts {
  readonly record: ContainerRecord;
  readonly sandbox: SandboxRecord;
  /** The id of the image. */
  readonly image: string;
  readonly mounts: readonly DockerMount[];
}

export function containerOptions(
  config: ContainerConfig,
  parts: ContainerParts,
  environment: HostEnvironment,
): ContainerCreateOptions {
  const { record, sandbox, image, mounts } = parts;
  const context = config.linux?.security_context;
  if ((config.CDI_devices ?? []).length > 0) throw new RuntimeError('unimplemented', 'CDI devices are not supported');
  const security = securityConfig(context, environment);
  const user = userOf(context?.run_as_user, context?.run_as_group, context?.run_as_username);
  const host: HostConfig = {
    ...resourceConfig(config.linux?.resources, environment),
    ...security,
    ...namespaceConfig(context?.namespace_options ?? sandbox.namespaces, record.sandboxId),
    ...(sandbox.cgroupParent === '' ? {} : { CgroupParent: sandbox.cgroupParent }),
    ...(sandbox.runtimeHandler === '' ? {} : { Runtime: sandbox.runtimeHandler }),
    Mounts: [...mounts],
    Devices: [
      ...((security.Devices as HostConfig['Devices']) ?? []),
      ...(config.devices ?? []).map((device) => ({
        PathOnHost: device.host_path ?? '',
        PathInContainer: device.container_path ?? '',
        CgroupPermissions: device.permissions ?? 'rwm',
      })),
    ],
    LogConfig: record.logPath === '' ? { Type: 'none', Config: {} } : engineLog,
  };
  const stdin = config.stdin === true;
  return {
    name: dockerName(sandbox.metadata, record.metadata),
    Image: image,
    // Docker takes the image's command only if neither is given, as Kubernetes defines it.
    ...((config.command ?? []).length === 0 ? {} : { Entrypoint: [...(config.command ?? [])] }),
    ...((config.args ?? []).length === 0 ? {} : { Cmd: [...(config.args ?? [])] }),
    ...((config.working_dir ?? '') === '' ? {} : { WorkingDir: config.working_dir ?? '' }),
    ...(user === undefined ? {} : { User: user }),
    Env: (config.envs ?? []).map(({ key, value }) => `${key}=${Buffer.from(value ?? '').toString()}`),
    Labels: dockerLabels(record),
    OpenStdin: stdin,
    StdinOnce: config.stdin_once === true,
    Tty: config.tty === true,
    ...stopSignal(config.stop_signal),
    // The kubelet runs probes itself.
    Healthcheck: { Test: ['NONE'] },
    HostConfig: host,
  };
}

function stopSignal(signal: string | undefined): { readonly StopSignal?: string } {
  return signal === undefined || signal === 'RUNTIME_DEFAULT'
    ? {}
    : { StopSignal: signal.replace('PLUS', '+').replace('MINUS', '-') };
}

function namespaceConfig(options: NamespaceOption, sandboxId: string): HostConfig {
  const pod = `container:${sandboxId}`;
  const pid = { POD: pod, NODE: 'host', TARGET: `container:${options.target_id ?? ''}`, CONTAINER: '' };
  if ((options.userns_options?.mode ?? 'POD') === 'POD' && options.userns_options !== undefined)
    throw new RuntimeError('unimplemented', 'user namespaces for pods are not supported');
  return {
    NetworkMode: options.network === 'NODE' ? 'host' : pod,
    IpcMode: options.ipc === 'NODE' ? 'host' : pod,
    PidMode: pid[options.pid ?? 'POD'],
  };
}
