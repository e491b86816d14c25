import type { ApiObject } from '../../client/resource.ts';
import type { Pod, Service } from '../../generated/types/core-v1.ts';
import { idOf } from '../../history/change.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import { isPodActive } from '../../api/pod.ts';
import { relatedResources, type Related } from '../model/related.ts';
import { commandLine } from '../rules/containers.ts';
import type { Context } from '../rules/problem.ts';
import { mountedFiles, type ContainerSpec } from './mounts.ts';
import { addressesIn, type Address } from './symptoms.ts';
import { effectiveVariables, environmentOf, expanded } from './variables.ts';

export type StoredService = Service & ApiObject;

export const isIp = (host: string): boolean => /^\d{1,3}(\.\d{1,3}){3}$/.test(host);

/** Matches the host and port in the arguments of a command that waits for a dependency. */
const hostArgument =
  /(?:\b(?:nslookup|dig|ping|nc|getent hosts|wget|curl)(?: +-[\w-]+(?: +\d+)?){0,8} +|\s-h +|--host[= ])"?([a-z][\w.-]*)"?(?: +(?:-p +)?(\d{2,5})\b)?(?![\w$.:-])/g;

export interface ConfiguredAddress extends Address {
  readonly origin: 'command' | 'variable';
}

/** Matches a URL, or the value of a setting such as `host: db`, that is not in a comment. */
const hostSetting =
  /^[^#\n]{0,200}?(?:\b[a-z]{2,10}:\/\/(?:[^\s@/]{1,200}@)?|host(?:name)?"? ?[:=] ?["']?)([a-z][\w.-]*)(?::(\d{2,5}))?(?![\w$({])/gim;

/** Returns the addresses in the files that a container mounts from ConfigMaps. */
export const addressesInFiles = (container: ContainerSpec, related: Related): readonly Address[] =>
  mountedFiles(container, related, 'ConfigMap')
    .flatMap(({ text = '' }) => [...text.slice(0, 100_000).matchAll(hostSetting)])
    .slice(0, 20)
    .map(([, host = '', port]) => ({ host, port: Number(port) || undefined }));

/** Returns the addresses in a container's command and variables, those in its command first. */
export function configuredAddresses(container: ContainerSpec, related: Related): readonly ConfiguredAddress[] {
  const variables = effectiveVariables(environmentOf(container, related, 'ConfigMap'));
  const valueOf = (name: string): string | undefined => variables.find((one) => one.name === name)?.text;
  const command = expanded(commandLine(container.spec), variables).replace(
    /\$\{?(\w+)\}?/g,
    (whole, name: string) => valueOf(name)?.slice(0, 200) ?? whole,
  );
  const ofVariables = variables.flatMap(({ name, text = '' }): readonly Address[] => {
    if (/proxy$|listen|bind/i.test(name)) return [];
    if (!/HOST(NAME)?$/.test(name) || !/^[a-z][\w.-]*$/.test(text)) return addressesIn(text.slice(0, 1000));
    return [{ host: text, port: Number(valueOf(name.replace(/HOST(NAME)?$/, 'PORT'))) || undefined }];
  });
  const named = [...command.matchAll(hostArgument)].map(([, host = '', port]) => ({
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
export function podsOfService({ metadata, spec }: Service, related: Related): readonly Pod[] | undefined {
  const selector = Object.entries(spec?.selector ?? {});
  if (selector.length === 0) return undefined;
  return related
    .list<Pod>(relatedResources.pods, metadata.namespace)
    ?.filter((pod) => isPodActive(pod) && selector.every(([key, value]) => pod.metadata.labels?.[key] === value));
}

/** Returns a cluster state that includes the NetworkPolicies of a namespace, even if only another one is diagnosed. */
export function withPoliciesOf(namespace: string, { cluster, related }: Context): ClusterState {
  const { plural, group } = relatedResources.policies;
  const added = (related.list(relatedResources.policies, namespace) ?? [])
    .map((policy) => [idOf(plural, group, policy), policy] as const)
    .filter(([id]) => !cluster.has(id));
  return added.length === 0 ? cluster : cluster.with(added);
}
