import { errorMessage } from '../../base/errors.ts';
import type {
  AttachRequest,
  AttachResponse,
  ContainerStatsRequest,
  ContainerStatsResponse,
  ContainerStatusRequest,
  ContainerStatusResponse,
  CreateContainerRequest,
  CreateContainerResponse,
  ExecRequest,
  ExecResponse,
  ExecSyncRequest,
  ExecSyncResponse,
  ImageFsInfoResponse,
  ImageStatusRequest,
  ImageStatusResponse,
  ListContainersRequest,
  ListContainersResponse,
  ListContainerStatsRequest,
  ListContainerStatsResponse,
  ListImagesRequest,
  ListImagesResponse,
  ListPodSandboxRequest,
  ListPodSandboxResponse,
  ListPodSandboxStatsRequest,
  ListPodSandboxStatsResponse,
  PodSandboxStatsRequest,
  PodSandboxStatsResponse,
  PodSandboxStatusRequest,
  PodSandboxStatusResponse,
  PortForwardRequest,
  PortForwardResponse,
  PullImageRequest,
  PullImageResponse,
  RemoveContainerRequest,
  RemoveImageRequest,
  RemovePodSandboxRequest,
  ReopenContainerLogRequest,
  RunPodSandboxRequest,
  RunPodSandboxResponse,
  RuntimeConfigResponse,
  StartContainerRequest,
  StatusResponse,
  StopContainerRequest,
  StopPodSandboxRequest,
  UpdateContainerResourcesRequest,
  VersionResponse,
} from '../../generated/grpc/cri.ts';
import type { Runtime } from './runtime.ts';
import type { Streams } from '../../transport/streaming/remote-streams.ts';
import { runtimeError } from './runtime-error.ts';

const criVersion = '0.1.0';
const nothing = {};

