import { createGenerated } from '../changes/create-generated.ts';
import { overridden, overrideFlags } from '../changes/overrides.ts';
import { resultPrinter } from '../changes/result-printer.ts';
import type { PodSpec, ServicePort, ServiceSpec } from '../../generated/types/core-v1.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import type { Call, Command } from '../command.ts';
import { Failure } from '../failure.ts';
import { fileFlags, printFlags, recordFlags, writeFlags } from '../flags/flag-sets.ts';
import { on, text } from '../flags/flag.ts';
import { type FoundObject, forEachObject } from '../objects/read-objects.ts';
import type { KubeObject } from '../server/object.ts';

const nameLengthMax = 63;
const exposable = ['/ReplicationController', '/Service', '/Pod', 'apps/Deployment', 'apps/ReplicaSet'];
type Labels = Readonly<Record<string, string>>;

function labelsOf(spec: string): Labels {
  return Object.fromEntries(
    spec.split(',').map((pair) => {
      const [key = '', value, ...more] = pair.split('=');
      if (value === undefined || more.length > 0) throw new Failure(`error: unexpected label spec: ${pair}`);
      if (key === '') throw new Failure('error: unexpected empty label key');
      return [key, value];
    }),
  );
}

/** Returns the selector for the object's pods. */
function selectorOf({ kind, object }: FoundObject): Labels {
  const fail = (why: string): Failure =>
    new Failure(`error: couldn't retrieve selectors via --selector flag or introspection: ${why}`);
  if (kind.kind === 'Pod') {
    const { labels = {} } = object.metadata;
    if (Object.keys(labels).length === 0) throw fail('the pod has no labels and cannot be exposed');
    return labels;
  }
  const { selector } = object['spec'] as { readonly selector?: LabelSelector & Labels };
  if (kind.group === '') {
    if (selector === undefined) throw fail('the service has no pod selector set');
    return selector;
  }
  const { matchLabels = {}, matchExpressions = [] } = selector ?? {};
  if (Object.keys(matchLabels).length === 0)
    throw fail(`invalid ${kind.kind.toLowerCase()}: no selectors, therefore cannot be exposed`);
  if (matchExpressions.length > 0) {
    const shown = matchExpressions.map(
      ({ key, operator, values = [] }) => `{Key:${key} Operator:${operator} Values:[${values.join(' ')}]}`,
    );
    throw fail(`couldn't convert expressions - "[${shown.join(' ')}]" to map-based selector format`);
  }
  return matchLabels;
}

interface KnownPort {
  readonly port: number;
  readonly protocols: readonly string[];
}

/** Returns the ports of the containers, or of the exposed Service. */
function portsOf({ kind, object }: FoundObject): readonly KnownPort[] {
  const spec = object['spec'] as ServiceSpec & PodSpec & { readonly template?: { readonly spec: PodSpec } };
  const ports =
    kind.kind === 'Service'
      ? (spec.ports ?? []).map(({ port, protocol = 'TCP' }) => ({ port, protocol }))
      : (spec.template?.spec ?? spec).containers.flatMap(({ ports: own = [] }) =>
          own.map(({ containerPort: port, protocol = 'TCP' }) => ({ port, protocol })),
        );
  return ports.map(({ port }) => ({
    port,
    protocols: [...new Set(ports.filter((other) => other.port === port).map(({ protocol }) => protocol))],
  }));
}

function servicePorts({ flags }: Call, found: FoundObject): readonly ServicePort[] {
  const known = portsOf(found);
  const given = flags.text('port', '');
  const wanted = given === '' ? [...new Set(known.map(({ port }) => String(port)))] : given.split(',');
  if (wanted.length === 0 && flags.text('cluster-ip') !== 'None')
    throw new Failure("error: couldn't find port via --port flag or introspection");
  const target = flags.text('target-port', '');
  const protocol = flags.text('protocol');
  return wanted.flatMap((word, index) => {
    if (!/^\d+$/.test(word)) throw new Failure(`error: strconv.Atoi: parsing ${JSON.stringify(word)}: invalid syntax`);
    const port = Number(word);
    const targetPort = target === '' ? port : /^\d+$/.test(target) ? Number(target) : target;
    const own = known.find((other) => other.port === port)?.protocols ?? ['TCP'];
    const protocols = protocol === undefined ? own : [protocol];
    const name = wanted.length > 1 ? `port-${index + 1}` : '';
    return protocols.map((one) => {
      const shown = protocols.length > 1 ? `port-${index + 1}-${one.toLowerCase()}` : name;
      return { ...(shown !== '' && { name: shown }), protocol: one as 'TCP', port, targetPort };
    });
  });
}

function serviceOf(call: Call, found: FoundObject): KubeObject {
  const { flags } = call;
  const affinity = flags.text('session-affinity', '');
  if (!['', 'None', 'ClientIP'].includes(affinity)) throw new Failure(`error: unknown session affinity: ${affinity}`);
  const selector = flags.text('selector', '') === '' ? selectorOf(found) : labelsOf(flags.text('selector', ''));
  const ports = servicePorts(call, found);
  const labels = flags.isSet('labels') ? labelsOf(flags.text('labels', '')) : found.object.metadata.labels;
  const [externalIP, type] = [flags.text('external-ip', ''), flags.text('type', '')];
  const [clusterIP, balancerIP] = [flags.text('cluster-ip', ''), flags.text('load-balancer-ip', '')];
  return {
    kind: 'Service',
    apiVersion: 'v1',
    metadata: {
      name: flags.text('name', '') || found.name.slice(0, nameLengthMax),
      ...(labels !== undefined && { labels }),
    },
    spec: {
      ...(ports.length > 0 && { ports }),
      selector,
      ...(clusterIP !== '' && { clusterIP }),
      ...(type !== '' && { type }),
      ...(externalIP !== '' && { externalIPs: [externalIP] }),
      ...(affinity !== '' && { sessionAffinity: affinity }),
      ...(type === 'LoadBalancer' && balancerIP !== '' && { loadBalancerIP: balancerIP }),
    },
    status: { loadBalancer: {} },
  };
}

async function run(call: Call): Promise<undefined> {
  const print = await resultPrinter(call, { typed: true });
  const exposeOne = async (found: FoundObject): Promise<void> => {
    const { group, kind } = found.kind;
    if (!exposable.includes(`${group}/${kind}`))
      throw new Failure(`error: cannot expose a ${group === '' ? kind : `${kind}.${group}`}`);
    const service = await createGenerated(call, 'services', overridden(serviceOf(call, found), call), 'kubectl-expose');
    print(service, 'exposed');
  };
  await forEachObject(call, exposeOne, { typed: true, asWritten: true, selects: false });
  return undefined;
}

export const expose: Command = {
  summary: 'Take a replication controller, service, deployment or pod and expose it as a new Kubernetes service',
  names: 'objects',
  usage:
    '(-f FILENAME | TYPE NAME) [--port=port] [--protocol=TCP|UDP|SCTP] [--target-port=number-or-name] [--name=name] [--external-ip=external-ip-of-service] [--type=type]',
  writes: true,
  flags: {
    ...fileFlags,
    ...printFlags,
    ...writeFlags,
    ...recordFlags,
    ...overrideFlags,
    'cluster-ip': text(),
    'external-ip': text(),
    labels: text('l'),
    'load-balancer-ip': text(),
    name: text(),
    port: text(),
    protocol: text(),
    'save-config': on(),
    selector: text(),
    'session-affinity': text(),
    'target-port': text(),
    type: text(),
  },
  run,
};
