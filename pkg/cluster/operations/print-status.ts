import { advice, type Advice, coxswain, joinAdvice } from '../../base/advice.ts';
import { gitVersionOf } from '../../base/kubernetes-version.ts';
import type { ForwardedPort, ClusterNode } from '../model/contracts/node.ts';
import { hostnameOfNode } from '../model/contracts/topology.ts';
import type { CompleteSpec } from '../model/settings/cluster-spec.ts';
import { forwardedUrl } from './published-ports.ts';
import { powerState, type StatusReport } from './read-status.ts';
import type { RouteUrl } from './route-urls.ts';

function portLine(forwarded: ForwardedPort): string {
  const {
    mappedService: service = forwarded.service,
    servicePort,
    kind,
    port,
    wanted,
    address,
    usedBy = {},
  } = forwarded;
  const reasons = [
    ...(wanted in usedBy ? [] : [`${wanted} is not available on this host`]),
    ...Object.entries(usedBy).map(([used, holder]) => `${used} is used by ${holder}`),
  ];
  const taken = port === wanted || wanted === 0 ? '' : `  (${reasons.join('; ')})`;
  const host = address === undefined || address === '127.0.0.1' ? 'localhost' : address;
  const url = port === undefined ? 'no free port' : forwardedUrl(forwarded, { host, hostPort: port });
  return `${url.padEnd(26)} ${kind.padEnd(12)} ${service}:${servicePort}${taken}\n`;
}

function routeLines({ kind, name, host, url = 'no address yet', httpsUrl }: RouteUrl): readonly string[] {
  const urls = httpsUrl === undefined ? [url] : [url, httpsUrl];
  return urls.map((text) => `${`${text.padEnd(26)} ${kind}/${name} ${host}`.trimEnd()}\n`);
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

/** Describes the nodes, the published ports and the pods. */
export function statusText(spec: CompleteSpec, report: StatusReport, isPrivate: boolean): Advice {
  const { state, nodes, dashboardUrl, ports, routes, tables } = report;
  if (state === 'stopped') return advice`the cluster is stopped; run ${coxswain('start')} to start it with its data\n`;
  if (state !== 'running') return advice`no cluster is up; run ${coxswain('create')} to create one\n`;

  const addresses = new Set(ports.map(({ address = '127.0.0.1' }) => address));
  const width = Math.max(8, ...nodes.map((node) => hostnameOfNode(node).length));
  const parts = [
    ...nodes.map((node) => `${hostnameOfNode(node).padEnd(width)} ${node.ip.padEnd(15)} ${powerState(node)}\n`),
    notices(nodes),
    `\nKubernetes: ${gitVersionOf(spec.kubernetesVersion)}\n`,
    spec.fastTimers ? 'Fast timers: on\n' : '',
    dashboardUrl === undefined ? '' : advice`${dashboardLine(dashboardUrl, isPrivate)}\n`,
    report.hasTunnel ? `Tunnel: ${spec.nodeNetwork}\n` : '',
    ports.length === 0 ? '' : `\nPublished at ${[...addresses].join(', ')}:\n`,
    ...ports.filter(({ origin }) => origin === undefined).map(portLine),
    routes.length === 0 ? '' : '\nIngresses and routes:\n',
    ...routes.flatMap(routeLines),
    ...report.warnings.map((warning) => advice`\nWarning: ${warning}\n`),
    tables === undefined ? '' : `\n$ kubectl get nodes -o wide\n${tables.nodes}`,
    tables === undefined ? '' : `\n$ kubectl get pods -A -o wide\n${tables.pods}`,
  ];
  return joinAdvice(parts, '');
}
