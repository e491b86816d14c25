// Builds a cluster around one pod, `shop/app`, and diagnoses it in process. A scenario is a list of parts.
import type { ApiObject } from '../../../pkg/client/resource.ts';
import { diagnoseCluster } from '../../../pkg/tools/diagnosis/client/diagnose-cluster.ts';
import type { Finding } from '../../../pkg/tools/diagnosis/client/findings.ts';
import { relatedResources } from '../../../pkg/tools/diagnosis/model/related.ts';
import { watchedResources } from '../../../pkg/tools/history/watched-resources.ts';
import type { Fields } from './manifests.ts';
import { RecordedServer } from './recorded-server.ts';

export interface Part {
  readonly container?: Fields;
  readonly spec?: Fields;
  readonly annotations?: Fields;
  /** The container's status. By default, it crashes. */
  readonly status?: Fields;
  readonly podStatus?: Fields;
  /** Other objects, by ID. */
  readonly objects?: Readonly<Record<string, Fields>>;
  readonly logs?: Readonly<Record<string, readonly string[]>>;
  readonly exitCode?: number;
  readonly isInit?: boolean;
}

/** An error, a pattern for its confirmed cause, and the scenario. */
export type Row = readonly [log: string, cause: RegExp, ...parts: Part[]];

const now = 1e12;
export const minutesAgo = (minutes: number): string => new Date(now - minutes * 60_000).toISOString();
const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

function merged(a: unknown, b: unknown): unknown {
  if (Array.isArray(a) && Array.isArray(b)) return [...a, ...b];
  if (!isFields(a) || !isFields(b)) return b;
  return { ...a, ...Object.fromEntries(Object.entries(b).map(([key, value]) => [key, merged(a[key], value)])) };
}

export const all = (...parts: readonly Part[]): Part => parts.reduce<unknown>(merged, {}) as Part;

function stored(id: string, fields: Fields): ApiObject {
  const [resource = '', namespace, name] = id.split('/');
  const type = [...watchedResources, ...Object.values(relatedResources)].find(
    ({ plural }) => plural === resource.split('.')[0],
  );
  const metadata = { name, uid: id, creationTimestamp: minutesAgo(30), ...(namespace && { namespace }) };
  return merged(
    { apiVersion: type?.group ? `${type.group}/${type.version}` : 'v1', kind: type?.kind ?? '', metadata },
    fields,
  ) as ApiObject;
}

const readiness = (isReady: boolean): Fields => ({
  conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: minutesAgo(20) }],
});

export function serverWith(log: string, ...parts: readonly Part[]): RecordedServer {
  const { container, spec, status, podStatus, objects, logs, exitCode = 1, isInit } = all(...parts);
  const crashing = {
    restartCount: 3,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { exitCode } },
  };
  const own = [{ name: 'app', image: 'shop', ...container }];
  const statuses = [{ name: 'app', ...(status ?? crashing) }];
  const containers = isInit
    ? { initContainers: own, containers: [{ name: 'main', image: 'shop' }] }
    : { containers: own };
  // The server forbids a resource of which it has no object.
  const others = ['secrets', 'configmaps', 'serviceaccounts', 'roles', 'rolebindings'].map((one) => [
    `${one}/data/unrelated`,
    {},
  ]);
  const everything = merged(
    {
      'namespaces//shop': { metadata: { labels: { 'kubernetes.io/metadata.name': 'shop' } } },
      'namespaces//data': {},
      'services/default/kubernetes': { spec: { clusterIP: '192.0.2.3' } },
      'nodes//a': {
        metadata: { labels: { 'kubernetes.io/hostname': 'a' } },
        status: { ...readiness(true), allocatable: { cpu: '4', memory: '8Gi', pods: '110' } },
      },
      ...Object.fromEntries(others),
      'pods/shop/app': {
        metadata: { labels: { app: 'app' }, annotations: parts.find((part) => part.annotations)?.annotations },
        spec: merged({ nodeName: 'a', restartPolicy: 'Always', ...containers }, spec ?? {}),
        status: {
          ...readiness(status?.['ready'] === true),
          [isInit ? 'initContainerStatuses' : 'containerStatuses']: statuses,
          ...podStatus,
        },
      },
    },
    objects ?? {},
  ) as Record<string, Fields>;
  return new RecordedServer({
    now,
    objects: Object.fromEntries(Object.entries(everything).map(([id, fields]) => [id, stored(id, fields)])),
    logs: { 'shop/app/app': log.split('\n'), ...logs },
  });
}

export async function findingsOf(log: string, ...parts: readonly Part[]): Promise<readonly Finding[]> {
  return (await diagnoseCluster(serverWith(log, ...parts), { namespace: 'shop' })).findings;
}

