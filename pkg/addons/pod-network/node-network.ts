import { parseCidr } from '../../api/addresses.ts';
import { formatTime } from '../../api/meta/time.ts';
import { errorMessage } from '../../base/errors.ts';
import type { IpFamily } from '../../base/ip-address.ts';
import { jsonText } from '../../base/json-text.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { ApiClient } from '../../client/api-client.ts';
import type { InformerEvent } from '../../client/informer.ts';
import { nodes as nodeResource } from '../../client/resources.ts';
import { tryAll } from '../../client/try-each.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { type Iptables, Rounds } from '../../base/iptables/iptables.ts';
import type { AnnouncerDependencies } from './announcer.ts';
import { assignedAddresses, BalancerAddresses } from './balancer-addresses.ts';
import { gateDevice, hasGate, usesBridge } from './cni-config.ts';
import { CniDirectory } from './cni-directory.ts';
import { type ClusterRule, jumps, ownRules, restoreText } from './cluster-rules.ts';
import type { Enforcement } from './policy/policy-enforcer.ts';
import {
  desiredRoutes,
  directAddresses,
  internalAddress,
  parseRoutes,
  podRanges,
  routeChanges,
  tunnelCommands,
  tunnelDevice,
  tunnelOverhead,
} from './routes.ts';

export interface NodeNetworkOptions {
  readonly nodeName: string;
  /** The CIDRs that contain all pod ranges, one per IP family. Traffic to other addresses is masqueraded. */
  readonly clusterCidrs: readonly string[];
  /** Which nodes are reached through VXLAN: those not on a directly connected network, all, or none. */
  readonly tunnel: 'auto' | 'always' | 'never';
  readonly cniConfDir: string;
  readonly cniNetworkName?: string;
  readonly mtu: number;
}

export interface NodeNetworkDependencies extends AnnouncerDependencies {
  readonly client: ApiClient;
  readonly iptables: (family: IpFamily) => Iptables;
  readonly policies: Enforcement;
}

/** Marks our routes in the kernel (`ip route show proto 158`), so that other routes are never changed. */
export const routeProtocol = 158;
const resyncMs = 30_000;
/** Whether the node's pod ranges or addresses changed. Its other status changes all the time. */
function isRelevant({ object, previous }: InformerEvent<Node>): boolean {
  const part = (node: Node): string => jsonText([podRanges(node), internalAddress(node), assignedAddresses(node)]);
  return previous === undefined || part(object) !== part(previous);
}

/**
 * Maintains one node's CNI configuration, the routes to other nodes' pods, and the masquerade rule for traffic that
 * leaves the cluster.
 */
export class NodeNetwork implements Runnable {
  readonly name = 'node network';
  readonly #options: NodeNetworkOptions;
  readonly #deps: NodeNetworkDependencies;
  readonly #cni: CniDirectory;
  /** Whether each node address is on a directly connected network. */
  readonly #isDirect = new Map<string, boolean>();
  #hasTunnel = false;
  #checkedIpv6Route = false;
  /** By pod range. */
  readonly #rules = new Map<string, Rounds<ClusterRule>>();
  readonly #balancerAddresses: BalancerAddresses;
  /** The error of the last sync, or undefined if it succeeded. */
  #lastError: string | undefined = 'not yet synced';
  constructor(options: NodeNetworkOptions, deps: NodeNetworkDependencies) {
    this.#options = options;
    this.#deps = deps;
    this.#cni = new CniDirectory(options.cniConfDir, options.cniNetworkName);
    this.#balancerAddresses = new BalancerAddresses(deps);
  }

