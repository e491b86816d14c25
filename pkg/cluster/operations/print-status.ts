import { advice, type Advice, coxswain, joinAdvice } from '../../base/advice.ts';
import { SystemClock } from '../../base/clock.ts';
import { gitVersionOf } from '../../base/kubernetes-version.ts';
import { builtInKubectl } from '../../host/built-in-kubectl.ts';
import { canInspect, NodeInspector, systemComponents } from '../readiness/component-failures.ts';
import { readStaticManifests } from '../readiness/static-manifests.ts';
import { quorumWarning } from '../modes/kubeadm/control-planes.ts';
import type { ForwardedPort, ClusterNode } from '../../cluster-model/contracts/node.ts';
import { hostnameOfNode } from '../../cluster-model/contracts/topology.ts';
import { tunnelWarning, updateTunnel } from '../../host-network/tunnel/tunnel.ts';
import type { LocalCluster } from '../cluster.ts';

const recentExitMs = 15_000;

function powerState({ isUp, isPaused }: ClusterNode): string {
  if (!isUp) return 'off';
  return isPaused === true ? 'paused' : 'on';
}

function portLine({ service, servicePort, protocol, kind, port, wanted, address, usedBy = {} }: ForwardedPort): string {
  const reasons = [
    ...(wanted in usedBy ? [] : [`${wanted} is not available on this host`]),
    ...Object.entries(usedBy).map(([used, holder]) => `${used} is used by ${holder}`),
  ];
  const taken = port === wanted || wanted === 0 ? '' : `  (${reasons.join('; ')})`;
  const scheme = protocol === 'UDP' ? 'udp' : servicePort === 443 ? 'https' : 'http';
  const host = address === undefined || address === '127.0.0.1' ? 'localhost' : address.replace(/.*:.*/, '[$&]');
  const url = port === undefined ? 'no free port' : `${scheme}://${host}:${port}`;
  return `${url.padEnd(26)} ${kind.padEnd(12)} ${service}:${servicePort}${taken}\n`;
}

/** The URL has a lasting token with an administrator's access, so only a private output gets it. */
export function dashboardLine(url: string | undefined, isPrivate: boolean): Advice {
  return advice`Dashboard: ${isPrivate && url !== undefined ? url : advice`run ${coxswain('dashboard')}`}`;
}

/** One line for each feature that nodes lack. */
export function notices(nodes: readonly ClusterNode[]): string {
  const [common, ...others] = new Set(nodes.map(({ notice }) => notice));
  if (common !== undefined && others.length === 0) return `The cluster ${common}\n`;
  return nodes.map((node) => (node.notice === undefined ? '' : `${hostnameOfNode(node)} ${node.notice}\n`)).join('');
}

/** Returns what a node's kubelet says only in its log, and what kubectl cannot show without an API server. */
async function componentProblems(node: ClusterNode): Promise<readonly string[]> {
  if (!node.isUp) return [];
  const manifestErrors = (await readStaticManifests(node)).flatMap(({ error }) => error ?? []);
  if (!canInspect(node)) return manifestErrors;
  const clock = new SystemClock();
  const inspector = new NodeInspector(node, clock);
  const failures = [
    ...(await inspector.failedServices(clock.nowMs() - recentExitMs)),
    ...(await inspector.exitingContainers(systemComponents)),
  ];
  return [...manifestErrors, ...failures.map(({ message }) => message)];
}

/** Prints the nodes, the published ports and the pods. Returns false unless the API server responds. */
export async function printStatus(
  cluster: LocalCluster,
  bundle: string,
  write: (text: Advice) => void,
  isPrivate = false,
): Promise<boolean> {
  const backend = await cluster.open();
  const { state, nodes, dashboardUrl, exited = [] } = await backend.status();
  if (state !== 'running') {
    write(
      state === 'stopped'
        ? advice`the cluster is stopped; run ${coxswain('start')} to start it with its data\n`
        : advice`no cluster is up; run ${coxswain('create')} to create one\n`,
    );
    return false;
  }
  const tunnel = await updateTunnel(cluster.stateDirectory);
  const ports = backend.publishedPorts();
  const addresses = new Set(ports.map(({ address = '127.0.0.1' }) => address));
  const hostnames = new Map(nodes.map((node) => [node.name, hostnameOfNode(node)]));
  const width = Math.max(8, ...nodes.map((node) => hostnameOfNode(node).length));
  write(
    joinAdvice(
      [
        ...nodes.map((node) => `${hostnameOfNode(node).padEnd(width)} ${node.ip.padEnd(15)} ${powerState(node)}\n`),
        notices(nodes),
        `\nKubernetes: ${gitVersionOf(cluster.spec.kubernetesVersion)}\n`,
        cluster.spec.fastTimers ? 'Fast timers: on\n' : '',
        dashboardUrl === undefined ? '' : advice`${dashboardLine(dashboardUrl, isPrivate)}\n`,
        tunnel.state === 'running' ? `Tunnel: ${cluster.spec.nodeNetwork}\n` : '',
        ports.length === 0 ? '' : `\nPublished at ${[...addresses].join(', ')}:\n`,
        ...ports.map((port) => portLine({ ...port, service: hostnames.get(port.service) ?? port.service })),
        quorumWarning(nodes),
        ...exited.map((name) => advice`\nWarning: ${name} has exited. Run ${coxswain('start')} to restart it.\n`),
      ],
      '',
    ),
  );
  const ofNodes = await Promise.all(nodes.map((node) => componentProblems(node).catch(() => [])));
  for (const problem of [tunnelWarning(tunnel), ...ofNodes.flat()]) {
    if (problem !== undefined) write(advice`\nWarning: ${problem}\n`);
  }
  for (const args of [
    ['get', 'nodes', '-o', 'wide'],
    ['get', 'pods', '-A', '-o', 'wide'],
  ]) {
    const result = await builtInKubectl({ bundle, stateDirectory: cluster.stateDirectory })([
      ...args,
      '--request-timeout=10s',
    ]);
    write(`\n$ kubectl ${args.join(' ')}\n${result.stdout}${result.stderr}`);
    if (result.code !== 0) return false;
  }
  return true;
}
