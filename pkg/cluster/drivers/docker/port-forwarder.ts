import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, isIPv4, type AddressInfo } from 'node:net';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from '../../../base/log.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import type { ClientDependencies } from '../../../client/api-client.ts';
import { portMappingsFile } from '../../config/port-mappings.ts';
import type { HostListener, PortRequest } from '../../forwarding/forward-listen.ts';
import { forwardToLoopback, loopbackRequests } from '../../forwarding/forward-loopback.ts';
import { networkOf } from '../../contracts/topology.ts';
import { ServiceForwarder } from '../../forwarding/forward-services.ts';
import type { ForwardedPort } from '../../contracts/node.ts';
import { withServer } from '../../host/admin-kubeconfig.ts';
import type { DockerNode } from './docker-node.ts';
import { RelayClient } from './relay.ts';

const exitWaitMs = 5_000;
/** deploy/node/docker/boot.sh writes the host's address and the allowed ports here, unless the engine forwards them. */
const loopbackPortsFile = '/run/loopback-ports';

async function listenOn(
  { protocol, address = '127.0.0.1' }: PortRequest,
  port: number,
): Promise<HostListener | undefined> {
  const type = address.includes(':') ? 'udp6' : 'udp4';
  const server = protocol === 'UDP' ? createSocket(type).bind(port, address) : createServer().listen(port, address);
  try {
    await once(server, 'listening');
    return { server, port: (server.address() as AddressInfo).port };
  } catch {
    server.close();
    return undefined;
  }
}

async function openPorts(requests: readonly PortRequest[]): Promise<readonly (HostListener | undefined)[]> {
  const listeners: (HostListener | undefined)[] = [];
  for (const request of requests) {
    let listener: HostListener | undefined;
    for (const port of request.candidates) listener ??= await listenOn(request, port);
    listeners.push(listener);
  }
  return listeners;
}

/**
 * Forwards the allowed ports from the address by which the nodes know the host to its loopback interface. Other
 * containers of the engine reach that address too, so only clients on the node network are served.
 */
async function openLoopbackPorts(control: DockerNode, logger: Logger): Promise<readonly (HostListener | undefined)[]> {
  const [address = '', ports = ''] = (await control.readFile(loopbackPortsFile).catch(() => '')).trim().split(' ');
  if (!isIPv4(address) || ports === '') return [];
  const requests = loopbackRequests(ports.split(',').map(Number), address);
  const listeners = await openPorts(requests);
  forwardToLoopback(requests, listeners, logger, (client) => networkOf(client) === networkOf(control.ip));
  return listeners;
}

/**
 * The process on the host that serves a Docker cluster's node ports and load balancers at 127.0.0.1. It exits by itself
 * when the control plane's container stops, so it is never signalled by a process ID that may have been reused.
 */
export class PortForwarder {
  readonly #stateDirectory: string;
  constructor(stateDirectory: string) {
    this.#stateDirectory = stateDirectory;
  }

  #file(name: 'ports.json' | 'pid' | 'log' | 'kubeconfig'): string {
    return path.join(this.#stateDirectory, `docker-forward.${name}`);
  }

  get isRunning(): boolean {
    try {
      const pid = Number(readFileSync(this.#file('pid'), 'utf8'));
      return pid > 0 && process.kill(pid, 0);
    } catch {
      return false;
    }
  }

  ports(): readonly ForwardedPort[] {
    const file = this.#file('ports.json');
    return this.isRunning && existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as ForwardedPort[]) : [];
  }

  start(bundle: string): void {
    mkdirSync(this.#stateDirectory, { recursive: true });
    rmSync(this.#file('ports.json'), { force: true });
    const log = openSync(this.#file('log'), 'w');
    const args = [bundle, 'cluster', 'docker-forward', `--state-dir=${this.#stateDirectory}`];
    const child = spawn(process.execPath, args, { detached: true, windowsHide: true, stdio: ['ignore', log, log] });
    closeSync(log);
    child.unref();
    writeFileSync(this.#file('pid'), String(child.pid ?? ''));
  }

  /** Call this once the control plane has stopped. Waits until the ports are free, and removes the process's files. */
  async cleanUp(): Promise<void> {
    for (const deadline = Date.now() + exitWaitMs; this.isRunning && Date.now() < deadline; ) await delay(50);
    for (const name of ['ports.json', 'pid', 'log', 'kubeconfig'] as const) rmSync(this.#file(name), { force: true });
  }

  /** Runs the forwarder. The first of `nodes` is the control plane. */
  async run(
    nodes: readonly DockerNode[],
    apiServer: string,
    deps: ClientDependencies,
    stop: AbortSignal,
  ): Promise<void> {
    const [control] = nodes;
    if (control === undefined) return;
    const stopped = new AbortController();
    const signal = AbortSignal.any([stop, stopped.signal]);
    void control.stopped().then(() => stopped.abort());
    const relay = new RelayClient(() => control.openStream(['coxswain', 'cluster', 'relay']));
    const loopback = await openLoopbackPorts(control, deps.logger);
    try {
      const kubeconfig = await waitForAdminKubeconfig(control, signal);
      if (kubeconfig === undefined) return;
      await replaceFile(this.#file('kubeconfig'), withServer(kubeconfig, apiServer), { mode: 0o600 });
      const options = {
        kubeconfig: this.#file('kubeconfig'),
        stateFile: this.#file('ports.json'),
        mappingsFile: portMappingsFile(this.#stateDirectory),
        nodes: nodes.map(({ ip }) => ip),
        open: openPorts,
        pass: relay.pass.bind(relay),
      };
      await new ServiceForwarder(options, deps).run(signal);
    } finally {
      relay.close();
      for (const listener of loopback) listener?.server.close();
      rmSync(this.#file('pid'), { force: true });
    }
  }
}

/** Waits for kubeadm to finish, because the API server rejects the administrator until then. Undefined on abort. */
async function waitForAdminKubeconfig(node: DockerNode, signal: AbortSignal): Promise<string | undefined> {
  const [kubeconfig, progress] = ['/etc/kubernetes/admin.conf', '/etc/kubernetes/tmp/kubeadm-progress.json'];
  while (!signal.aborted) {
    const { code } = await node.exec(['test', '-e', kubeconfig, '-a', '!', '-e', progress]);
    if (code === 0) return node.readFile(kubeconfig);
    // Any other code means that the container has stopped.
    if (code !== 1) break;
    await delay(500);
  }
  return undefined;
}
