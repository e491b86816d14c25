import { isPodReady } from '../../../api/pod.ts';
import type { Pod, ServicePort } from '../../../generated/types/core-v1.ts';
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
  type ConfiguredAddress,
  type StoredService,
} from './destinations.ts';
import { firstCause, type Cause, type Failure, type Join } from './failure.ts';
import { isLoopback, observedListeners, servingContainers } from './listeners.ts';
import { missingSocket, portInUse, unreachableLoopback } from './local-ports.ts';
import { originOf } from './origins.ts';
import { brokenResolver, secretHost, unresolvedName } from './names.ts';
import { blockedByPolicy } from './policies.ts';
import type { Address, Symptom } from './symptoms.ts';
import { effectiveVariables, environmentOf } from './variables.ts';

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
      mayBeIntended: true,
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
export function deafBackend(
  service: StoredService,
  { port, targetPort = port, protocol = 'TCP' }: ServicePort,
  pod: Pod | undefined,
  { related }: Context,
): Cause | undefined {
  if (pod === undefined || port === 0) return undefined;
  const wanted = portOf(pod, targetPort, protocol)?.number;
  const forwards = `Service \`${service.metadata.name}\` forwards to port \`${targetPort}\`.`;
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
    evidence: [serviceId(service)],
    // A log may announce only some of the ports.
    mayBeIntended: true,
  };
}

function unreachableService(service: StoredService, wanted: number | undefined, failure: Failure): Cause | undefined {
  const { name } = service.metadata;
  const { ports = [], clusterIP, type } = service.spec ?? {};
  if (type === 'ExternalName') return undefined;
  const evidence = [serviceId(service)];
  const matching = ports.filter((one) => one.port === (wanted ?? one.port));
  const port = matching.find(({ protocol = 'TCP' }) => protocol === 'TCP') ?? matching[0];
  if (clusterIP === 'None') {
    if (wanted !== undefined && typeof port?.targetPort === 'number' && port.targetPort !== wanted)
      return {
        details: `Service \`${name}\` is headless, so it does not map port \`${wanted}\`. Connect to the pods' port \`${port.targetPort}\`.`,
        evidence,
      };
    return unreachableBackends(service, wanted === undefined && port ? port : { port: wanted ?? 0 }, failure);
  }
  if (port === undefined) {
    const field = (['targetPort', 'nodePort'] as const).find((key) => ports.some((one) => one[key] === wanted));
    const role = field === undefined ? '' : `, which is its \`${field}\``;
    return {
      details: `It connects to port \`${wanted}\` of Service \`${name}\`${role}. The Service listens on ${codeList(ports.map((one) => one.port))}.`,
    };
  }
  if (port.protocol === 'UDP')
    return {
      details: `It opens a TCP connection, but port \`${port.port}\` of Service \`${name}\` has \`protocol: UDP\`.`,
      mayBeIntended: true,
    };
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
  if (isLoopback(address.host) || address.host === '0.0.0.0') return unreachableLoopback(address, failure);
  const service = serviceAt(address.host, failure.workload.namespace, failure.context.related);
  if (service === undefined) return unreachableAddress(address, failure);
  if (serviceId(service) !== 'services/default/kubernetes') return unreachableService(service, address.port, failure);
  // The API server's Service has no pods, and policies apply to its endpoint.
  const port = Number(service.spec?.ports?.[0]?.targetPort) || 6443;
  const policies = blockingPolicies(
    failure.context.cluster,
    failure.view.pod.pod,
    'Egress',
    { namespace: '', labels: {} },
    { number: port, protocol: 'TCP' },
  );
  return policies.length === 0
    ? undefined
    : {
        details: `NetworkPolicy ${policyNames(policies)} has no egress rule for the API server. Policies apply to its endpoint on port \`${port}\`, not to its Service.`,
        evidence: policyIds(policies),
      };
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
  return handler === undefined
    ? [...all, ...addressesInFiles(view, context.related)]
    : all.filter(({ origin }) => origin === 'command');
}

function withOrigin(cause: Cause | undefined, host: string, failure: Failure): Cause | undefined {
  const origin = cause && !cause.isGuess && !failure.handler ? originOf(host, failure) : undefined;
  return cause && origin ? { ...cause, details: `${cause.details} The address is set in ${origin}.` } : cause;
}

/** Compilers and frameworks also "cannot resolve" names that are not hosts. */
const isAboutDns =
  /host|addr|lookup|resolving|NXDOMAIN|SERVFAIL|DNS|ENOTFOUND|EAI_|name or service|name resolution|server/i;

export const checkAddress = (address: Address, failure: Failure): Cause | undefined =>
  unresolvedName(address.host, failure, address.port) ?? unreachable(address, failure);

/** Returns what is wrong with the addresses in a container's spec, whether or not an error mentions them. */
export function brokenDependency(
  failure: Failure,
  accepts: (cause: Cause, address: ConfiguredAddress) => boolean = () => true,
): Cause | undefined {
  const causes = addressesOf(failure).flatMap((address) => {
    const cause = checkAddress(address, failure);
    const isOwn = isLoopback(address.host) && !failure.view.isInit && !failure.handler;
    if (cause === undefined || cause.isGuess || (isOwn && cause.mayBeIntended)) return [];
    return accepts(cause, address) ? [withOrigin(cause, address.host, failure)] : [];
  });
  return causes.find((cause) => !cause?.mayBeIntended) ?? causes[0];
}

