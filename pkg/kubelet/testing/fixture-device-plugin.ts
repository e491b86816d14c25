import path from 'node:path';
import { promisify } from 'node:util';
import {
  credentials,
  loadPackageDefinition,
  Server,
  ServerCredentials,
  type ServerWritableStream,
  type ServiceClientConstructor,
} from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import {
  type AllocateRequest,
  type ContainerAllocateResponse,
  type Device,
  type DevicePluginOptions,
  kubeletDescriptor,
  type PreferredAllocationRequest,
  type PreStartContainerRequest,
} from '../../generated/grpc/kubelet.ts';
import { loaderOptions } from '../../generated/grpc/wire.ts';

type Done = (err: null, response: object) => void;
interface Registrar {
  Register(request: object, done: (err: Error | null) => void): void;
  close(): void;
}
interface Call<Request> {
  readonly request: Request;
}

const { DevicePlugin, Registration } = loadPackageDefinition(fromJSON(kubeletDescriptor, loaderOptions))[
  'v1beta1'
] as unknown as Readonly<Record<'DevicePlugin' | 'Registration', ServiceClientConstructor>>;

/** A realistic device plugin that serves its socket, registers and lists its devices. */
export class FixtureDevicePlugin {
  readonly resource: string;
  readonly #directory: string;
  readonly #server = new Server();
  readonly #readers = new Set<ServerWritableStream<object, object>>();
  #devices: readonly Device[];
  options: DevicePluginOptions = {};
  /** Returns the Allocate response for these devices. */
  answer: (ids: readonly string[]) => ContainerAllocateResponse = (ids) => ({ envs: { DEVICES: ids.join() } });
  preferred: readonly string[] = [];
  /** The NUMA nodes of devices; the others have none. */
  numaNodes: Readonly<Record<string, number>> = {};
  readonly allocated: string[][] = [];
  readonly preStarted: string[][] = [];
  constructor(directory: string, resource: string, devices: readonly string[]) {
    this.#directory = directory;
    this.resource = resource;
    this.#devices = devices.map((ID) => ({ ID, health: 'Healthy' }));
  }

  get #socket(): string {
    return `${this.resource.replaceAll('/', '-')}.sock`;
  }

  async serve(): Promise<void> {
    this.#server.addService(DevicePlugin.service, {
      GetDevicePluginOptions: (_: unknown, done: Done) => done(null, this.options),
      ListAndWatch: (call: ServerWritableStream<object, object>) => {
        this.#readers.add(call);
        call.on('cancelled', () => this.#readers.delete(call));
        call.write({ devices: this.#list() });
      },
      GetPreferredAllocation: (_: Call<PreferredAllocationRequest>, done: Done) =>
        done(null, { container_responses: [{ deviceIDs: this.preferred }] }),
      Allocate: ({ request }: Call<AllocateRequest>, done: Done) => {
        const requested = (request.container_requests ?? []).map(({ devices_ids: ids }) => [...(ids ?? [])]);
        this.allocated.push(...requested);
        done(null, { container_responses: requested.map((ids) => this.answer(ids)) });
      },
      PreStartContainer: ({ request }: Call<PreStartContainerRequest>, done: Done) => {
        this.preStarted.push([...(request.devices_ids ?? [])]);
        done(null, {});
      },
    });
    const bind = promisify(this.#server.bindAsync.bind(this.#server));
    await bind(`unix://${path.join(this.#directory, this.#socket)}`, ServerCredentials.createInsecure());
  }

  /** Rejects with the kubelet's message if registration fails. */
  async register(version = 'v1beta1'): Promise<void> {
    const kubelet = new Registration(
      `unix://${path.join(this.#directory, 'kubelet.sock')}`,
      credentials.createInsecure(),
    ) as unknown as Registrar;
    try {
      await new Promise<void>((resolve, reject) => {
        kubelet.Register({ version, endpoint: this.#socket, resource_name: this.resource }, (err) =>
          err === null ? resolve() : reject(new Error(err.message)),
        );
      });
    } finally {
      kubelet.close();
    }
  }

  /** Replaces the list of devices: `true` for the healthy ones. */
  report(devices: Readonly<Record<string, boolean>>): void {
    this.#devices = Object.entries(devices).map(([ID, healthy]) => ({ ID, health: healthy ? 'Healthy' : 'Unhealthy' }));
    for (const reader of this.#readers) reader.write({ devices: this.#list() });
  }

  #list(): readonly Device[] {
    return this.#devices.map((device) => {
      const ID = this.numaNodes[device.ID ?? ''];
      return ID === undefined ? device : { ...device, topology: { nodes: [{ ID }] } };
    });
  }

  stop(): void {
    this.#server.forceShutdown();
  }
}