/** Returns the unary RuntimeService handlers, by method name. */
export function runtimeCalls(runtime: Runtime) {
  const { docker, sandboxes, containers, logs, commands, stats, streaming, network } = runtime;
  return {
    async Version(): Promise<VersionResponse> {
      const { Version: version } = await docker.version();
      return { version: criVersion, runtime_name: 'docker', runtime_version: version, runtime_api_version: 'v1' };
    },
    async Status(): Promise<StatusResponse> {
      const down = await docker.ping().then(
        () => undefined,
        (err: unknown) => errorMessage(runtimeError(err)),
      );
      const noNetwork = await network.problem();
      const condition = (type: string, reason: string, problem: string | undefined): object => ({
        type,
        status: problem === undefined,
        ...(problem === undefined ? {} : { reason, message: problem }),
      });
      const runtimes =
        down === undefined ? Object.keys(((await docker.info()) as { Runtimes?: object }).Runtimes ?? {}) : [];
      return {
        status: {
          conditions: [
            condition('RuntimeReady', 'DockerDaemonNotReady', down),
            condition(
              'NetworkReady',
              'NetworkPluginNotReady',
              noNetwork && `Network plugin returns error: ${noNetwork}`,
            ),
          ],
        },
        runtime_handlers: ['', ...runtimes].map((name) => ({ name, features: {} })),
      };
    },
    RuntimeConfig: async (): Promise<RuntimeConfigResponse> => {
      const { CgroupDriver: driver } = (await docker.info()) as { readonly CgroupDriver?: string };
      return { linux: { cgroup_driver: driver === 'systemd' ? 'SYSTEMD' : 'CGROUPFS' } };
    },
    UpdateRuntimeConfig: () => Promise.resolve(nothing),

    RunPodSandbox: async (request: RunPodSandboxRequest): Promise<RunPodSandboxResponse> => ({
      pod_sandbox_id: await sandboxes.run(request),
    }),
    StopPodSandbox: async ({ pod_sandbox_id: id = '' }: StopPodSandboxRequest) => {
      await sandboxes.stop(id);
      return nothing;
    },
    RemovePodSandbox: async ({ pod_sandbox_id: id = '' }: RemovePodSandboxRequest) => {
      await sandboxes.remove(id);
      return nothing;
    },
    PodSandboxStatus: (request: PodSandboxStatusRequest): Promise<PodSandboxStatusResponse> =>
      sandboxes.status(request),
    ListPodSandbox: async (request: ListPodSandboxRequest): Promise<ListPodSandboxResponse> => ({
      items: await sandboxes.list(request),
    }),

    CreateContainer: async (request: CreateContainerRequest): Promise<CreateContainerResponse> => ({
      container_id: await containers.create(request),
    }),
    StartContainer: async ({ container_id: id = '' }: StartContainerRequest) => {
      await containers.start(id);
      return nothing;
    },
    StopContainer: async ({ container_id: id = '', timeout = 0 }: StopContainerRequest, signal: AbortSignal) => {
      await containers.stop(id, Number(timeout), signal);
      return nothing;
    },
    RemoveContainer: async ({ container_id: id = '' }: RemoveContainerRequest) => {
      await containers.remove(id);
      return nothing;
    },
    ListContainers: async (request: ListContainersRequest): Promise<ListContainersResponse> => ({
      containers: await containers.list(request),
    }),
    ContainerStatus: async (request: ContainerStatusRequest): Promise<ContainerStatusResponse> => {
      const { status, ...details } = await containers.status(request.container_id ?? '');
      return { status, ...(request.verbose === true ? { info: { info: JSON.stringify(details) } } : {}) };
    },
    UpdateContainerResources: async (request: UpdateContainerResourcesRequest) => {
      await containers.update(request);
      return nothing;
    },
    ReopenContainerLog: async ({ container_id: id = '' }: ReopenContainerLogRequest) => {
      await logs.reopen((await containers.running(id)).id);
      return nothing;
    },

    ExecSync: async (request: ExecSyncRequest, signal: AbortSignal): Promise<ExecSyncResponse> =>
      commands.execSync((await containers.running(request.container_id ?? '')).id, request, signal),
    Exec: async (request: ExecRequest): Promise<ExecResponse> => {
      const { id } = await containers.running(request.container_id ?? '');
      const streams = streamsOf(request);
      const begin = () => commands.exec(id, request.cmd ?? [], streams);
      return { url: streaming.url({ kind: 'command', streams, begin }) };
    },
    Attach: async (request: AttachRequest): Promise<AttachResponse> => {
      const { id } = await containers.running(request.container_id ?? '');
      const streams = streamsOf(request);
      return { url: streaming.url({ kind: 'command', streams, begin: () => commands.attach(id, streams) }) };
    },
    PortForward: async ({
      pod_sandbox_id: id = '',
      port: ports = [],
    }: PortForwardRequest): Promise<PortForwardResponse> => {
      const sandbox = await sandboxes.get(id);
      return { url: streaming.url({ kind: 'ports', ports, namespace: () => sandboxes.namespace(sandbox.id) }) };
    },

    ContainerStats: async ({ container_id: id = '' }: ContainerStatsRequest): Promise<ContainerStatsResponse> => ({
      stats: await stats.container(id),
    }),
    ListContainerStats: async ({ filter }: ListContainerStatsRequest): Promise<ListContainerStatsResponse> => ({
      stats: await stats.containers(filter),
    }),
    PodSandboxStats: async ({ pod_sandbox_id: id = '' }: PodSandboxStatsRequest): Promise<PodSandboxStatsResponse> => ({
      stats: await stats.pod(id),
    }),
    ListPodSandboxStats: async ({ filter }: ListPodSandboxStatsRequest): Promise<ListPodSandboxStatsResponse> => ({
      stats: await stats.pods(filter),
    }),
  };
}

/** Returns the unary ImageService handlers. */
export function imageCalls({ images, imageMounts }: Pick<Runtime, 'images' | 'imageMounts'>) {
  /** By image ID. Docker rejects a removal that overlaps with another, so such calls share one. */
  const removals = new Map<string, Promise<void>>();
  const remove = async (id: string): Promise<void> => {
    await imageMounts.release(id);
    await images.remove(id);
  };
  return {
    ListImages: async ({ filter }: ListImagesRequest): Promise<ListImagesResponse> => ({
      images: await images.list(filter?.image?.image ?? ''),
    }),
    ImageStatus: ({ image, verbose }: ImageStatusRequest): Promise<ImageStatusResponse> =>
      images.status(image?.image ?? '', verbose === true),
    PullImage: async (request: PullImageRequest, signal: AbortSignal): Promise<PullImageResponse> => ({
      image_ref: await images.pull(request, signal),
    }),
    RemoveImage: async ({ image }: RemoveImageRequest) => {
      const found = await images.find(image?.image ?? '');
      if (found === undefined) return nothing;
      const removal = removals.get(found.Id) ?? remove(found.Id).finally(() => removals.delete(found.Id));
      removals.set(found.Id, removal);
      await removal;
      return nothing;
    },
    ImageFsInfo: (): Promise<ImageFsInfoResponse> => images.filesystem(),
  };
}

/** With a TTY, stderr is merged into stdout. */
function streamsOf(request: ExecRequest | AttachRequest): Streams {
  const { stdin = false, stdout = false, stderr = false, tty = false } = request;
  return { stdin, stdout, stderr: stderr && !tty, tty };
}