const running = { restartCount: 0, started: true, state: { running: { startedAt: minutesAgo(20) } } };
export const ready: Part = { status: { ...running, ready: true } };
export const unready: Part = { status: { ...running, ready: false } };
export const waitingInit: Part = { ...unready, isInit: true };
export const waiting = (reason: string, message: string): Part => ({
  status: { state: { waiting: { reason, message } } },
});
export const pending = (message: string, spec: Fields = {}): Part => ({
  spec: { nodeName: undefined, ...spec },
  podStatus: {
    containerStatuses: [],
    conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }],
  },
});

export const container = (fields: Fields): Part => ({ container: fields });
export const podSpec = (spec: Fields): Part => ({ spec });
export const other = (id: string, fields: Fields = {}): Part => ({ objects: { [id]: fields } });
export const image = (name: string): Part => container({ image: name });
export const command = (...words: readonly string[]): Part => container({ command: words });
export const args = (...words: readonly string[]): Part => container({ args: words });
export const script = (text: string): Part => command('sh', '-c', text);
export const security = (securityContext: Fields): Part => container({ securityContext });
export const port = (containerPort: number): Part => container({ ports: [{ containerPort }] });
export const sidecar = (fields: Fields): Part =>
  podSpec({ containers: [{ name: 'sidecar', image: 'sidecar', ...fields }] });
export const variables = (values: Fields): Fields => ({
  env: Object.entries(values).map(([name, value]) => ({ name, value })),
});
export const env = (values: Fields): Part => container(variables(values));
export const volume = (mountPath: string, source: Fields, mount: Fields = {}, name = 'v'): Part =>
  all(container({ volumeMounts: [{ name, mountPath, ...mount }] }), podSpec({ volumes: [{ name, ...source }] }));
export const claim = (mountPath: string, mount: Fields = {}): Part =>
  volume(mountPath, { persistentVolumeClaim: { claimName: 'data' } }, mount, 'data');
export const files = (mountPath: string, data: Fields, mount: Fields = {}): Part =>
  all(volume(mountPath, { configMap: { name: 'conf' } }, mount), other('configmaps/shop/conf', { data }));
export const envFrom = (data: Fields): Part =>
  all(container({ envFrom: [{ configMapRef: { name: 'conf' } }] }), other('configmaps/shop/conf', { data }));
export const secret = (name: string, value: string): Part =>
  all(
    container({ env: [{ name, valueFrom: { secretKeyRef: { name: 'db', key: name } } }] }),
    other('secrets/shop/db', { data: { [name]: btoa(value) } }),
  );

export const event = (reason: string, message: string, kind = 'Pod'): Part =>
  other(`events/shop/${reason}`, {
    type: 'Warning',
    reason,
    message,
    count: 9,
    lastTimestamp: minutesAgo(1),
    involvedObject: { kind, namespace: 'shop', name: 'app' },
  });
export const probe = (handler: Fields, message: string): Part =>
  all(unready, container({ readinessProbe: handler }), event('Unhealthy', `Readiness probe failed: ${message}`));

/** The Service of the pod. */
export const exposed = (servicePort: Fields, spec: Fields = {}): Part =>
  other('services/shop/app', {
    spec: { clusterIP: '192.0.2.2', selector: { app: 'app' }, ports: [{ port: 80, ...servicePort }], ...spec },
  });

interface Backend {
  readonly namespace?: string;
  readonly targetPort?: number;
  readonly service?: Fields;
  readonly container?: Fields;
  readonly spec?: Fields;
  readonly log?: string;
  readonly isReady?: boolean;
}

/** A Service at 192.0.2.1 with one pod, `NAME-0`. */
export function backend(name: string, number: number, options: Backend = {}): Part {
  const { namespace = 'shop', targetPort = number, log = '', isReady = true } = options;
  const ports = [{ port: number, targetPort, protocol: 'TCP' }];
  return {
    objects: {
      [`services/${namespace}/${name}`]: {
        spec: { clusterIP: '192.0.2.1', selector: { app: name }, ports, ...options.service },
      },
      [`pods/${namespace}/${name}-0`]: {
        metadata: { labels: { app: name } },
        spec: {
          nodeName: 'a',
          containers: [{ name, image: 'server', ...options.container }],
          subdomain: name,
          ...options.spec,
        },
        status: readiness(isReady),
      },
    },
    logs: { [`${namespace}/${name}-0/${name}`]: log.split('\n') },
  };
}

export const policy = (spec: Fields, namespace = 'shop'): Part =>
  other(`networkpolicies.networking.k8s.io/${namespace}/rules`, { spec: { podSelector: {}, ...spec } });