  /** The error of the last sync, undefined if it succeeded. */
  get problem(): string | undefined {
    return this.#lastError;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { nodes, policies, clock, logger } = this.#deps;
    const queue = new WorkQueue({ name: 'node-network', clock, logger, workers: 1 });
    nodes.onChange((event) => {
      if (isRelevant(event)) queue.add('sync');
    });
    await nodes.waitForSync({ signal });
    policies.onChange(() => queue.add('sync'));
    queue.add('sync');
    await queue.run(async () => {
      try {
        await this.#sync();
        this.#lastError = undefined;
      } catch (err) {
        this.#lastError = errorMessage(err);
        throw err;
      }
      return { requeueAfterMs: resyncMs };
    }, signal);
  }

  async #sync(): Promise<void> {
    const all = this.#deps.nodes.list();
    const self = all.find((node) => node.metadata.name === this.#options.nodeName);
    // One node with an unreachable address must not prevent pods on this one.
    await tryAll(
      () => this.#syncRoutes(all),
      async () => {
        if (self !== undefined && podRanges(self).length > 0) await this.#syncPods(self);
      },
    );
  }

  async #syncPods(self: Node): Promise<void> {
    for (const range of this.#options.clusterCidrs) await this.#syncRules(range);
    const { hasRules } = this.#deps.policies;
    if (hasRules === undefined) return;
    await this.#syncCni(podRanges(self), hasRules);
    await tryAll(
      () => this.#reportAvailable(self),
      () => this.#balancerAddresses.sync(self),
    );
  }

  async #syncRoutes(all: readonly Node[]): Promise<void> {
    const { run, logger } = this.#deps;
    const hasSix = all.some((node) => podRanges(node).some((range) => range.includes(':')));
    const listings: string[] = [];
    for (const family of hasSix ? ['-4', '-6'] : ['-4'])
      listings.push((await run('ip', [family, 'route', 'show', 'proto', String(routeProtocol)], '')).stdout);
    if (hasSix && !this.#checkedIpv6Route) await this.#checkIpv6Route();
    await this.#findDirect(all);
    const desired = desiredRoutes(all, this.#options.nodeName, (address) => this.#isDirect.get(address) !== false);
    const changes = routeChanges(parseRoutes(listings.join('\n')), desired, routeProtocol);
    this.#hasTunnel = desired.some(({ tunnel }) => tunnel);
    if (changes.length === 0) return;
    if (this.#hasTunnel) await this.#ensureTunnel();
    const { code, stderr } = await run('ip', ['-force', '-batch', '-'], `${changes.join('\n')}\n`);
    if (code !== 0) throw new Error(`ip rejected a route: ${stderr.trim()}`);
    logger.info({ changes }, 'changed routes');
  }

  /** Pods always have an IPv6 default route. Host processes need one to reach a Service. */
  async #checkIpv6Route(): Promise<void> {
    this.#checkedIpv6Route = true;
    const { stdout } = await this.#deps.run('ip', ['-6', 'route', 'show', 'default'], '');
    if (stdout.trim() === '')
      this.#deps.logger.warn(
        {},
        'this node has no IPv6 default route, so host processes can reach Services only at their IPv4 addresses',
      );
  }

  /** Looks up how addresses that were not seen before are reached. */
  async #findDirect(all: readonly Node[]): Promise<void> {
    const { tunnel, nodeName } = this.#options;
    const addresses = all
      .filter((node) => node.metadata.name !== nodeName)
      .flatMap((node) => [internalAddress(node, 'IPv4') ?? [], internalAddress(node, 'IPv6') ?? []].flat())
      .filter((address) => !this.#isDirect.has(address));
    if (addresses.length === 0) return;
    if (tunnel !== 'auto') {
      for (const address of addresses) this.#isDirect.set(address, tunnel === 'never');
      return;
    }
    const lines = addresses.map((address) => `route get ${address}\n`).join('');
    // Continues past a node without a route, which is missing from the output and looked up again later.
    const { stdout } = await this.#deps.run('ip', ['-o', '-force', '-batch', '-'], lines);
    for (const [address, isDirect] of directAddresses(stdout)) this.#isDirect.set(address, isDirect);
  }

