/** Builders for the manifests of the diagnosis cases. Every workload is named `app` unless it says otherwise. */
export type Fields = Readonly<Record<string, unknown>>;

export const object = (apiVersion: string, kind: string, name: string, fields: Fields = {}): Fields => ({
  apiVersion,
  kind,
  metadata: { name },
  ...fields,
});

export const nginx = (fields: Fields = {}): Fields => ({ name: 'app', image: 'nginx', ...fields });

export const shell = (script: string, fields: Fields = {}): Fields => ({
  name: 'app',
  image: 'busybox',
  command: ['sh', '-c', script],
  ...fields,
});

export const idle = (fields: Fields = {}): Fields => shell('sleep 86400', fields);

const template = (container: Fields, spec: Fields): Fields => ({
  metadata: { labels: { app: 'app' } },
  spec: { terminationGracePeriodSeconds: 1, containers: [container], ...spec },
});

export const deployment = (container: Fields, spec: Fields = {}, replicas = 1): Fields =>
  object('apps/v1', 'Deployment', 'app', {
    spec: { replicas, selector: { matchLabels: { app: 'app' } }, template: template(container, spec) },
  });

export const daemonSet = (container: Fields, spec: Fields): Fields =>
  object('apps/v1', 'DaemonSet', 'app', {
    spec: { selector: { matchLabels: { app: 'app' } }, template: template(container, spec) },
  });

export const pod = (container: Fields, spec: Fields = {}, metadata: Fields = {}): Fields =>
  object('v1', 'Pod', 'app', { ...template(container, spec), metadata: { name: 'app', ...metadata } });

export const jobSpec = (container: Fields, spec: Fields = {}, podSpec: Fields = {}): Fields => ({
  ...spec,
  template: template(container, { restartPolicy: 'Never', ...podSpec }),
});

export const job = (container: Fields, spec: Fields = {}, podSpec: Fields = {}): Fields =>
  object('batch/v1', 'Job', 'app', { spec: jobSpec(container, spec, podSpec) });

export const service = (port: Fields = {}, spec: Fields = {}): Fields =>
  object('v1', 'Service', 'app', { spec: { selector: { app: 'app' }, ports: [{ port: 80, ...port }], ...spec } });

export const ingress = (name: string, number: number, spec: Fields = {}): Fields =>
  object('networking.k8s.io/v1', 'Ingress', 'app', {
    spec: { defaultBackend: { service: { name, port: { number } } }, ...spec },
  });

export const policy = (spec: Fields): Fields =>
  object('networking.k8s.io/v1', 'NetworkPolicy', 'rules', { spec: { podSelector: {}, ...spec } });

export const claim = (spec: Fields = {}): Fields =>
  object('v1', 'PersistentVolumeClaim', 'data', {
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } }, ...spec },
  });

export const withVolume = (source: Fields): Fields =>
  deployment(idle({ volumeMounts: [{ name: 'data', mountPath: '/data' }] }), {
    volumes: [{ name: 'data', ...source }],
  });

export const withClaim = withVolume({ persistentVolumeClaim: { claimName: 'data' } });

/** A container of an image with Debian's curl, git, PostgreSQL, Python and Redis. */
export const tool = (script: string, fields: Fields = {}): Fields => shell(script, { image: 'tools:1', ...fields });

export const env = (variables: Fields): Fields => ({
  env: Object.entries(variables).map(([name, value]) => ({ name, value })),
});

export const mount = (mountPath: string): Fields => ({ volumeMounts: [{ name: 'data', mountPath }] });

export const configMap = (data: Fields): Fields => object('v1', 'ConfigMap', 'conf', { data });

/** A case that is modelled on a public source. It runs in a namespace of the same name. */
export interface PublicCase {
  readonly name: string;
  readonly source: string;
  /** The cause according to the source, or what is unusual about a healthy case. */
  readonly cause: string;
  readonly objects: readonly Fields[];
}
