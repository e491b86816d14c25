import { isPodReady } from '../../api/pod.ts';
import type { Pod, ServicePort } from '../../generated/types/core-v1.ts';
import { blockingPolicies, peerOf, policyIds, policyNames, portOf } from '../model/network-policy.ts';
import { relatedResources } from '../model/related.ts';
import { codeList, type Context } from '../rules/problem.ts';
import {
  addressesInFiles,
  podsOfService,
  configuredAddresses,
  isIp,
  serviceAt,
  serviceId,
  withPoliciesOf,
  type ConfiguredAddress,
  type StoredService,
} from './destinations.ts';
import { asGuess, firstCause, type Cause, type Failure, type Join } from './failure.ts';
import { isLoopback, observedListeners, servingContainers } from './listeners.ts';
import { portInUse, unreachableLoopback } from './local-ports.ts';
import { originOf } from './origins.ts';
import { brokenResolver, unresolvedName } from './names.ts';
import type { Address, Symptom } from './symptoms.ts';
import { effectiveVariables, environmentOf } from './variables.ts';

/** Names the NetworkPolicies that block a client from every pod behind a port of a Service. */
export function blockedByPolicy(
  client: Pod,
  service: StoredService,
  servicePort: ServicePort,
  context: Context,
): Cause | undefined {
  const { name, namespace = '' } = service.metadata;
  const cluster = withPoliciesOf(namespace, context);
  const verdicts = (podsOfService(service, context.related) ?? []).map((server) => {
    const port = portOf(server, servicePort.targetPort ?? servicePort.port, servicePort.protocol);
    if (port === undefined || server.metadata.uid === client.metadata.uid || client.spec?.hostNetwork) return undefined;
    const egress = blockingPolicies(cluster, client, 'Egress', peerOf(server), port);
    const policies = egress.length > 0 ? egress : blockingPolicies(cluster, server, 'Ingress', peerOf(client), port);
    return policies.length === 0 ? undefined : { policies, port, isEgress: egress.length > 0 };
  });
  const [verdict] = verdicts;
  if (verdict === undefined || verdicts.includes(undefined)) return undefined;
  const { policies, port, isEgress } = verdict;
  const labels = Object.entries(client.metadata.labels ?? {}).filter(([key]) => !key.endsWith('-hash'));
  const peer = `this pod (namespace \`${client.metadata.namespace}\`, labels ${codeList(labels.slice(0, 5).map((pair) => pair.join('='))) || 'none'})`;
  return {
    details: isEgress
      ? `NetworkPolicy ${policyNames(policies)} has no egress rule for port \`${port.number}\` of the pods of Service \`${name}\`.`
      : `NetworkPolicy ${policyNames(policies)} in namespace \`${namespace}\` has no ingress rule that lets ${peer} reach port \`${port.number}\` of the pods of Service \`${name}\`.`,
    evidence: policyIds(policies),
  };
}

function unreachableBackends(service: StoredService, port: ServicePort, { view, context }: Failure): Cause | undefined {
  const { name } = service.metadata;
  const pods = podsOfService(service, context.related);
  if (pods === undefined) return undefined;
  const client = view.pod.pod;
  const ready = service.spec?.publishNotReadyAddresses ? pods : pods.filter(isPodReady);
  if (
    pods.length > 0 &&
    ready.length === 0 &&
    pods.every(({ metadata }) => view.pod.owner === metadata.ownerReferences?.[0]?.uid)
  )
    return { details: `It connects to its own Service \`${name}\`, which has no endpoints until this pod is ready.` };
  if (ready.length === 0)
    return {
      details: `It connects to Service \`${name}\`, which has no ready endpoints, because ${pods.length === 0 ? 'its selector matches no pods' : 'none of its pods is ready'}.`,
    };
  if (
    service.spec?.internalTrafficPolicy === 'Local' &&
    !ready.some(({ spec }) => spec?.nodeName === client.spec?.nodeName)
  )
    return {
      details: `Service \`${name}\` has \`internalTrafficPolicy: Local\`, and no ready pod on node \`${client.spec?.nodeName}\`.`,
    };
  return blockedByPolicy(client, service, port, context) ?? deafBackend(service, port, ready[0], context);
}

/** Compares a Service's port with those on which one of its pods listens. */
function deafBackend(
  { metadata: { name } }: StoredService,
  { port, targetPort = port, protocol = 'TCP' }: ServicePort,
  pod: Pod | undefined,
  { related }: Context,
): Cause | undefined {
  if (pod === undefined || port === 0) return undefined;
  const wanted = portOf(pod, targetPort, protocol)?.number;
  const forwards = `It connects to Service \`${name}\`, which forwards to port \`${targetPort}\`.`;
  if (wanted === undefined) return { details: `${forwards} Its pods declare no port of that name.` };
  const known = servingContainers(pod).map((spec) => observedListeners({ spec, pod: { pod } }, related));
  const listeners = known.flat();
  const matching = listeners.filter((one) => one.port === wanted);
  if (listeners.length === 0 || protocol !== 'TCP' || matching.some(({ address }) => !isLoopback(address)))
    return undefined;
  const actual =
    matching.length > 0
      ? `only on \`${matching[0]?.address}\`. Make it listen on \`0.0.0.0\``
      : `on ${codeList([...new Set(listeners.map((one) => one.port))])}`;
  return {
    details: `${forwards} According to ${listeners[0]?.origin}, pod \`${pod.metadata.name}\` listens ${actual}.`,
    isGuess: matching.length === 0 && known.some(({ length }) => length === 0),
  };
}

