import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { Duplex } from 'node:stream';
import { attempt } from '../../../base/errors.ts';
import { watchPath } from '../../../base/files/watch-path.ts';
import { linkSignal } from '../../../base/signals.ts';
import type { ClientDependencies } from '../../../client/api-client.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { ForwardedPort } from '../../model/contracts/node.ts';
import { apiPort } from '../../model/contracts/topology.ts';
import { ServiceForwarder } from '../../network/forwarding/forward-services.ts';
import { openPorts } from '../../network/forwarding/open-ports.ts';
import { builtInCommand } from '../../host/built-in-kubectl.ts';
import { readValue } from '../../host/proc.ts';
import { RelayClient } from './relay.ts';
import { forwarderFiles } from '../../model/state/layout.ts';
import { poll } from '../../host/poll.ts';
import { hostServiceEnvironment } from '../../host/cluster-environment.ts';

const exitWaitMs = 5_000;
const allowMsMax = 60_000;
const publishMsMax = 30_000;
const fallbackMs = 200;

/**
 * The process on the host that serves a Docker cluster's node ports and load balancers at 127.0.0.1. It exits by itself
 * when the cluster's container stops, so it is never signalled by a process ID that may have been reused.
 */
export class PortForwarder {
  readonly #stateDirectory: string;
  constructor(stateDirectory: string) {
    this.#stateDirectory = stateDirectory;
  }

  get isRunning(): boolean {
    const pid = Number(readValue(forwarderFiles.pid.pathIn(this.#stateDirectory)));
    return pid > 0 && attempt(() => process.kill(pid, 0)) === true;
  }

  ports(): readonly ForwardedPort[] {
    return this.isRunning ? (forwarderFiles.ports.read(this.#stateDirectory) ?? []) : [];
  }

  /** Starts the process unless it is running. */
  start(bundle: string): void {
    if (this.isRunning) return;
    mkdirSync(this.#stateDirectory, { recursive: true });
    rmSync(forwarderFiles.ports.pathIn(this.#stateDirectory), { force: true });
    const log = openSync(forwarderFiles.log.pathIn(this.#stateDirectory), 'a');
    const [program, ...args] = builtInCommand(bundle, [
      'internal',
      'docker-forward',
      `--state-dir=${this.#stateDirectory}`,
    ]);
    // On Windows, a process keeps its working directory from being removed.
    const child = spawn(program, args, {
      cwd: tmpdir(),
      env: hostServiceEnvironment(process.env),
      detached: true,
      windowsHide: true,
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    child.unref();
    writeFileSync(forwarderFiles.pid.pathIn(this.#stateDirectory), String(child.pid ?? ''));
  }

  /**
   * Tells the process the administrator's credentials and the nodes, which change with a reset or a new worker. Resolves
   * when it has opened the ports of the Services, so that their URLs work after a start.
   */
  async publish(kubeconfig: string, nodes: readonly { readonly ip: string }[]): Promise<void> {
    const directory = this.#stateDirectory;
    const addresses = nodes.map(({ ip }) => ip).join();
    const hasAddresses = readValue(forwarderFiles.addresses.pathIn(directory)) === addresses;
    if (!hasAddresses || readValue(forwarderFiles.kubeconfig.pathIn(directory)) !== kubeconfig.trim()) {
      // The process then opens all ports again.
      await forwarderFiles.ports.remove(directory);
      await forwarderFiles.addresses.write(directory, addresses);
      await forwarderFiles.kubeconfig.write(directory, kubeconfig);
    }
    await poll(() => forwarderFiles.ports.existsIn(directory) || !this.isRunning, publishMsMax);
  }

  /** Resolves when the container reaches exactly these ports of the host's loopback interface. See offer-host.ts. */
  async allowPorts(ports: readonly number[]): Promise<void> {
    const directory = this.#stateDirectory;
    const isApplied = (): boolean => (forwarderFiles.openPorts.read(directory) ?? '') === ports.join();
    if (ports.length === 0) await forwarderFiles.allowedPorts.remove(directory);
    else await forwarderFiles.allowedPorts.write(directory, ports.join());
    if (await poll(isApplied, allowMsMax, 20)) return;
    const problem = "the cluster's port forwarder has not applied the host's loopback ports";
    throw new ClusterError('timeout', problem, `see ${forwarderFiles.log.pathIn(directory)}`);
  }

  /** Call this once the container has stopped. Waits until the ports are free, and removes the process's files. */
  async cleanUp(): Promise<void> {
    await poll(() => !this.isRunning, exitWaitMs, 50);
    for (const file of Object.values(forwarderFiles)) rmSync(file.pathIn(this.#stateDirectory), { force: true });
  }

  /**
   * Runs the forwarder. `startRelay` starts `coxswain internal relay` where it can reach the nodes. With `hostApiPort`,
   * it also serves the API server there.
   */
  async run(
    startRelay: () => Promise<Duplex>,
    hostApiPort: number | undefined,
    clustersDirectory: string,
    deps: ClientDependencies,
    stop: AbortSignal,
  ): Promise<void> {
    const relay = new RelayClient(startRelay);
    const nodes = (): readonly string[] => readValue(forwarderFiles.addresses.pathIn(this.#stateDirectory)).split(',');
    const published = (): string =>
      `${nodes().join()} ${readValue(forwarderFiles.kubeconfig.pathIn(this.#stateDirectory))}`;
    const [api] = await openPorts(hostApiPort === undefined ? [] : [{ protocol: 'TCP', candidates: [hostApiPort] }]);
    if (api !== undefined) relay.pass(api.server, () => nodes().map((host) => ({ host, port: apiPort })));
    const options = {
      kubeconfig: forwarderFiles.kubeconfig.pathIn(this.#stateDirectory),
      stateFile: forwarderFiles.ports.pathIn(this.#stateDirectory),
      stateDirectory: this.#stateDirectory,
      clustersDirectory,
      open: openPorts,
      pass: relay.pass.bind(relay),
      connect: relay.connect.bind(relay),
    };
    const names = [forwarderFiles.addresses.name, forwarderFiles.kubeconfig.name];
    const watched = { clock: deps.clock, fallbackMs, names };
    try {
      while (!stop.aborted) {
        const outdated = linkSignal(stop);
        const stopWatching = watchPath(
          this.#stateDirectory,
          watched,
          () => published() !== current && outdated.abort(),
        );
        const current = published();
        await new ServiceForwarder({ ...options, nodes: nodes() }, deps).run(outdated.signal).finally(() => {
          stopWatching();
          outdated.unlink();
        });
      }
    } finally {
      relay.close();
      api?.server.close();
      rmSync(forwarderFiles.pid.pathIn(this.#stateDirectory), { force: true });
    }
  }
}
