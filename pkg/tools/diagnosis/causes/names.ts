import { isPodReady } from '../../../api/pod.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import { policiesBlockingDns, policyIds, policyNames } from '../model/network-policy.ts';
import { hashOf, relatedResources } from '../model/related.ts';
import { similarName } from '../model/similar-name.ts';
import { commandLine } from '../rules/containers.ts';
import { allowDnsCommand, patchTemplateCommand } from '../rules/commands.ts';
import {
  podsOfService,
  isIp,
  readingsOf,
  serviceAt,
  serviceId,
  serviceWithPort,
  selects,
  type StoredService,
} from './destinations.ts';
import type { Cause, Failure } from './failure.ts';
import { mountsOf, volumeName } from './mounts.ts';
import { effectiveVariables, environmentOf, flawed, variableName } from './variables.ts';

/** Explains why a pod cannot resolve any name of the cluster. */
export function brokenResolver({ view, context, workload }: Failure, isClusterName: boolean): Cause | undefined {
  const { pod } = view.pod;
  const { hostNetwork, dnsPolicy = 'ClusterFirst' } = pod.spec ?? {};
  if (isClusterName && hostNetwork === true && dnsPolicy === 'ClusterFirst')
    return {
      details:
        "A pod with `hostNetwork` uses the node's DNS, which knows no Services. Set `dnsPolicy: ClusterFirstWithHostNet`.",
      command: patchTemplateCommand(workload, { dnsPolicy: 'ClusterFirstWithHostNet' }),
    };
  if (isClusterName && (dnsPolicy === 'Default' || dnsPolicy === 'None'))
    return {
      // `dnsConfig` may name the cluster's DNS server.
      isGuess: dnsPolicy === 'None' && pod.spec?.dnsConfig?.searches?.some((one) => one.includes('svc.')) === true,
      details: `With \`dnsPolicy: ${dnsPolicy}\`, the pod does not get the cluster's DNS server and search domains. Use \`ClusterFirst\`.`,
      suggestion: patchTemplateCommand(workload, {
        dnsPolicy: hostNetwork ? 'ClusterFirstWithHostNet' : 'ClusterFirst',
      }),
    };
  const replaced = mountsOf(view).find(({ root }) => root === '/etc/resolv.conf');
  if (isClusterName && replaced !== undefined)
    return {
      details: `The mount of ${volumeName(replaced.volume)} replaces \`/etc/resolv.conf\`, which names the cluster's DNS server. Use \`dnsConfig\` instead.`,
      mayBeIntended: true,
    };
  const policies = policiesBlockingDns(context.cluster, pod);
  if (policies.length > 0)
    return {
      details: `NetworkPolicy ${policyNames(policies)} blocks DNS: no egress rule allows UDP port 53 to cluster DNS.`,
      suggestion: allowDnsCommand(policies[0]),
      evidence: policyIds(policies),
    };
  const dns = context.related.get<Service>(relatedResources.services, 'kube-system', 'kube-dns');
  if (typeof dns !== 'object' || podsOfService(dns, context.related)?.some(isPodReady) !== false) return undefined;
  return { details: 'Cluster DNS is down: Service `kube-dns` in `kube-system` has no ready pods.' };
}