function unreachableService(service: StoredService, wanted: number | undefined, failure: Failure): Cause | undefined {
  const { name } = service.metadata;
  const { ports = [], clusterIP, type } = service.spec ?? {};
  if (type === 'ExternalName') return undefined;
  const evidence = [serviceId(service)];
  const port = ports.find((one) => one.port === (wanted ?? one.port));
  if (clusterIP === 'None') {
    if (wanted !== undefined && typeof port?.targetPort === 'number' && port.targetPort !== wanted)
      return {
        details: `Service \`${name}\` is headless, so it does not map port \`${wanted}\`. Connect to the pods' port \`${port.targetPort}\`.`,
        evidence,
      };
    return unreachableBackends(service, wanted === undefined && port ? port : { port: wanted ?? 0 }, failure);
  }
  if (port === undefined) {
    const role = ports.some(({ targetPort }) => targetPort === wanted) ? ', which is its `targetPort`' : '';
    return {
      details: `It connects to port \`${wanted}\` of Service \`${name}\`${role}. The Service listens on ${codeList(ports.map((one) => one.port))}.`,
    };
  }
  return (
    unreachableBackends(service, port, failure) ?? {
      details: `It connects to Service \`${name}\`, which has ready endpoints on port \`${port.targetPort}/${port.protocol}\`.`,
      evidence,
      isGuess: true,
    }
  );
}

/** Finds an IP in the spec that is from the cluster's ranges, but belongs to no pod or Service. */
function staleAddress(host: string, failure: Failure): Cause | undefined {
  const { context, view } = failure;
  const origin = isIp(host) ? originOf(host, failure) : undefined;
  const range = (ip = ''): string => ip.split('.').slice(0, 2).join('.');
  const { podIP, hostIP } = view.pod.pod.status ?? {};
  const own = [podIP === hostIP ? undefined : podIP, ...context.services.map(({ service }) => service.spec?.clusterIP)];
  if (origin === undefined || range(host) === range(hostIP) || !own.some((ip) => range(ip) === range(host)))
    return undefined;
  if (context.related.list<Pod>(relatedResources.pods)?.some(({ status }) => status?.podIP === host) !== false)
    return undefined;
  return { details: `No pod or Service has the IP \`${host}\`. These IPs change, so use the name of a Service.` };
}

function unreachableAddress({ host, port }: Address, failure: Failure): Cause | undefined {
  const { view, context } = failure;
  const client = view.pod.pod;
  const alias = client.spec?.hostAliases?.find(({ ip, hostnames }) => ip === host || hostnames?.includes(host));
  if (alias !== undefined)
    return { details: `\`hostAliases\` maps ${codeList(alias.hostnames ?? [])} to \`${alias.ip}\`.`, isGuess: true };
  const server = isIp(host)
    ? context.related
        .list<Pod>(relatedResources.pods, client.metadata.namespace)
        ?.find(({ status }) => status?.podIP === host)
    : undefined;
  if (port === undefined || server === client) return undefined;
  const peer = server === undefined ? { namespace: '', labels: {}, ip: isIp(host) ? host : undefined } : peerOf(server);
  const policies = blockingPolicies(context.cluster, client, 'Egress', peer, { number: port, protocol: 'TCP' });
  return policies.length === 0
    ? staleAddress(host, failure)
    : {
        details: `NetworkPolicy ${policyNames(policies)} has no egress rule for \`${host}:${port}\`.`,
        evidence: policyIds(policies),
      };
}

function unreachable(address: Address, failure: Failure): Cause | undefined {
  if (isLoopback(address.host)) return unreachableLoopback(address, failure);
  const service = serviceAt(address.host, failure.workload.namespace, failure.context.related);
  if (service === undefined) return unreachableAddress(address, failure);
  // The API server's Service has no pods, and policies apply to its endpoint.
  const isApiServer = serviceId(service) === 'services/default/kubernetes';
  return isApiServer
    ? asGuess(unreachableAddress({ host: 'kubernetes', port: 6443 }, failure))
    : unreachableService(service, address.port, failure);
}

