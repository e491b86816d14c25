import { supportedVersionsText } from '../../pkg/base/parse-kubernetes-version.ts';
import type { Options, OptionTable } from '../../pkg/base/options.ts';
import {
  defaultServiceCidr,
  parseRangeList,
  rangesOf,
  type ClusterRanges,
} from '../../pkg/cluster/model/config/address-ranges.ts';
import { type ComponentArg, fastTimersArgs } from '../../pkg/cluster/model/config/component-settings.ts';
import { defaultNodeName } from '../../pkg/cluster/model/config/quick-node.ts';
import { coxswainVersion } from '../../pkg/base/coxswain-version.ts';

export const apiPort = 6443;

export const singleNodeOptions: OptionTable = {
  name: 'coxswain single-node',
  version: coxswainVersion,
  description: 'Run a single-node cluster for tests in one process, with its objects in memory. Requires containerd.',
  rows: [
    {
      name: 'kubernetes-version',
      type: 'string',
      description: `Kubernetes version: ${supportedVersionsText}. With --from or --state, defaults to the file's version.`,
    },
    { name: 'node-name', type: 'string', default: defaultNodeName, description: 'Name of the node.' },
    { name: 'api-port', type: 'int', default: String(apiPort), description: 'Port of the API server.' },
    {
      name: 'control-port',
      type: 'int',
      default: '6444',
      description:
        "Port of the API that the Testcontainers module uses. Requires an administrator's client certificate.",
    },
    {
      name: 'join',
      type: 'string',
      description:
        'Join an existing cluster as a worker, using this kubeconfig from POST /nodes/NAME of its control API. Waits until the file exists.',
    },
    {
      name: 'state',
      type: 'string',
      description: 'File that persists objects and keys between starts. It is written within ten seconds of a change.',
    },
    {
      name: 'control-socket',
      type: 'string',
      description: 'Serve the control API on this Unix socket instead of a port.',
    },
    {
      name: 'from',
      type: 'string',
      description:
        'Restore this saved cluster of one quick node, such as one from GET /saved of a control API, unless the file of --state exists.',
    },
    { name: 'tls-san', type: 'list', description: "Additional names and addresses for the API server's certificate." },
    {
      name: 'load-balancer-addresses',
      type: 'string',
      description:
        "Unused addresses on the node's network for Services of type LoadBalancer, such as 192.168.1.200-192.168.1.250. By default, they get addresses only with --in-container. An empty value disables them.",
    },
    {
      name: 'pod-network-cidr',
      type: 'string',
      default: '172.16.0.0/16',
      description:
        'Pod CIDR. It must not overlap with external addresses that pods connect to. For dual-stack, add an IPv6 CIDR after a comma.',
    },
    {
      name: 'service-cidr',
      type: 'string',
      default: defaultServiceCidr,
      description:
        'Service CIDR. For dual-stack, add an IPv6 CIDR after a comma. With --from, pass that of the saved cluster.',
    },
    {
      name: 'fast-timers',
      type: 'bool',
      description: 'Shorten back-offs, the delays of probes, and unused grace periods.',
    },
    {
      name: 'extra-args',
      type: 'string',
      default: '[]',
      description:
        'Extra flags of the components, as JSON: [{"component": "kubelet", "name": "max-pods", "value": "50"}].',
    },
    {
      name: 'in-container',
      type: 'bool',
      default: 'false',
      description:
        "Set up the network, containerd and load balancers of a container. The node image's entry point sets it.",
    },
    {
      name: 'warm-up',
      type: 'bool',
      hidden: true,
      description: 'Start a control plane and a simulated pod, and exit. The build writes the code cache from this.',
    },
    { name: 'v', type: 'int', default: '0', description: 'Log verbosity; 4 or more logs every decision.' },
  ],
};

export function rangesOfOptions(options: Options): ClusterRanges {
  const list = (flag: string): string => parseRangeList(options.string(flag), `--${flag}: `);
  return rangesOf({ podNetworkCidr: list('pod-network-cidr'), serviceCidr: list('service-cidr') });
}

export function givenArgs(options: Options): readonly ComponentArg[] {
  return JSON.parse(options.string('extra-args')) as readonly ComponentArg[];
}

export function extraArgsOf(options: Options): readonly ComponentArg[] {
  const extraArgs = givenArgs(options);
  return options.bool('fast-timers') ? [...fastTimersArgs, ...extraArgs] : extraArgs;
}
