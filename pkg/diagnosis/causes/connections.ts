import { isPodReady, isSidecar } from '../../api/pod.ts';
import type { Pod, ServicePort } from '../../generated/types/core-v1.ts';
import { blockingPolicies, peerOf, policyIds, policyNames, portOf } from '../model/network-policy.ts';
import { relatedResources } from '../model/related.ts';
import { codeList, type Context } from '../rules/problem.ts';
import {
  podsOfService,
  configuredAddresses,
  isIp,
  serviceAt,
  serviceId,
  withPoliciesOf,
  type StoredService,
} from './destinations.ts';
import { asGuess, firstCause, type Cause, type Failure, type Join } from './failure.ts';
import { isLoopback, listenersOf, servingContainers } from './listeners.ts';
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
  return blockedByPolicy(client, service, port, context);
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

function unreachableLoopback(port: number | undefined, { view, context, workload }: Failure): Cause | undefined {
  const servers = servingContainers(view.pod.pod);
  const server = servers.find(
    (spec) =>
      spec.ports?.some(({ containerPort }) => containerPort === port) ||
      listenersOf({ spec, pod: view.pod }, context.related).some((one) => one.port === port),
  );
  const { initContainers = [] } = view.pod.pod.spec ?? {};
  if (server !== undefined) {
    const startsLater =
      view.isInit && (!isSidecar(server) || initContainers.indexOf(server) > initContainers.indexOf(view.spec));
    return startsLater
      ? {
          details: `Container \`${server.name}\` serves port \`${port}\`, but starts only after this init container. Make it a sidecar that comes earlier in \`initContainers\`.`,
        }
      : undefined;
  }
  const services = context.services.filter(({ service }) => service.metadata.namespace === workload.namespace);
  const meant = services.find(({ service }) => service.spec?.ports?.some((one) => one.port === port))?.service;
  const local = 'It connects to localhost, which is this pod.';
  if (meant !== undefined)
    return { details: `${local} Port \`${port}\` belongs to Service \`${meant.metadata.name}\`, so use that name.` };
  return {
    details: `${local} To reach another pod, use the name of its Service.`,
    isGuess: port === undefined || servers.length > 1,
  };
}

function unreachableAddress({ host, port }: Address, { view, context }: Failure): Cause | undefined {
  const client = view.pod.pod;
  const server = isIp(host)
    ? context.related
        .list<Pod>(relatedResources.pods, client.metadata.namespace)
        ?.find(({ status }) => status?.podIP === host)
    : undefined;
  if (port === undefined || server === client) return undefined;
  const peer = server === undefined ? { namespace: '', labels: {}, ip: isIp(host) ? host : undefined } : peerOf(server);
  const policies = blockingPolicies(context.cluster, client, 'Egress', peer, { number: port, protocol: 'TCP' });
  return policies.length === 0
    ? undefined
    : {
        details: `NetworkPolicy ${policyNames(policies)} has no egress rule for \`${host}:${port}\`.`,
        evidence: policyIds(policies),
      };
}

function unreachable(address: Address, failure: Failure): Cause | undefined {
  if (isLoopback(address.host)) return unreachableLoopback(address.port, failure);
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

function portInUse({ line, addresses }: Symptom, { view, context }: Failure): Cause | undefined {
  const portsOf = (spec: typeof view.spec): readonly number[] => [
    ...listenersOf({ spec, pod: view.pod }, context.related).map(({ port }) => port),
    ...(spec.ports ?? []).map(({ containerPort }) => containerPort),
  ];
  const named = addresses[0]?.port ?? Number(/(?:\D:|port )(\d{2,5})\b/i.exec(line)?.[1]);
  const wanted = named ? [named] : portsOf(view.spec);
  const others = servingContainers(view.pod.pod).filter((one) => one !== view.spec);
  const shared = 'The containers of a pod share their ports, and `containerPort` does not change where one listens.';
  for (const other of others) {
    const port = portsOf(other).find((one) => wanted.includes(one));
    if (port !== undefined) return { details: `Port \`${port}\` is in use by container \`${other.name}\`. ${shared}` };
  }
  if (view.pod.pod.spec?.hostNetwork === true)
    return {
      details: `With \`hostNetwork\`, the pod shares the ports of node \`${view.pod.nodeName}\`, where the port is in use.`,
    };
  return others.length === 0 ? undefined : { details: shared, isGuess: true };
}

/** Checks an address from the spec, for a failure that names none. */
function checkAddress(address: Address, failure: Failure): Cause | undefined {
  return unresolvedName(address.host, failure) ?? unreachable(address, failure);
}

/** Returns what is wrong with the addresses in a container's spec, whether or not an error mentions them. */
export const brokenDependency = (failure: Failure): Cause | undefined =>
  firstCause(configuredAddresses(failure.view, failure.context.related), (address) => {
    const cause = checkAddress(address, failure);
    return cause?.isGuess || (isLoopback(address.host) && !failure.view.isInit) ? undefined : cause;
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
  const configured = configuredAddresses(failure.view, related);
  const proxy = proxied(configured, symptom, failure);
  if (proxy !== undefined) return proxy;
  if (kind === 'unresolved') {
    // A resolver also reports the names that it tried with its search domains.
    const hosts = addresses
      .filter(({ host }) => !isIp(host))
      .map(({ host }) => configured.find((one) => host.startsWith(`${one.host}.`))?.host ?? host);
    if (hosts.length > 0) return firstCause(hosts, (host) => unresolvedName(host, failure));
    return brokenResolver(failure, false) ?? firstCause(configured, ({ host }) => unresolvedName(host, failure));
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
    firstCause(addresses, ({ host, port = portFor(host) }) => unreachable({ host, port }, failure)) ??
    (addresses.some(({ host }) => isIp(host) && !isLoopback(host)) ? brokenDependency(failure) : undefined)
  );
};
