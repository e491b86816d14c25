import type { Iptables } from '../../base/iptables/iptables.ts';
import { RuleCache } from '../rule-cache.ts';
import type { RenderOptions } from '../render-options.ts';
import type { RuleWriter } from '../rule-writer.ts';
import type { ServicePortModel } from '../service-model.ts';
import { ChainWriter, type ChainLayout } from './chain-writer.ts';
import type { ChainPart } from './chains.ts';
import { mostCommented, renderRules } from './render.ts';

const portals = 'kubernetes service portals';
const externalPortals = 'kubernetes externally-visible service portals';
const firewall = 'kubernetes load balancer firewall';
const match = ['-m', 'conntrack', '--ctstate', 'NEW'];

const layout: ChainLayout = {
  jumps: [
    { table: 'nat', from: 'PREROUTING', to: 'KUBE-SERVICES', comment: portals },
    { table: 'nat', from: 'OUTPUT', to: 'KUBE-SERVICES', comment: portals },
    { table: 'nat', from: 'POSTROUTING', to: 'KUBE-POSTROUTING', comment: 'kubernetes postrouting rules' },
    { table: 'filter', from: 'INPUT', to: 'KUBE-EXTERNAL-SERVICES', comment: externalPortals, match },
    { table: 'filter', from: 'FORWARD', to: 'KUBE-EXTERNAL-SERVICES', comment: externalPortals, match },
    { table: 'filter', from: 'FORWARD', to: 'KUBE-SERVICES', comment: portals, match },
    { table: 'filter', from: 'OUTPUT', to: 'KUBE-SERVICES', comment: portals, match },
    { table: 'filter', from: 'FORWARD', to: 'KUBE-FORWARD', comment: 'kubernetes forwarding rules' },
    { table: 'filter', from: 'INPUT', to: 'KUBE-PROXY-FIREWALL', comment: firewall, match },
    { table: 'filter', from: 'OUTPUT', to: 'KUBE-PROXY-FIREWALL', comment: firewall, match },
    { table: 'filter', from: 'FORWARD', to: 'KUBE-PROXY-FIREWALL', comment: firewall, match },
  ],
  upstreamJumps: [
    { table: 'filter', from: 'INPUT', to: 'KUBE-NODEPORTS', comment: 'kubernetes health check service ports' },
  ],
  marker: 'KUBE-EXTERNAL-SERVICES',
  inner: ['KUBE-NODEPORTS', 'KUBE-MARK-MASQ'],
};

/** Writes a chain for every Service and every backend. */
export class IptablesWriter extends ChainWriter implements RuleWriter {
  /** One hour, since a transaction with all rules can take the kernel seconds. */
  readonly rewritePeriodMs = 3_600_000;
  readonly #rules = new RuleCache<readonly ChainPart[]>();
  constructor(iptables: Iptables) {
    super(iptables, layout);
  }

  write(ports: readonly ServicePortModel[], options: RenderOptions, rewriteAll: boolean): Promise<boolean> {
    const backends = ports.reduce((sum, { cluster }) => sum + cluster.length, 0);
    const wanted = { ...options, hasManyBackends: backends > mostCommented };
    return this.writeChains(renderRules(ports, wanted, this.#rules.under(wanted)), rewriteAll);
  }
}