/** Explains why the name of an existing Service, or of one of its pods, has no record. */
function missingRecord(host: string, service: StoredService, { context, workload, view }: Failure): Cause | undefined {
  const { name, namespace } = service.metadata;
  const { clusterIP, publishNotReadyAddresses, externalName } = service.spec ?? {};
  const evidence = [serviceId(service)];
  const domain = /\.svc\.(.+?)\.?$/.exec(host)?.[1];
  if (domain !== undefined && domain !== 'cluster.local')
    return {
      details: `Service \`${name}\` exists, but \`${domain}\` is not the default cluster domain \`cluster.local\`. Use \`${name}.${namespace}.svc\`.`,
      mayBeIntended: true,
    };
  if (/^[^.]+\.svc(\.|$)/.test(host))
    return { details: `\`${host}\` lacks the namespace. Use \`${name}.${namespace}.svc.cluster.local\`.` };
  if (externalName !== undefined)
    return {
      mayBeIntended: true,
      details: `Service \`${name}\` is an alias for \`${externalName}\`, which must be a fully qualified name that resolves.`,
      evidence,
    };
  const pods = podsOfService(service, context.related);
  const wanted = readingsOf(host, workload.namespace).find(
    (one) => one.service === name && one.namespace === namespace,
  )?.pod;
  const pod = pods?.find(({ spec, metadata }) => (spec?.hostname ?? metadata.name) === wanted);
  if (pod !== undefined && pod.spec?.subdomain !== name)
    return {
      details: `Pod \`${wanted}\` has no name under Service \`${name}\`, because its \`subdomain\` (the \`serviceName\` of a StatefulSet) is \`${pod.spec?.subdomain ?? ''}\`.`,
    };
  if (wanted !== undefined && pod === undefined && clusterIP !== 'None')
    return {
      details: `\`${host}\` puts \`${wanted}\` before the name of Service \`${name}\`. Cluster DNS has no wildcard records.`,
      isGuess: pods === undefined,
    };
  if (wanted !== undefined && clusterIP !== 'None')
    return {
      details: `Service \`${name}\` is not headless, so its pods get no DNS names. Recreate it with \`clusterIP: None\`.`,
    };
  if (clusterIP === 'None' && pods !== undefined) {
    const candidates = wanted === undefined ? pods : pods.filter((one) => one === pod);
    if (candidates.length === 0)
      return {
        details: `The headless Service \`${name}\` selects no pod${wanted ? ` \`${wanted}\`` : 's'}, so the name has no record. If the pods of a StatefulSet wait for each other, use \`podManagementPolicy: Parallel\`.`,
        mayBeIntended: true,
      };
    if (!publishNotReadyAddresses && !candidates.some(isPodReady))
      return {
        details: `The headless Service \`${name}\` has records only for ready pods, and has none for this name. If pods must find each other to become ready, set \`publishNotReadyAddresses: true\`.`,
        mayBeIntended: true,
      };
  }
  if (
    /\bnslookup\b/.test(commandLine(view.spec)) &&
    /busybox(?!:1\.28)|alpine/.test(view.spec.image ?? '') &&
    domain === undefined
  )
    return {
      details: `Service \`${name}\` exists, but the \`nslookup\` of BusyBox fails for a name that needs a search domain. Use \`${name}.${namespace}.svc.cluster.local\`.`,
      mayBeIntended: true,
    };
  const dots = Number(view.pod.pod.spec?.dnsConfig?.options?.find((option) => option.name === 'ndots')?.value ?? 5);
  if (domain === undefined && host.split('.').length > dots)
    return {
      details: `With \`ndots: ${dots}\`, \`${host}\` is looked up as an absolute name first. Use the fully qualified name.`,
      isGuess: true,
    };
  return undefined;
}

/** Finds the Service that an unknown name stands for, by the name of its workload or by the port. */
function meantService(
  host: string,
  port: number | undefined,
  { context, view, workload }: Failure,
): string | undefined {
  const pod = context.workloads.find(({ name, namespace }) => name === host && namespace === workload.namespace)
    ?.pods[0]?.pod;
  const service = pod && context.services.find((one) => selects(one.service, pod))?.service;
  if (pod !== undefined)
    return service
      ? ` The pods of \`${host}\` are behind Service \`${service.metadata.name}\`.`
      : ` The workload \`${host}\` needs a Service to get a DNS name.`;
  const other = port === 80 || port === 443 ? undefined : serviceWithPort(port, view.pod.pod, context.related);
  return other?.metadata.namespace === workload.namespace
    ? ` Service \`${other.metadata.name}\` has port \`${port}\`.`
    : undefined;
}

