/** Collects what `coxswain status` shows, as text or as JSON. */
import { advice, type Advice, coxswain } from '../../base/advice.ts';
import { SystemClock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { paddedColumns } from '../../base/padded-columns.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { driverTraits } from '../model/contracts/driver-features.ts';
import type { ClusterNode, ForwardedPort } from '../model/contracts/node.ts';
import { hostnameOfNode } from '../model/contracts/topology.ts';
import { tunnelWarning, updateTunnel } from '../network/tunnel/tunnel.ts';
import type { LocalCluster } from '../cluster.ts';
import type { ClusterStatus } from '../drivers/backend.ts';
import { quorumWarning } from '../modes/kubeadm/control-planes.ts';
import { connectAdmin } from '../readiness/admin-client.ts';
import { canInspect, NodeInspector, systemComponents } from '../readiness/component-failures.ts';
import { readStaticManifests } from '../readiness/static-manifests.ts';
import { portPublisher } from './published-ports.ts';
import { listRouteUrls, type RouteUrl } from './route-urls.ts';
import type { FindAddress } from './service-url.ts';

const recentExitMs = 15_000;
const tableRequest = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io', deadlineMs: 10_000 };

export interface StatusReport extends Pick<ClusterStatus, 'state' | 'nodes' | 'dashboardUrl'> {
  /** A mapping names its node by the host name. */
  readonly ports: readonly ForwardedPort[];
  readonly routes: readonly RouteUrl[];
  readonly hasTunnel: boolean;
  readonly warnings: readonly Advice[];
  /** What `kubectl get -o wide` would print. Undefined unless the API server responds. */
  readonly tables?: { readonly nodes: string; readonly pods: string };
}

interface Table {
  readonly columnDefinitions: readonly { readonly name: string }[];
  readonly rows?: readonly {
    readonly cells: readonly unknown[];
    readonly object: { readonly metadata: { readonly namespace?: string } };
  }[];
}

export function powerState({ isUp, isPaused }: ClusterNode): 'on' | 'off' | 'paused' {
  if (!isUp) return 'off';
  return isPaused === true ? 'paused' : 'on';
}

/** Returns what a node's kubelet says only in its log, and what kubectl cannot show without an API server. */
async function componentProblems(node: ClusterNode): Promise<readonly Advice[]> {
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

async function readTable(client: ApiClient, resource: 'nodes' | 'pods'): Promise<string> {
  const { columnDefinitions, rows = [] } = await client.raw<Table>(
    'GET',
    `/api/v1/${resource}`,
    undefined,
    tableRequest,
  );
  if (rows.length === 0) return 'No resources found\n';
  const lines = [
    ['NAMESPACE', ...columnDefinitions.map(({ name }) => name.toUpperCase())],
    ...rows.map(({ object, cells }) => [object.metadata.namespace ?? '', ...cells.map(String)]),
  ];
  return paddedColumns(resource === 'pods' ? lines : lines.map((cells) => cells.slice(1)), { widthMin: 6 });
}

/** `findAddress` is undefined if no port can be published. */
async function readRoutes(
  client: ApiClient,
  findAddress: FindAddress | undefined,
): Promise<Pick<StatusReport, 'routes' | 'warnings'>> {
  try {
    return { routes: findAddress === undefined ? [] : await listRouteUrls(client, findAddress), warnings: [] };
  } catch (err) {
    return { routes: [], warnings: [`cannot find the URLs of Ingresses and routes: ${errorMessage(err)}`] };
  }
}

/** Returns a warning instead if the API server fails. */
async function readObjects(
  stateDirectory: string,
  findAddress: FindAddress | undefined,
): Promise<Pick<StatusReport, 'tables' | 'routes' | 'warnings'>> {
  try {
    using client = connectAdmin(stateDirectory);
    const [nodes, pods] = await Promise.all([readTable(client, 'nodes'), readTable(client, 'pods')]);
    return { tables: { nodes, pods }, ...(await readRoutes(client, findAddress)) };
  } catch (err) {
    return { routes: [], warnings: [`cannot read from the API server: ${errorMessage(err)}`] };
  }
}

export async function readStatus(cluster: LocalCluster): Promise<StatusReport> {
  const backend = await cluster.open();
  const { state, nodes, dashboardUrl, exited = [] } = await backend.status();
  if (state !== 'running') return { state, nodes, ports: [], routes: [], hasTunnel: false, warnings: [] };

  const canPublish = driverTraits[cluster.spec.driver].hasFeatures && exited.length === 0;
  const [tunnel, nodeProblems, api] = await Promise.all([
    updateTunnel(cluster.stateDirectory),
    Promise.all(nodes.map((node) => componentProblems(node).catch(() => []))),
    readObjects(cluster.stateDirectory, canPublish ? portPublisher(cluster, backend) : undefined),
  ]);
  const hostnames = new Map(nodes.map((node) => [node.name, hostnameOfNode(node)]));
  const warnings = [
    quorumWarning(nodes),
    ...exited.map((name) => advice`${name} has exited. Run ${coxswain('start')} to restart it.`),
    tunnelWarning(tunnel),
    ...nodeProblems.flat(),
    ...api.warnings,
  ];
  return {
    ...api,
    state,
    nodes,
    dashboardUrl,
    ports: backend.publishedPorts().map((port) => ({ ...port, service: hostnames.get(port.service) ?? port.service })),
    hasTunnel: tunnel.state === 'running',
    warnings: warnings.flatMap((warning) => warning || []),
  };
}