  async #ensureTunnel(): Promise<void> {
    const { run, logger } = this.#deps;
    if ((await run('ip', ['link', 'show', tunnelDevice], '')).code === 0) return;
    const { code, stderr } = await run('ip', ['-batch', '-'], tunnelCommands(this.#options.mtu - tunnelOverhead));
    if (code !== 0) throw new Error(`failed to create ${tunnelDevice}: ${stderr.trim()}`);
    logger.info({ device: tunnelDevice }, 'some nodes are on another network; reaching their pods through VXLAN');
  }

  /** Writes all rules if one is missing, for example after another process flushed a table. */
  async #syncRules(clusterCidr: string): Promise<void> {
    const iptables = this.#deps.iptables(parseCidr(clusterCidr)?.family ?? 'IPv4');
    const own = ownRules(clusterCidr);
    const rounds = this.#rules.get(clusterCidr) ?? new Rounds([...jumps, ...own]);
    this.#rules.set(clusterCidr, rounds);
    let missing: ClusterRule | undefined;
    for (const rule of rounds.due)
      if (missing === undefined && !(await iptables.hasRule(rule.table, rule.chain, rule.words))) missing = rule;
    if (missing !== undefined) {
      rounds.again();
      await iptables.restore(restoreText(own));
      for (const { table, chain, words } of jumps) await iptables.ensureJump(table, chain, words, 'last');
      this.#deps.logger.info({ missing }, 'wrote the rules for pod traffic');
    }
    rounds.found();
  }

  async #syncCni(ranges: readonly string[], hasRules: boolean): Promise<void> {
    await this.#cni.adoptConvertedConfig();
    const config = await this.#cni.readConfig();
    if (usesBridge(config)) {
      // After an upgrade, pods on the bridge could not reach routed ones. The gate tells when the node has rebooted.
      const mayHavePods = !hasGate(config) || (await this.#isGateOpen());
      if (mayHavePods) return this.#setGate(true);
      await this.#writeCni(ranges, true);
    }
    await this.#setGate(hasRules);
    await this.#writeCni(ranges, hasRules);
  }

  async #isGateOpen(): Promise<boolean> {
    return (await this.#deps.run('ip', ['link', 'show', gateDevice], '')).code === 0;
  }

  /** Adds an open gate, which a reboot closes, or removes the gate from the configuration. */
  async #setGate(isGated: boolean): Promise<void> {
    if (isGated && !(await this.#isGateOpen())) {
      const { code, stderr } = await this.#deps.run('ip', ['link', 'add', gateDevice, 'type', 'bridge'], '');
      if (code !== 0) throw new Error(`failed to create ${gateDevice}: ${stderr.trim()}`);
    }
    await this.#cni.setGate(isGated);
  }

  /** This is the last step, because the runtime reports the network as ready as soon as the configuration exists. */
  async #writeCni(ranges: readonly string[], isGated: boolean): Promise<void> {
    const mtu = this.#options.mtu - (this.#hasTunnel ? tunnelOverhead : 0);
    if (await this.#cni.writeConfig(ranges, mtu, isGated))
      this.#deps.logger.info({ ranges, mtu }, 'wrote the CNI configuration');
  }

  async #reportAvailable(self: Node): Promise<void> {
    if (
      self.status.conditions?.some(
        (condition) => condition.type === 'NetworkUnavailable' && condition.status === 'False',
      )
    )
      return;
    const now = formatTime(this.#deps.clock.nowMs());
    const condition = {
      type: 'NetworkUnavailable',
      status: 'False',
      reason: 'RouteCreated',
      message: 'node-network has written routes and the CNI configuration',
      lastHeartbeatTime: now,
      lastTransitionTime: now,
    };
    await this.#deps.client.patch(
      nodeResource,
      { name: this.#options.nodeName },
      { type: 'strategic', body: { status: { conditions: [condition] } }, subresource: 'status' },
    );
  }
}