/** Brokers and replica sets tell their clients which address to use after the first connection. */
function advertisedAddress(
  host: string,
  configured: readonly Address[],
  { context: { related }, workload }: Failure,
): Cause | undefined {
  if (configured.some((one) => one.host === host) || serviceAt(host, workload.namespace, related)) return undefined;
  const servers = configured
    .flatMap((one) => serviceAt(one.host, workload.namespace, related) ?? [])
    .flatMap((service) => podsOfService(service, related)?.slice(0, 1) ?? []);
  for (const pod of servers) {
    const variable = servingContainers(pod)
      .flatMap((spec) => environmentOf({ spec, pod: { pod } }, related, 'ConfigMap').variables)
      .find(({ name, text = '' }) => /ADVERTISE/i.test(name) && text.split(/[^\w.-]+/).includes(host));
    if (variable !== undefined)
      return {
        details: `Pod \`${pod.metadata.name}\` redirects its clients to \`${host}\` with \`${variable.name}\`. Set that to the name of its Service.`,
      };
  }
  return undefined;
}

function failedLookup(
  { line, addresses }: Symptom,
  configured: readonly Address[],
  failure: Failure,
): Cause | undefined {
  const { context, workload } = failure;
  const words = context.related.redact(workload.namespace, line).split(/[^\w.[\]-]+/);
  // A host can be redacted because a Secret has the same value, for example as a user name.
  const quoted = configured.filter(({ host }) => words.includes(context.related.redact(workload.namespace, host)));
  if (quoted.length === 0 && !isAboutDns.test(line)) return undefined;
  // A resolver also reports the names that it tried with its search domains.
  const named = addresses.map(
    (address) => configured.find((one) => `${address.host}.`.startsWith(`${one.host}.`)) ?? address,
  );
  const hosts = [...quoted, ...named].filter(({ host }) => !isIp(host));
  const explain = ({ host, port }: Address): Cause | undefined =>
    withOrigin(unresolvedName(host, failure, port), host, failure);
  const [first] = hosts;
  if (first === undefined)
    return (
      brokenResolver(failure, false) ??
      (line.includes('[redacted]') ? secretHost(failure) : firstCause(configured, explain))
    );
  const service =
    / could not be resolved/.test(line) &&
    !first.host.includes('.svc.') &&
    serviceAt(first.host, workload.namespace, context.related);
  if (!service) return firstCause(hosts, explain);
  return {
    details: `The \`resolver\` of nginx uses no search domains. Use \`${service.metadata.name}.${service.metadata.namespace}.svc.cluster.local\`.`,
  };
}

/** Joins the hosts and ports of an error with Services, DNS settings and NetworkPolicies. */
export const connectionCause: Join = (symptom, failure) => {
  const { kind, addresses } = symptom;
  if (kind === 'in-use') return portInUse(symptom, failure);
  if (kind === 'socket') return missingSocket(symptom, failure);
  const { related } = failure.context;
  const { namespace } = failure.workload;
  // A connection to `::1` fails in the same way in a pod without IPv6.
  if (kind === 'unassignable' && addresses[0]?.host === '::1' && !/bind|listen/i.test(symptom.line))
    return unreachable(addresses[0], failure);
  if (kind === 'unassignable') {
    const settings = environmentOf(failure.view, related, 'ConfigMap').variables.flatMap(({ name, text }) =>
      text && /^HOST$|BIND|LISTEN/.test(name) ? { host: text.replace(/:\d+$/, '') } : [],
    );
    const address = [...addresses, ...settings].find(
      ({ host }) =>
        !isLoopback(host) && !['', '0.0.0.0', failure.view.pod.pod.status?.podIP].includes(host) && !/^\d+$/.test(host),
    );
    return (
      address && {
        details: `It tries to listen on \`${address.host}\`, which is not an address of the pod. Listen on \`0.0.0.0\`.`,
      }
    );
  }
  if (kind !== 'unresolved' && kind !== 'unreachable') return undefined;
  const configured = addressesOf(failure);
  const proxy = proxied(configured, symptom, failure);
  if (proxy !== undefined) return proxy;
  if (kind === 'unresolved')
    return (
      firstCause(addresses, ({ host }) => advertisedAddress(host, configured, failure)) ??
      failedLookup(symptom, configured, failure)
    );
  // A refusal comes from an address, so the lookup has worked.
  const resolves = ({ host }: Address): boolean => unresolvedName(host, failure) === undefined;
  const inSpec = (): Cause | undefined =>
    brokenDependency(failure, (_, one) => !/refused/i.test(symptom.line) || resolves(one));
  if (addresses.length === 0) return inSpec();
  // Many errors name the IP without the port, which the spec has.
  const portFor = (host: string): number | undefined =>
    configured.find((one) => {
      if (isLoopback(host)) return isLoopback(one.host);
      const service = serviceAt(one.host, namespace, related);
      return one.host === host || (service !== undefined && service.spec?.clusterIP === host);
    })?.port;
  const explain = ({ host, port = portFor(host) }: Address): Cause | undefined => {
    const isConfigured = configured.some((one) => one.host === host) && !/refused/i.test(symptom.line);
    const cause =
      (isConfigured ? unresolvedName(host, failure, port) : undefined) ??
      advertisedAddress(host, configured, failure) ??
      unreachable({ host, port }, failure);
    return withOrigin(cause, host, failure);
  };
  return (
    firstCause(addresses, explain) ??
    (addresses.some(({ host }) => isIp(host) && !isLoopback(host)) ? inSpec() : undefined)
  );
};
