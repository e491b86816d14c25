import { renameSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { promisify } from 'node:util';
import { loadPackageDefinition, Server, ServerCredentials, type ServiceClientConstructor } from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import { csiDescriptor, type RegistrationStatus } from '../../generated/grpc/csi.ts';
import {
  type Claim,
  kubeletDescriptor,
  type K8siokubeletpkgapisdrav1Device as Device,
  type NodePrepareResourcesRequest,
  type NodeUnprepareResourcesRequest,
} from '../../generated/grpc/kubelet.ts';
import { loaderOptions } from '../../generated/grpc/wire.ts';

type Done = (err: null, response: object) => void;
interface Call<Request> {
  readonly request: Request;
}

function serviceOf(descriptor: object, name: string): ServiceClientConstructor {
  const found = name
    .split('.')
    .reduce<unknown>(
      (scope, part) => (scope as Readonly<Record<string, unknown>>)[part],
      loadPackageDefinition(fromJSON(descriptor as never, loaderOptions)),
    );
  return found as ServiceClientConstructor;
}

/** A realistic DRA driver, on one socket in the kubelet's plugin directory. */
export class FixtureDraDriver {
  readonly name: string;
  readonly #socket: string;
  readonly #version: 'v1' | 'v1beta1';
  readonly #server = new Server();
  /** The registration status that the kubelet sent. */
  readonly told: RegistrationStatus[] = [];
  readonly prepared: string[] = [];
  readonly unprepared: string[] = [];
  /** An error for every claim. */
  problem = '';
  devices: (claim: Claim) => readonly Device[] = () => [];
  constructor(directory: string, name: string, version: 'v1' | 'v1beta1' = 'v1') {
    this.name = name;
    this.#socket = `${directory}/${name}.sock`;
    this.#version = version;
  }

  async serve(): Promise<void> {
    const responses = (claims: readonly Claim[] | undefined, response: (claim: Claim) => object): object => ({
      claims: Object.fromEntries(
        (claims ?? []).map((claim) => [claim.uid, this.problem === '' ? response(claim) : { error: this.problem }]),
      ),
    });
    this.#server.addService(serviceOf(csiDescriptor, 'pluginregistration.Registration').service, {
      GetInfo: (_: unknown, done: Done) => {
        done(null, { type: 'DRAPlugin', name: this.name, supported_versions: [`${this.#version}.DRAPlugin`] });
      },
      NotifyRegistrationStatus: ({ request }: Call<RegistrationStatus>, done: Done) => {
        this.told.push(request);
        done(null, {});
      },
    });
    this.#server.addService(
      serviceOf(kubeletDescriptor, `k8s.io.kubelet.pkg.apis.dra.${this.#version}.DRAPlugin`).service,
      {
        NodePrepareResources: ({ request }: Call<NodePrepareResourcesRequest>, done: Done) => {
          this.prepared.push(...(request.claims ?? []).map(({ name = '' }) => name));
          done(
            null,
            responses(request.claims, (claim) => ({ devices: this.devices(claim) })),
          );
        },
        NodeUnprepareResources: ({ request }: Call<NodeUnprepareResourcesRequest>, done: Done) => {
          this.unprepared.push(...(request.claims ?? []).map(({ name = '' }) => name));
          done(
            null,
            responses(request.claims, () => ({})),
          );
        },
      },
    );
    const bind = promisify(this.#server.bindAsync.bind(this.#server));
    await bind(`unix://${this.#socket}`, ServerCredentials.createInsecure());
  }

  /** Stops without removing its socket, like a killed process. */
  async crash(): Promise<void> {
    const left = createServer();
    await new Promise<void>((resolve) => left.listen(`${this.#socket}.left`, resolve));
    this.#server.forceShutdown();
    renameSync(`${this.#socket}.left`, this.#socket);
    await new Promise((resolve) => left.close(resolve));
  }

  stop(): void {
    this.#server.forceShutdown();
    rmSync(this.#socket, { force: true });
  }
}
