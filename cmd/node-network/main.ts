import { SystemClock } from '../../pkg/base/clock.ts';
import { HealthServer } from '../../pkg/base/http/health-server.ts';
import type { IpFamily } from '../../pkg/base/ip-address.ts';
import { runMain } from '../../pkg/base/main.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { createRegistry } from '../../pkg/base/metrics/metrics.ts';
import { OptionError, parseOptions, type OptionRow } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { Informer } from '../../pkg/client/informer.ts';
import { loadKubeconfig } from '../../pkg/client/kubeconfig.ts';
import { nodes } from '../../pkg/client/resources.ts';
import { Iptables, runSystemCommand, type IptablesBackend } from '../../pkg/base/iptables/iptables.ts';
import { announcer } from '../../pkg/addons/pod-network/announcer.ts';
import { BurstLimiter } from '../../pkg/addons/pod-network/burst-limiter.ts';
import { cniNetworkName } from '../../pkg/addons/pod-network/cni-config.ts';
import { defaultMtu } from '../../pkg/addons/pod-network/default-mtu.ts';
import { NodeNetwork } from '../../pkg/addons/pod-network/node-network.ts';
import { CniResults } from '../../pkg/addons/pod-network/policy/cni-results.ts';
import { PolicyEnforcer } from '../../pkg/addons/pod-network/policy/policy-enforcer.ts';

export const optionRows: readonly OptionRow[] = [
  { name: 'kubeconfig', type: 'string', description: 'Kubeconfig for the API server.' },
  { name: 'node-name', type: 'string', description: 'Name of the node.' },
  {
    name: 'cluster-cidr',
    type: 'string',
    default: '172.16.0.0/16',
    description: 'Address range of all pods; one range, or one for each address family, separated by a comma.',
  },
  {
    name: 'tunnel',
    type: 'string',
    default: 'auto',
    description:
      "When to reach other nodes' pods through VXLAN: auto (if the node is not on a directly connected network), always, or never.",
  },
  {
    name: 'cni-conf-dir',
    type: 'string',
    default: '/etc/cni/net.d',
    description: 'Directory in which the container runtime reads CNI configurations.',
  },
  {
    name: 'cni-network-name',
    type: 'string',
    default: cniNetworkName,
    description: 'Name of a new CNI configuration.',
  },
  {
    name: 'cni-cache-dir',
    type: 'string',
    default: '/var/lib/cni/results',
    description: "Directory in which the container runtime keeps the addresses of this node's pods.",
  },
  {
    name: 'mtu',
    type: 'int',
    description: "MTU of the pods' interfaces. Default: that of the default route, at most 9000.",
  },
  {
    name: 'iptables-backend',
    type: 'string',
    default: 'auto',
    description: 'nft, legacy, or auto, which picks the backend with more existing rules on this node.',
  },
  {
    name: 'load-balancers-only',
    type: 'bool',
    description: "Only announce the node's load balancer addresses, and leave the pod network to another CNI plugin.",
  },
  { name: 'healthz-port', type: 'int', default: '10253', description: 'Port of /healthz and /metrics on 127.0.0.1.' },
];

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'node-network',
      description: 'Configure pod addresses and routes on one node, and enforce network policies there.',
      rows: optionRows,
    },
    argv,
  );
  const tunnel = options.string('tunnel');
  if (tunnel !== 'auto' && tunnel !== 'always' && tunnel !== 'never')
    throw new OptionError(`--tunnel: use auto, always or never, not "${tunnel}"`);
  const logger = createLogger('node-network');
  const clock = new SystemClock();
  await runMain(logger, async (signal) => {
    const deps = { clock, random: new SystemRandom(), logger };
    const client = connectClient(
      { ...loadKubeconfig(options.required('kubeconfig')), userAgent: 'node-network' },
      deps,
    );
    if (options.bool('load-balancers-only')) {
      const name = options.required('node-name');
      const self = new Informer(client, nodes, { fieldSelector: `metadata.name=${name}` }, deps);
      return runServices([self, announcer(name, { ...deps, nodes: self, run: runSystemCommand })], signal);
    }
    const informer = new Informer(client, nodes, {}, deps);
    const chosen = options.string('iptables-backend');
    const backend = chosen === 'auto' ? await Iptables.detect() : (chosen as IptablesBackend);
    logger.info({ backend, node: options.required('node-name') }, 'starting');
    const attachments = (): CniResults => new CniResults(options.string('cni-cache-dir'), logger);
    const iptables = (family: IpFamily): Iptables => new Iptables(backend, runSystemCommand, family);
    const policies = new PolicyEnforcer(options.required('node-name'), {
      ...deps,
      client,
      nodes: informer,
      attachments,
      run: runSystemCommand,
      iptables,
    });
    const network = new NodeNetwork(
      {
        nodeName: options.required('node-name'),
        clusterCidrs: options.string('cluster-cidr').split(','),
        tunnel,
        cniConfDir: options.string('cni-conf-dir'),
        cniNetworkName: options.string('cni-network-name'),
        mtu: options.has('mtu') ? options.int('mtu') : defaultMtu(),
      },
      {
        client,
        nodes: informer,
        iptables,
        run: runSystemCommand,
        policies,
        clock,
        logger,
      },
    );
    const health = new HealthServer({
      address: '127.0.0.1',
      port: options.int('healthz-port'),
      checks: { sync: () => network.problem, policies: () => policies.problem },
      registry: createRegistry(),
    });
    const bursts = new BurstLimiter({ attachments: attachments(), run: runSystemCommand, clock, logger });
    await runServices(
      [health, { name: 'nodes', run: (stop) => informer.run(stop) }, network, policies, bursts],
      signal,
    );
  });
}
