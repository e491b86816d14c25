import type { ApiObject } from '../../../client/resource.ts';
import type { Pod, Service } from '../../../generated/types/core-v1.ts';
import { idOf } from '../../history/change.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import { isPodActive } from '../../../api/pod.ts';
import { relatedResources, type Related } from '../model/related.ts';

import type { Context } from '../rules/problem.ts';
import { codeOf, mountedFiles, type ContainerSpec } from './mounts.ts';
import { addressesIn, type Address } from './symptoms.ts';
import { effectiveVariables, environmentOf, expanded, type Variable } from './variables.ts';

export type StoredService = Service & ApiObject;

export const isIp = (host: string): boolean => /^\d{1,3}(\.\d{1,3}){3}$/.test(host);

/** Matches the host and port in the arguments of a command that waits for a dependency. */
const hostArgument =
  /(?:\b(?:nslookup|dig|ping|nc|getent hosts|wget|curl)(?: +-[\w-]+(?: +\d+)?){0,8} +|\s-h +|--host[= ])"?([a-z][\w.-]*)"?(?: +(?:-p +)?(\d{2,5})\b)?(?![\w$.:-])/g;

/** Matches the host and port in a call such as `connect(('db', 5432))` or `Redis(host='cache', port=6379)`. */
const hostInCall =
  /(?:[cC]onnect\w*\(\(?|gethostbyname\(|getaddrinfo\(|\bhost(?:name)? ?[=:] ?)["']([a-z][\w.-]*|127\.0\.0\.1)["'](?:, ?(?:port ?[=:] ?)?(\d{2,5}))?/g;

export interface ConfiguredAddress extends Address {
  readonly origin: 'command' | 'variable' | 'file';
}

/** Matches a URL, or the value of a setting such as `host: db`, that is not in a comment. */
const hostSetting =
  /^[^#\n]{0,200}?(?:\b[a-z]{2,10}:\/\/(?:[^\s@/]{1,200}@)?|host(?:name)?"? ?[:=] ?["']?|\b(?:server|fastcgi_pass) +(?=\S+:\d))([a-z][\w.-]*|127\.0\.0\.1)(?::(\d{2,5}))?(?![\w$({.-]|:[/$])/gim;

/** The settings of an address at which the container listens, or which it passes on to browsers and other clients. */
const isForOthers =
  /listen|bind|public|external|advertis|origin|cors|redirect|callback|allowed|issuer|(root|site|app|frontend)_?url|^(REACT_APP|VITE|VUE_APP)_|^(ASPNETCORE_URLS|HOST|HOSTNAME|VIRTUAL_HOST)$/i;
const hostSuffix = /(HOST(NAME)?|SERVER|ADDR(ESS)?)$/i;
const connectionString =
  /(?:^|[; ])(?:host|server|data source)=(?:tcp:)?([a-z][\w.-]*)(?:[,:](\d+)|.{0,200}?[; ]port=(\d+))?/i;

function addressesInVariable({ name, text = '' }: Variable, variables: readonly Variable[]): readonly Address[] {
  if (/proxy$|image/i.test(name) || isForOthers.test(name)) return [];
  if (
    (hostSuffix.test(name) || /^(REDIS|MONGO|BACKEND|UPSTREAM)$/.test(name)) &&
    /^([a-z][\w.-]*|\d+(\.\d+){3})$/.test(text) &&
    !/^(true|false|yes|no|on|off|none)$/.test(text)
  ) {
    const portName = (hostSuffix.test(name) ? name.replace(hostSuffix, 'PORT') : `${name}_PORT`).toUpperCase();
    return [
      { host: text, port: Number(variables.find((one) => one.name.toUpperCase() === portName)?.text) || undefined },
    ];
  }
  const [, host, ...ports] = connectionString.exec(text.slice(0, 1000)) ?? [];
  return host === undefined
    ? addressesIn(text.slice(0, 1000))
    : [{ host, port: Number(ports.find(Boolean)) || undefined }];
}

/** Returns the addresses in the files that a container mounts from ConfigMaps. */
export const addressesInFiles = (container: ContainerSpec, related: Related): readonly ConfiguredAddress[] =>
  mountedFiles(container, related, 'ConfigMap')
    .flatMap(({ text = '' }) => [...text.slice(0, 100_000).matchAll(hostSetting)])
    .filter(([line, host = '']) => !isForOthers.test(line.slice(0, line.lastIndexOf(host))))
    .slice(0, 20)
    .map(([line, host = '', port]) => ({
      host,
      port: Number(port) || addressesIn(line).find((one) => one.host === host)?.port,
      origin: 'file',
    }));

/** Returns the addresses in a container's command and variables, those in its command first. */
export function configuredAddresses(container: ContainerSpec, related: Related): readonly ConfiguredAddress[] {
  const variables = effectiveVariables(environmentOf(container, related, 'ConfigMap'));
  const valueOf = (name: string): string | undefined => variables.find((one) => one.name === name)?.text;
  const command = expanded(codeOf(container, related), variables).replace(
    /\$\{?(\w+)\}?/g,
    (whole, name: string) => valueOf(name)?.slice(0, 200) ?? whole,
  );
  const ofVariables = variables.flatMap((one) => addressesInVariable(one, variables));
  const named = [
    ...command.matchAll(hostArgument),
    ...command.matchAll(hostInCall),
    ...command.matchAll(/\/dev\/tcp\/([\w.-]+)\/(\d+)/g),
  ].map(([, host = '', port]) => ({
    host,
    port: Number(port) || undefined,
  }));
  return [
    ...[...addressesIn(command), ...named].map((one) => ({ ...one, origin: 'command' as const })),
    ...ofVariables.map((one) => ({ ...one, origin: 'variable' as const })),
  ].filter(({ host }) => host !== '0.0.0.0');
}

export const serviceId = (service: StoredService): string => idOf('services', '', service);

/** The parts of a name in cluster DNS. */
export interface ServiceReading {
  readonly pod?: string | undefined;
  readonly service: string;
  readonly namespace: string;
}

/** Returns the ways to read a host as the name of a Service, or of a pod behind one. */
export function readingsOf(host: string, own: string): readonly ServiceReading[] {
  const [first = '', second, third, more] = host
    .toLowerCase()
    .replace(/\.svc(\..*)?$|\.$/, '')
    .split('.');
  const isQualified = /\.svc(\.|$)/.test(host);
  if (more !== undefined || isIp(host)) return [];
  if (second === undefined) return [{ service: first, namespace: own }];
  if (third !== undefined) return [{ pod: first, service: second, namespace: third }];
  return [
    { service: first, namespace: second },
    ...(isQualified ? [] : [{ pod: first, service: second, namespace: own }]),
  ];
}

/** Returns the Service that has a name or cluster IP. */
export function serviceAt(host: string, namespace: string, related: Related): StoredService | undefined {
  if (isIp(host)) {
    const has = ({ spec }: Service): boolean => spec?.clusterIP === host;
    const { services } = relatedResources;
    return related.list<Service>(services, namespace)?.find(has) ?? related.list<Service>(services)?.find(has);
  }
  return readingsOf(host, namespace)
    .map((name) => related.get<Service>(relatedResources.services, name.namespace, name.service))
    .find((service) => typeof service === 'object');
}

/** Returns the pods that a Service selects, or undefined if they are unknown or it has no selector. */
export function podsOfService(service: Service, related: Related): readonly Pod[] | undefined {
  if (Object.keys(service.spec?.selector ?? {}).length === 0) return undefined;
  return related
    .list<Pod>(relatedResources.pods, service.metadata.namespace)
    ?.filter((pod) => isPodActive(pod) && selects(service, pod));
}

/** Returns a cluster state that includes the NetworkPolicies of a namespace, even if only another one is diagnosed. */
export function withPoliciesOf(namespace: string, { cluster, related }: Context): ClusterState {
  const { plural, group } = relatedResources.policies;
  const added = (related.list(relatedResources.policies, namespace) ?? [])
    .map((policy) => [idOf(plural, group, policy), policy] as const)
    .filter(([id]) => !cluster.has(id));
  return added.length === 0 ? cluster : cluster.with(added);
}

export const selects = ({ metadata, spec }: Service, pod: Pod): boolean => {
  const selector = Object.entries(spec?.selector ?? {});
  return (
    metadata.namespace === pod.metadata.namespace &&
    selector.length > 0 &&
    selector.every(([key, value]) => pod.metadata.labels?.[key] === value)
  );
};

/** Returns a Service of other pods in the client's namespace that has a port. */
export function serviceWithPort(port: number | undefined, client: Pod, related: Related): StoredService | undefined {
  const matching = (related.list<Service>(relatedResources.services, client.metadata.namespace) ?? []).filter(
    (one) =>
      port && !selects(one, client) && one.spec?.ports?.some((own) => own.port === port || own.targetPort === port),
  );
  return matching.find(({ spec }) => spec?.clusterIP !== 'None') ?? matching[0];
}