function unknownName(host: string, failure: Failure, port: number | undefined): Cause | undefined {
  const { context, workload, view } = failure;
  if (/^(host|gateway)\.docker\.internal$/.test(host))
    return {
      details: `Only Docker Desktop defines \`${host}\`. Use an address of the host that the nodes can reach.`,
      mayBeIntended: true,
    };
  if (/^[A-Z0-9_]+_HOST$/.test(host))
    return {
      details: `It uses the name of the variable \`${host}\` as the host. To use its value, write \`$(${host})\`.`,
    };
  const { related, cluster } = context;
  const { namespace } = workload;
  const [name] = readingsOf(host, namespace);
  const [first = ''] = host.split('.');
  const own = related.list<Service>(relatedResources.services, namespace);
  if (own === undefined) return undefined;
  if (view.pod.pod.spec?.containers.some((one) => one.name === host && one !== view.spec))
    return {
      details: `\`${host}\` is a container of this pod, and containers have no DNS names. Connect to \`localhost\`.`,
    };
  const all = related.list<Service>(relatedResources.services) ?? own;
  const isClusterName =
    !host.includes('.') ||
    /\.svc(\.|$)|\.cluster\.local\.?$/.test(host) ||
    cluster.has(`namespaces//${host.split('.')[1]}`);
  const namesakes = all.filter(({ metadata }) => metadata.name === (name?.service ?? first));
  const names = namesakes.slice(0, 3).map(({ metadata }) => `\`${metadata.name}.${metadata.namespace}\``);
  if (!isClusterName && /^[^.]+\.[^.]+$/.test(host) && own.some((one) => namesakes.includes(one)))
    return {
      details: `\`${host}\` names no namespace of this cluster. Service \`${first}\` is in \`${namespace}\`.`,
      isGuess: true,
    };
  if (!isClusterName) {
    const [, service = '', more] = host.split('.');
    const similar = similarName(
      service,
      own.flatMap(({ metadata, spec }) => (spec?.clusterIP === 'None' ? (metadata.name ?? []) : [])),
    );
    return similar === undefined || more !== undefined || !/-\d+$/.test(first)
      ? undefined
      : {
          details: `\`${host}\` names a pod of Service \`${service}\`, which does not exist. The namespace has the similar \`${similar}\`.`,
        };
  }
  if (name === undefined || /^[^.]+\.[^.]+\.cluster\.local/.test(host))
    return { details: `\`${host}\` does not have the form \`SERVICE.NAMESPACE.svc.cluster.local\`.` };
  if (related.get(relatedResources.services, name.namespace, name.service) !== 'missing') return undefined;
  const missing = `It uses the host \`${host}\`, but namespace \`${name.namespace}\` has no Service \`${name.service}\`.`;
  const pod = workload.namespace === name.namespace && cluster.get(`pods/${namespace}/${host}`);
  if (pod) return { details: `${missing} A pod's name resolves only as \`POD.SERVICE\`, with a headless Service.` };
  const neighbors = all
    .filter(({ metadata }) => metadata.namespace === name.namespace)
    .map(({ metadata }) => metadata.name ?? '');
  const similar = similarName(name.service, neighbors);
  const hints = [
    similar && ` It has the similar \`${similar}\`.`,
    names.length > 0 && ` A Service of that name is in another namespace, and resolves as ${names.join(' or ')}.`,
  ];
  const hint = hints.filter(Boolean).join('') || meantService(name.service, port, failure);
  return { details: missing + (hint ?? ' Create it, or correct the name.'), mayBeIntended: hint === undefined };
}

/** Explains why a host does not resolve. */
export function unresolvedName(host: string, failure: Failure, port?: number): Cause | undefined {
  if (failure.view.pod.pod.spec?.hostAliases?.some(({ hostnames }) => hostnames?.includes(host))) return undefined;
  if (isIp(host) || host === 'localhost' || !/^[\w.-]+$/.test(host)) return undefined;
  const service = serviceAt(host, failure.workload.namespace, failure.context.related);
  if (service !== undefined) return brokenResolver(failure, true) ?? missingRecord(host, service, failure);
  const { dnsPolicy } = failure.view.pod.pod.spec ?? {};
  const ownServers =
    dnsPolicy === 'None'
      ? {
          details:
            'With `dnsPolicy: None`, the pod uses only the `nameservers` in its `dnsConfig`, which do not resolve this name.',
          mayBeIntended: true,
        }
      : undefined;
  return brokenResolver(failure, false) ?? unknownName(host, failure, port) ?? ownServers;
}

/** Explains a failed lookup of a Secret's value, without revealing it. */
export function secretHost({ view, context: { related }, workload }: Failure): Cause | undefined {
  const [variable, ...others] = effectiveVariables(environmentOf(view, related)).filter(
    ({ name, source }) => source?.kind === 'Secret' && /HOST|SERVER|ADDR/i.test(name),
  );
  if (variable?.hash === undefined || others.length > 0) return undefined;
  const namespaces = (related.list<Service>(relatedResources.services) ?? [])
    .filter(({ metadata }) => hashOf(metadata.name ?? '') === variable.hash)
    .map(({ metadata }) => metadata.namespace);
  if (namespaces.includes(workload.namespace)) return undefined;
  const remark =
    namespaces.length === 0
      ? 'It is not the name of a Service.'
      : 'It names a Service of another namespace, so append that namespace.';
  return flawed(variable) ?? { details: `The host in ${variableName(variable)} does not resolve. ${remark}` };
}
