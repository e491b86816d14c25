import { Socket } from 'node:dgram';
import { existsSync, unwatchFile, watchFile } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { sleep } from '../../base/clock.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { ClientDependencies } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { Informer } from '../../client/informer.ts';
import { loadKubeconfig, type ClientConfig } from '../../client/kubeconfig.ts';
import { ingressClasses, services } from '../../client/resources.ts';
import { readPortMappings, type PortMapping } from '../config/port-mappings.ts';
import type { ForwardedPort } from '../contracts/node.ts';
import { forwardConnections } from './forward.ts';
import { forwardDatagrams } from './forward-datagrams.ts';
import type { HostListener, PortRequest } from './forward-listen.ts';
import {
  planPorts,
  idOf,
  withMappings,
  type ClassFields,
  type PlannedPort,
  type ServiceFields,
} from './forward-plan.ts';

export interface ServiceForwarderOptions {
  /** The administrator's kubeconfig on the control plane node. It may not exist yet. */
  readonly kubeconfig: string;
  /** The file to which the published ports are written, for `coxswain status`. */
  readonly stateFile: string;
  /** The file with the user's port mappings. It may appear, change and disappear. */
  readonly mappingsFile?: string | undefined;
  readonly nodes: readonly string[];
  readonly open: (requests: readonly PortRequest[]) => Promise<readonly (HostListener | undefined)[]>;
  /** Overrides how traffic is forwarded, for a process that cannot reach the targets directly. */
  readonly pass?: (server: HostListener['server'], targets: () => PlannedPort['targets']) => void;
}

interface Open {
  plan: PlannedPort;
  readonly listener: HostListener | undefined;
}

const lookAgainMs = 500;

/** Watches Services, and publishes their node ports and load balancers on the host, beside the user's mappings. */
export class ServiceForwarder implements Runnable {
  readonly name = 'forward services';
  readonly #options: ServiceForwarderOptions;
  readonly #deps: ClientDependencies;
  #mappings = '[]';
  readonly #open = new Map<string, Open>();
  constructor(options: ServiceForwarderOptions, deps: ClientDependencies) {
    this.#options = options;
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#deps;
    let config = this.#config();
    while (config === undefined) {
      await sleep(clock, lookAgainMs, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      config = this.#config();
    }
    const client = connectClient(config, this.#deps);
    const informer = new Informer(client, services, {}, this.#deps);
    const queue = new WorkQueue({ name: this.name, clock, logger, workers: 1 });
    const classes = new Informer(client, ingressClasses, {}, this.#deps);
    for (const source of [informer, classes]) source.onChange(() => queue.add('ports'));
    const { mappingsFile: file } = this.#options;
    const onMappings = (): void => queue.add('ports');
    if (file !== undefined) watchFile(file, { interval: lookAgainMs, persistent: false }, onMappings);
    const sync = (): Promise<void> =>
      this.sync(informer.list(), classes.list(), file === undefined ? [] : readPortMappings(file));
    const follow = { name: 'ports', run: (stop: AbortSignal) => queue.run(sync, stop) };
    try {
      await runServices([informer, classes, follow], signal);
    } finally {
      if (file !== undefined) unwatchFile(file, onMappings);
      for (const { listener } of this.#open.values()) listener?.server.close();
      client.close();
    }
  }

  /** Returns undefined until kubeadm has finished, because the API server rejects the administrator until then. */
  #config(): ClientConfig | undefined {
    if (existsSync(path.join(path.dirname(this.#options.kubeconfig), 'tmp/kubeadm-progress.json'))) return undefined;
    try {
      return loadKubeconfig(this.#options.kubeconfig);
    } catch {
      return undefined;
    }
  }

  async sync(
    rows: readonly ServiceFields[],
    classes: readonly ClassFields[],
    mappings: readonly PortMapping[] = [],
  ): Promise<void> {
    const { nodes } = this.#options;
    const wanted = new Map(
      withMappings(planPorts(rows, nodes, classes), mappings, nodes).map((port) => [idOf(port), port]),
    );
    // Mappings have priority, so a change reassigns all ports. Established connections stay open.
    const isRemapped = JSON.stringify(mappings) !== this.#mappings;
    this.#mappings = JSON.stringify(mappings);
    let isChanged = false;
    for (const [id, { plan, listener }] of this.#open)
      if (!wanted.has(id) || isRemapped || (plan.kind === 'Mapping' && listener === undefined)) {
        listener?.server.close();
        this.#open.delete(id);
        isChanged = true;
      }
    const fresh: PlannedPort[] = [];
    for (const [id, plan] of wanted) {
      const open = this.#open.get(id);
      if (open === undefined) fresh.push(plan);
      else open.plan = plan;
    }
    if (fresh.length > 0) await this.#listen(fresh);
    if (fresh.length > 0 || isChanged) await this.#write();
  }

  async #listen(fresh: readonly PlannedPort[]): Promise<void> {
    const listeners = await this.#options.open(fresh);
    for (const [index, plan] of fresh.entries()) {
      const open: Open = { plan, listener: listeners[index] };
      this.#open.set(idOf(plan), open);
      const server = open.listener?.server;
      if (server !== undefined && this.#options.pass !== undefined) this.#options.pass(server, () => open.plan.targets);
      else if (server instanceof Socket) forwardDatagrams(server, () => open.plan.targets);
      else if (server !== undefined) forwardConnections(server, () => open.plan.targets);
      const { service, servicePort, protocol, candidates } = plan;
      const fields = { service, servicePort, protocol, port: open.listener?.port };
      if (open.listener !== undefined && [open.listener.port, 0].includes(candidates[0] ?? 0))
        this.#deps.logger.info(fields, 'published port on the host');
      else this.#deps.logger.warn({ ...fields, taken: candidates[0] }, 'port is already in use on the host');
    }
  }

  async #write(): Promise<void> {
    const rows = [...this.#open.values()].map(
      ({ plan: { service, servicePort, protocol, kind, candidates, address }, listener }): ForwardedPort => ({
        ...{ service, servicePort, protocol, kind, wanted: candidates[0] ?? 0 },
        ...(address !== undefined && { address }),
        ...(listener !== undefined && { port: listener.port }),
      }),
    );
    await writeFile(`${this.#options.stateFile}.new`, JSON.stringify(rows));
    await rename(`${this.#options.stateFile}.new`, this.#options.stateFile);
  }
}
