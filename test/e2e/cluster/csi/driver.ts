import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import {
  type handleUnaryCall,
  loadPackageDefinition,
  Server,
  ServerCredentials,
  type ServiceClientConstructor,
} from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import { parse } from 'protobufjs';
import {
  csiDescriptor,
  type NodeExpandVolumeRequest,
  type NodePublishVolumeRequest,
  type NodeStageVolumeRequest,
  type NodeUnpublishVolumeRequest,
  type NodeUnstageVolumeRequest,
} from '../../../../pkg/generated/grpc/csi.ts';
import { loaderOptions } from '../../../../pkg/generated/grpc/wire.ts';
import { controllerHandlers } from './controller.ts';
import { controllerServices } from './controller-services.ts';

/**
 * A minimal CSI driver: a volume is a directory on its node, or a file behind a loop device. It runs in a pod on each
 * node, and serves the controller calls on the same socket. The test takes the role of the sidecars. Each volume
 * records the kubelet's requests in `.driver/`.
 */
const name = 'folder.csi.test';
const data = '/data';
const plugins = '/var/lib/kubelet';
const socket = path.join(plugins, 'plugins', name, 'csi.sock');
const registration = path.join(plugins, 'plugins_registry', `${name}-reg.sock`);

const run = (program: string, ...args: readonly string[]): string => execFileSync(program, args, { encoding: 'utf8' });
const directoryOf = (id: string): string => path.join(data, id);

/** Writes a request where the volume's users can read it. */
function tell(id: string, call: string, request: object): void {
  mkdirSync(path.join(directoryOf(id), '.driver'), { recursive: true });
  writeFileSync(path.join(directoryOf(id), '.driver', call), JSON.stringify(request));
}

function isMounted(target: string): boolean {
  return run('cat', '/proc/self/mountinfo')
    .split('\n')
    .some((line) => line.split(' ')[4] === target);
}

function bind(source: string, target: string, readOnly: boolean): void {
  if (isMounted(target)) return;
  run('mount', '-o', 'bind', source, target);
  if (readOnly) run('mount', '-o', 'remount,bind,ro', source, target);
}

function unmount(target: string): void {
  if (isMounted(target)) run('umount', target);
  rmSync(target, { recursive: true, force: true });
}

function loopDevice(id: string): string {
  const file = `${directoryOf(id)}.img`;
  if (!existsSync(file)) run('dd', 'if=/dev/zero', `of=${file}`, 'bs=1M', 'count=8');
  const known = (): string | undefined =>
    run('losetup', '-a')
      .split('\n')
      .find((line) => line.includes(`${id}.img`))
      ?.split(':')[0];
  if (known() === undefined) run('losetup', run('losetup', '-f').trim(), file);
  return known() ?? '';
}

const segments = { [`topology.${name}/node`]: process.env['NODE_NAME'] ?? '' };

const node = {
  NodeGetInfo: () => ({
    node_id: process.env['NODE_NAME'],
    max_volumes_per_node: 3,
    accessible_topology: { segments },
  }),
  NodeGetCapabilities: () => ({
    capabilities: ['STAGE_UNSTAGE_VOLUME', 'EXPAND_VOLUME', 'SINGLE_NODE_MULTI_WRITER'].map((type) => ({
      rpc: { type },
    })),
  }),
  NodeStageVolume: (request: NodeStageVolumeRequest) => {
    const { volume_id: id = '', staging_target_path: staging = '', volume_capability: capability } = request;
    tell(id, 'stage', request);
    if (capability?.mount !== undefined) bind(directoryOf(id), staging, false);
    return {};
  },
  NodeUnstageVolume: ({ volume_id: id = '', staging_target_path: staging = '' }: NodeUnstageVolumeRequest) => {
    if (isMounted(staging)) run('umount', staging);
    tell(id, 'unstage', {});
    return {};
  },
  NodePublishVolume: (request: NodePublishVolumeRequest) => {
    const { volume_id: id = '', target_path: target = '', staging_target_path: staging = '' } = request;
    tell(id, 'publish', request);
    if (request.volume_capability?.mount === undefined) {
      writeFileSync(target, '');
      bind(loopDevice(id), target, false);
      return {};
    }
    mkdirSync(target, { recursive: true });
    bind(staging === '' ? directoryOf(id) : staging, target, request.readonly === true);
    return {};
  },
  NodeUnpublishVolume: ({ volume_id: id = '', target_path: target = '' }: NodeUnpublishVolumeRequest) => {
    unmount(target);
    if (existsSync(`${directoryOf(id)}.img`)) run('losetup', '-d', loopDevice(id));
    // An inline volume is removed with its pod.
    if (id.startsWith('csi-')) rmSync(directoryOf(id), { recursive: true, force: true });
    return {};
  },
  NodeExpandVolume: (request: NodeExpandVolumeRequest) => {
    tell(request.volume_id ?? '', 'expand', request);
    return { capacity_bytes: request.capacity_range?.required_bytes };
  },
};

const registrar = {
  GetInfo: () => ({ type: 'CSIPlugin', name, endpoint: socket, supported_versions: ['1.0.0'] }),
  NotifyRegistrationStatus: (status: object) => {
    process.stdout.write(`registration: ${JSON.stringify(status)}\n`);
    return {};
  },
};

/** Each handler gets the request type of its method. */
type Handlers = Readonly<Record<string, (request: never) => object>>;

interface Served {
  readonly service: ServiceClientConstructor;
  readonly answers: Handlers;
}

function addTo(server: Server, { service, answers }: Served): void {
  server.addService(
    service.service,
    Object.fromEntries(
      Object.entries(answers).map(([method, answer]) => {
        const handler: handleUnaryCall<object, object> = ({ request }, done) => {
          try {
            process.stdout.write(`${method} ${JSON.stringify(request)}\n`);
            done(null, answer(request as never));
          } catch (err) {
            done({ code: 13, details: err instanceof Error ? err.message : String(err) });
          }
        };
        return [method, handler];
      }),
    ),
  );
}

function serve(file: string, served: readonly Served[]): void {
  const server = new Server();
  for (const each of served) addTo(server, each);
  mkdirSync(path.dirname(file), { recursive: true });
  rmSync(file, { force: true });
  server.bindAsync(`unix://${file}`, ServerCredentials.createInsecure(), (err) => {
    if (err !== null) throw err;
  });
  process.on('SIGTERM', () => {
    rmSync(file, { force: true });
    server.forceShutdown();
  });
}

const services = loadPackageDefinition(fromJSON(csiDescriptor, loaderOptions)) as unknown as {
  readonly csi: { readonly v1: { readonly Node: ServiceClientConstructor } };
  readonly pluginregistration: { readonly Registration: ServiceClientConstructor };
};
const controller = controllerHandlers({ name, directory: data, segments });
const { csi } = loadPackageDefinition(
  fromJSON(parse(controllerServices, { keepCase: true }).root.toJSON(), loaderOptions),
) as unknown as { readonly csi: { readonly v1: Readonly<Record<keyof typeof controller, ServiceClientConstructor>> } };
serve(socket, [
  { service: services.csi.v1.Node, answers: node },
  { service: csi.v1.Identity, answers: controller.Identity },
  { service: csi.v1.Controller, answers: controller.Controller },
  { service: csi.v1.GroupController, answers: controller.GroupController },
]);
serve(registration, [{ service: services.pluginregistration.Registration, answers: registrar }]);