/** Finds a proxy that also receives the requests to a Service. */
function proxied(configured: readonly Address[], { addresses }: Symptom, failure: Failure): Cause | undefined {
  const { view, context, workload } = failure;
  const variables = effectiveVariables(environmentOf(view, context.related));
  const proxy = variables.find(
    ({ name, text = '' }) => /^(https?|all)_proxy$/i.test(name) && addresses.some(({ host }) => text.includes(host)),
  );
  const exempt = variables
    .flatMap(({ name, text = '' }) => (/^no_proxy$/i.test(name) ? text.split(/, */) : []))
    .filter(Boolean);
  const target =
    proxy &&
    configured.find(
      ({ host }) => serviceAt(host, workload.namespace, context.related) && !exempt.some((one) => host.endsWith(one)),
    );
  return (
    target && {
      details: `\`${proxy?.name}\` sends the requests for Service \`${target.host}\` to the proxy. Add the name to \`NO_PROXY\`.`,
    }
  );
}

/** Returns the addresses in the command that failed, and in the container's variables. */
function addressesOf(failure: Failure): readonly ConfiguredAddress[] {
  const { view, context, handler } = failure;
  const spec = handler === undefined ? view.spec : { ...view.spec, command: [...handler.command], args: [] };
  const all = configuredAddresses({ spec, pod: view.pod }, context.related);
  return handler === undefined ? all : all.filter(({ origin }) => origin === 'command');
}

function withOrigin(cause: Cause | undefined, host: string, failure: Failure): Cause | undefined {
  const origin = cause && !cause.isGuess && !failure.handler ? originOf(host, failure) : undefined;
  return cause && origin ? { ...cause, details: `${cause.details} The address is set in ${origin}.` } : cause;
}

/** Compilers and frameworks also "cannot resolve" names that are not hosts. */
const isAboutDns = /host|addr|lookup|NXDOMAIN|SERVFAIL|DNS|ENOTFOUND|EAI_|name or service|name resolution|server/i;

/** Checks an address from the spec, for a failure that names none. */
function checkAddress(address: Address, failure: Failure): Cause | undefined {
  return unresolvedName(address.host, failure) ?? unreachable(address, failure);
}

/** Returns what is wrong with the addresses in a container's spec, whether or not an error mentions them. */
export const brokenDependency = (failure: Failure, origin?: ConfiguredAddress['origin']): Cause | undefined =>
  firstCause(addressesOf(failure), (address) => {
    if (address.origin !== (origin ?? address.origin)) return undefined;
    const cause = checkAddress(address, failure);
    return cause?.isGuess || (isLoopback(address.host) && !failure.view.isInit && !failure.handler)
      ? undefined
      : withOrigin(cause, address.host, failure);
  });

/** Joins the hosts and ports of an error with Services, DNS settings and NetworkPolicies. */
export const connectionCause: Join = (symptom, failure) => {
  const { kind, addresses } = symptom;
  if (kind === 'in-use') return portInUse(symptom, failure);
  const { related } = failure.context;
  const { namespace } = failure.workload;
  if (kind === 'unassignable') {
    const address = addresses.find(({ host }) => !isLoopback(host) && host !== failure.view.pod.pod.status?.podIP);
    return (
      address && {
        details: `It tries to listen on \`${address.host}\`, which is not an address of the pod. Listen on \`0.0.0.0\`.`,
      }
    );
  }
  if (kind !== 'unresolved' && kind !== 'unreachable') return undefined;
  const configured = [...addressesOf(failure), ...addressesInFiles(failure.view, related)];
  const proxy = proxied(configured, symptom, failure);
  if (proxy !== undefined) return proxy;
  if (kind === 'unresolved') {
    // A resolver also reports the names that it tried with its search domains.
    const hosts = addresses
      .filter(({ host }) => !isIp(host))
      .map(({ host }) => configured.find((one) => host.startsWith(`${one.host}.`))?.host ?? host);
    const explain = (host: string): Cause | undefined => withOrigin(unresolvedName(host, failure), host, failure);
    if (!isAboutDns.test(symptom.line) && !configured.some(({ host }) => hosts.includes(host))) return undefined;
    if (hosts.length > 0) return firstCause(hosts, explain);
    // The host is the value of a Secret, so it is none of the known ones.
    if (symptom.line.includes('[redacted]')) return brokenResolver(failure, false);
    return brokenResolver(failure, false) ?? firstCause(configured, ({ host }) => explain(host));
  }
  if (addresses.length === 0) return brokenDependency(failure);
  // Many errors name the IP without the port, which the spec has.
  const portFor = (host: string): number | undefined =>
    configured.find((one) => {
      if (isLoopback(host)) return isLoopback(one.host);
      const service = serviceAt(one.host, namespace, related);
      return one.host === host || (service !== undefined && service.spec?.clusterIP === host);
    })?.port;
  return (
    firstCause(addresses, ({ host, port = portFor(host) }) =>
      withOrigin(unreachable({ host, port }, failure), host, failure),
    ) ?? (addresses.some(({ host }) => isIp(host) && !isLoopback(host)) ? brokenDependency(failure) : undefined)
  );
};
