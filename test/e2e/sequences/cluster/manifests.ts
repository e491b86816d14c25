/** The objects that a sequence creates. */
import { type Place, placesWrittenBy, type Workload } from '../model/places.ts';
import type { Setup } from '../model/sequence.ts';

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly labels?: object };
  readonly [field: string]: unknown;
}

const exemption = { 'coxswain.io/keep-running': 'true' };
const serve = ['/serve.sh', '/'];

interface PodOptions {
  readonly node: string;
  readonly places: readonly Place[];
  readonly command?: readonly string[];
  readonly readOnly?: boolean;
}

function podSpec({ node, places, command = serve, readOnly = false }: PodOptions) {
  const mounted = places.filter(({ volume }) => volume !== undefined);
  const volumeMounts = mounted.map(({ name, mountPath }) => ({ name, mountPath, readOnly }));
  return {
    nodeSelector: { 'kubernetes.io/hostname': node },
    tolerations: [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }],
    containers: [{ name: 'main', image: 'app:1', imagePullPolicy: 'Never', command, volumeMounts }],
    volumes: mounted.map(({ name, volume }) => ({ name, ...volume })),
  };
}

function claim(name: string, labels: object): Manifest {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name, namespace: 'default', labels }, spec };
}

function workloadSpec(name: Workload, node: string, labels: object = {}, command = serve): object {
  const template = {
    metadata: { labels: { app: name, ...labels } },
    spec: podSpec({ node, places: placesWrittenBy(name), command }),
  };
  return { selector: { matchLabels: { app: name } }, template };
}

/** Returns the workloads, which all run on one node. */
export function application({ exemptBy, hasIngress }: Setup, node: string): readonly Manifest[] {
  const exemptionOf = (object: Setup['exemptBy']): object => (exemptBy === object ? exemption : {});
  const db = { name: 'db', namespace: 'default' };
  const web = { name: 'web', namespace: 'default' };
  const needsFreshFiles = ['sh', '-c', 'mkdir /www && echo web > /www/index.html && exec /serve.sh /www'];
  const backend = { service: { name: 'web', port: { number: 80 } } };
  const rules = [{ http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }];
  return [
    claim('data', {}),
    claim('exempt', exemption),
    claim('pending', exemption),
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'exempt', labels: exemptionOf('namespace') } },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: db, spec: workloadSpec('db', node) },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: web, spec: workloadSpec('web', node, {}, needsFreshFiles) },
    { apiVersion: 'v1', kind: 'Service', metadata: web, spec: { selector: { app: 'web' }, ports: [{ port: 80 }] } },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'exempt', namespace: 'exempt', labels: exemptionOf('workload') },
      spec: workloadSpec('exempt', node, exemptionOf('pod')),
    },
    ...(hasIngress ? [{ apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: web, spec: { rules } }] : []),
  ];
}

export function configMap(name: string, value: string): Manifest {
  const metadata = { name, namespace: 'default', labels: { app: 'settings' } };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { value } };
}

export function visitorPod(name: string, node: string, places: readonly Place[]): Manifest {
  const metadata = { name, namespace: 'default', labels: { app: 'visitor' } };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: podSpec({ node, places }) };
}

/** Returns a pod that reads the places. Its second container ends with the build of the image app:2 as its message. */
export function probePod(name: string, node: string, places: readonly Place[]): Manifest {
  const { containers, ...spec } = podSpec({ node, places, readOnly: true });
  const second = {
    name: 'second',
    image: 'app:2',
    imagePullPolicy: 'Never',
    command: ['sh', '-c', 'cat /id > /dev/termination-log'],
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default', labels: { app: 'probe' } },
    spec: { ...spec, restartPolicy: 'Never', containers: [...containers, second] },
  };
}
