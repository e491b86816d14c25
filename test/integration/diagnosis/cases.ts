// Frequent causes of broken workloads, and healthy workloads that resemble them. record.ts runs each case in a
// namespace of the same name on a real cluster, and test/integration/diagnosis/recorded-cases.test.ts checks the recorded objects.
import {
  claim,
  daemonSet,
  deployment,
  type Fields,
  idle,
  ingress,
  job,
  jobSpec,
  nginx,
  object,
  pod,
  policy,
  service,
  shell,
  withClaim,
  withVolume,
} from './manifests.ts';

export interface Case {
  readonly name: string;
  readonly objects: readonly Fields[];
  /** Labels of the namespace. */
  readonly labels?: Fields;
  /** An object to delete once the pods have started. */
  readonly deleted?: string;
  /** Matches the summary, explanation, message and log of the only finding. Absent for a healthy case. */
  readonly finding?: RegExp;
  /** Matches the fix. Absent if no fix is certain. */
  readonly fix?: RegExp;
}

const http = { ports: [{ containerPort: 80 }] };
const secretEnv = { env: [{ name: 'P', valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } }] };
const probe = (path: string, port: number): Fields => ({ httpGet: { path, port }, periodSeconds: 5 });
const quota = (hard: Fields): Fields => object('v1', 'ResourceQuota', 'small', { spec: { hard } });
const apart = { labelSelector: { matchLabels: { app: 'app' } }, topologyKey: 'kubernetes.io/os' };
const hold = { finalizers: ['example.com/hold'] };
const dns = {
  to: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } } }],
  ports: [{ port: 53, protocol: 'UDP' }],
};

const images: readonly Case[] = [
  {
    name: 'image-tag',
    objects: [deployment(nginx({ image: 'nginx:1.2O' }))],
    finding: /^ImagePullBackOff: image nginx:1.2O was not found.*letter O/,
  },
  {
    name: 'image-never',
    objects: [deployment(nginx({ image: 'mine:dev', imagePullPolicy: 'Never' }))],
    finding: /^ErrImageNeverPull: .*mine:dev/,
  },
  { name: 'image-name', objects: [deployment(nginx({ image: 'Shop/App:v1:2' }))], finding: /^InvalidImageName: / },
  {
    name: 'pull-secret',
    objects: [deployment(nginx({ image: 'registry.invalid/shop:1' }), { imagePullSecrets: [{ name: 'regcred' }] })],
    finding: /^ImagePullBackOff: .*regcred/,
  },
];

const containers: readonly Case[] = [
  {
    name: 'crash',
    objects: [deployment(shell('echo DB_URL is not set; exit 1'))],
    finding: /^CrashLoopBackOff: container app exits with code 1.*DB_URL is not set/,
  },
  {
    name: 'wrong-host',
    objects: [deployment(shell('wget -q "$API_URL"', { env: [{ name: 'API_URL', value: 'http://api:8080/' }] }))],
    finding: /^CrashLoopBackOff: .*no Service `api`/,
  },
  {
    name: 'port-in-use',
    objects: [
      deployment(idle(), {
        containers: [shell('httpd -f -p 8080'), shell('sleep 3; httpd -f -p 8080', { name: 'second' })],
      }),
    ],
    finding: /container second exits with code 1.*in use/,
  },
  {
    name: 'no-command',
    objects: [deployment({ name: 'app', image: 'busybox' })],
    finding: /^CrashLoopBackOff: .*code 0.*sets no `command`/,
  },
  {
    name: 'no-executable',
    objects: [deployment(idle({ command: ['/srv/start'] }))],
    finding: /^CrashLoopBackOff: container app cannot start.*\/srv\/start/,
  },
  { name: 'not-in-path', objects: [deployment(shell('python app.py'))], finding: /code 127.*command not found/ },
  {
    name: 'read-only-root',
    objects: [deployment(shell('touch /run.pid', { securityContext: { readOnlyRootFilesystem: true } }))],
    finding: /readOnlyRootFilesystem.*Read-only file system/,
  },
  {
    name: 'oom',
    objects: [deployment(shell('sleep 2; exec tail /dev/zero', { resources: { limits: { memory: '24Mi' } } }))],
    finding: /^OOMKilled: .*24Mi/,
  },
  {
    name: 'init-crash',
    objects: [deployment(idle(), { initContainers: [shell('echo migration failed; exit 3', { name: 'migrate' })] })],
    finding: /^Init:CrashLoopBackOff: init container migrate exits with code 3.*migration failed/,
  },
  {
    name: 'init-waits',
    objects: [
      deployment(idle(), {
        initContainers: [shell('until nslookup db; do echo waiting for db; sleep 20; done', { name: 'wait' })],
      }),
    ],
    finding: /^Init:0\/1: init container wait .*no Service `db`.*waiting for db/,
  },
  {
    name: 'post-start',
    objects: [deployment(idle({ lifecycle: { postStart: { exec: { command: ['false'] } } } }))],
    finding: /^FailedPostStartHook: /,
  },
  {
    name: 'slow-start',
    objects: [
      deployment(
        shell('sleep 90; httpd -f -p 8080', {
          ports: [{ containerPort: 8080 }],
          livenessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 3 },
        }),
      ),
    ],
    finding: /^Liveness probe failed: .*startupProbe/,
  },
  {
    name: 'probe-port',
    objects: [
      deployment(nginx(), {
        containers: [
          nginx({ ...http, readinessProbe: probe('/', 80) }),
          shell('httpd -f -p 8081', {
            name: 'admin',
            ports: [{ containerPort: 8081 }],
            readinessProbe: { tcpSocket: { port: 9090 }, periodSeconds: 5 },
          }),
        ],
      }),
    ],
    finding: /^Readiness probe failed: container admin .*9090/,
    fix: /"name":"admin".*"port":8081/,
  },
  {
    name: 'probe-path',
    objects: [deployment(nginx({ ...http, readinessProbe: probe('/healthz', 80) }))],
    finding: /^Readiness probe failed: .*\/healthz.*404/,
  },
  {
    name: 'probe-command',
    objects: [deployment(idle({ readinessProbe: { exec: { command: ['curl', 'localhost'] }, periodSeconds: 5 } }))],
    finding: /^Readiness probe failed: .*curl/,
  },
  {
    name: 'probe-timeout',
    objects: [deployment(idle({ livenessProbe: { exec: { command: ['sleep', '3'] }, periodSeconds: 5 } }))],
    finding: /^Liveness probe failed: .*timeoutSeconds: 1/,
  },
  {
    name: 'readiness-gate',
    objects: [deployment(idle(), { readinessGates: [{ conditionType: 'example.com/lb' }] })],
    finding: /^ReadinessGatesNotReady: .*example.com\/lb/,
  },
  {
    name: 'evicted',
    objects: [
      pod(
        shell('head -c 9000000 /dev/zero > /data/x; sleep 86400', {
          volumeMounts: [{ name: 'data', mountPath: '/data' }],
        }),
        { volumes: [{ name: 'data', emptyDir: { sizeLimit: '1Mi' } }] },
      ),
    ],
    finding: /^Evicted: .*exceeds the limit/,
  },
];

const configuration: readonly Case[] = [
  {
    name: 'no-configmap',
    objects: [deployment(idle({ envFrom: [{ configMapRef: { name: 'settings' } }] }))],
    finding: /^CreateContainerConfigError: ConfigMap settings was not found/,
  },
  {
    name: 'no-secret',
    objects: [deployment(idle(secretEnv))],
    finding: /Secret login was not found in namespace no-secret.*another namespace/,
  },
  {
    name: 'no-key',
    objects: [object('v1', 'Secret', 'login', { stringData: { user: 'a' } }), deployment(idle(secretEnv))],
    finding: /Secret login has no key password/,
  },
  {
    name: 'no-volume-source',
    objects: [withVolume({ configMap: { name: 'conf' } })],
    finding: /^FailedMount: ConfigMap conf was not found/,
  },
  {
    name: 'non-root',
    objects: [deployment(idle({ securityContext: { runAsNonRoot: true } }))],
    finding: /^CreateContainerConfigError: container app has runAsNonRoot.*runAsUser/,
  },
  {
    name: 'host-path',
    objects: [withVolume({ hostPath: { path: '/no/such/dir', type: 'Directory' } })],
    finding: /^FailedMount: .*\/no\/such\/dir/,
  },
];

const scheduling: readonly Case[] = [
  {
    name: 'cpu',
    objects: [deployment(idle({ resources: { requests: { cpu: '500' } } }))],
    finding: /^Unschedulable: insufficient cpu.*500 CPU/,
  },
  {
    name: 'node-selector',
    objects: [deployment(idle(), { nodeSelector: { disk: 'ssd' } })],
    finding: /^Unschedulable: .*disk=ssd/,
  },
  {
    name: 'taint',
    objects: [deployment(idle(), { nodeSelector: { pool: 'gpu' } })],
    finding: /^Unschedulable: .*taint dedicated=gpu:NoSchedule/,
  },
  {
    name: 'anti-affinity',
    objects: [
      deployment(
        idle(),
        { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } } },
        2,
      ),
    ],
    finding: /^Unschedulable: .*anti-affinity.*preferred/,
  },
  {
    name: 'host-port',
    objects: [deployment(idle({ ports: [{ containerPort: 80, hostPort: 18_080 }] }), {}, 2)],
    finding: /^Unschedulable: .*hostPort/,
  },
  {
    name: 'scheduler-name',
    objects: [deployment(idle(), { schedulerName: 'batch' })],
    finding: /^Pending: .*scheduler batch/,
  },
  {
    name: 'daemon-set',
    objects: [daemonSet(idle(), { nodeSelector: { role: 'edge' } })],
    finding: /^No pods: DaemonSet app matches no node/,
  },
  { name: 'no-claim', objects: [withClaim], finding: /^Unschedulable: PersistentVolumeClaim data was not found/ },
  {
    name: 'storage-class',
    objects: [claim({ storageClassName: 'fast' }), withClaim],
    finding: /^Pending: PersistentVolumeClaim data .*StorageClass `fast` does not exist/,
  },
  {
    name: 'volume-mode',
    objects: [claim({ volumeMode: 'Block' }), withClaim],
    finding: /^Pending: PersistentVolumeClaim data .*volumeMode Block/,
  },
];

const admission: readonly Case[] = [
  {
    name: 'quota',
    objects: [quota({ pods: '0' }), deployment(idle())],
    finding: /^FailedCreate: ResourceQuota small is exceeded/,
  },
  {
    name: 'quota-requests',
    objects: [quota({ 'requests.cpu': '1' }), deployment(idle())],
    finding: /^FailedCreate: ResourceQuota small requires/,
  },
  {
    name: 'limit-range',
    objects: [
      object('v1', 'LimitRange', 'max', { spec: { limits: [{ type: 'Container', max: { memory: '64Mi' } }] } }),
      deployment(idle({ resources: { limits: { memory: '1Gi' } } })),
    ],
    finding: /^FailedCreate: .*LimitRange/,
  },
  {
    name: 'service-account',
    objects: [deployment(idle(), { serviceAccountName: 'robot' })],
    finding: /^FailedCreate: ServiceAccount robot was not found/,
    fix: /create serviceaccount robot/,
  },
  {
    name: 'pod-security',
    labels: { 'pod-security.kubernetes.io/enforce': 'restricted' },
    objects: [deployment(idle())],
    finding: /^FailedCreate: .*Pod Security/,
  },
];

const jobs: readonly Case[] = [
  {
    name: 'job-backoff',
    objects: [job(shell('echo bad input; exit 2'), { backoffLimit: 0 })],
    finding: /^BackoffLimitExceeded: .*code `2`.*bad input/,
  },
  {
    name: 'cron-failing',
    objects: [
      object('batch/v1', 'CronJob', 'app', {
        spec: {
          schedule: '* * * * *',
          jobTemplate: { spec: jobSpec(shell('echo no backup target; exit 1'), { backoffLimit: 0 }) },
        },
      }),
    ],
    finding: /^(BackoffLimitExceeded|Error): .*no backup target/,
  },
  {
    name: 'job-deadline',
    objects: [job(idle(), { activeDeadlineSeconds: 5 })],
    finding: /^DeadlineExceeded: .*activeDeadlineSeconds/,
  },
  {
    name: 'job-sidecar',
    objects: [job(idle(), {}, { containers: [shell('true'), idle({ name: 'proxy' })] })],
    finding: /^NotReady: container proxy keeps .*restartPolicy: Always/,
  },
  {
    name: 'cron-account',
    objects: [
      object('batch/v1', 'CronJob', 'app', {
        spec: {
          schedule: '* * * * *',
          concurrencyPolicy: 'Forbid',
          jobTemplate: { spec: jobSpec(shell('true'), {}, { serviceAccountName: 'cron' }) },
        },
      }),
    ],
    finding: /^FailedCreate: ServiceAccount cron was not found/,
    fix: /create serviceaccount cron/,
  },
];

const networking: readonly Case[] = [
  {
    name: 'selector',
    objects: [deployment(nginx()), service({}, { selector: { app: 'ap' } })],
    finding: /^No endpoints: the selector of Service app matches no pods/,
    fix: /set selector service app app=app/,
  },
  {
    name: 'port-name',
    objects: [deployment(nginx(http)), service({ targetPort: 'http' })],
    finding: /^Wrong targetPort: .*http/,
    fix: /"targetPort":80/,
  },
  {
    name: 'port-number',
    objects: [deployment(nginx(http)), service({ targetPort: 8080 })],
    finding: /^Wrong targetPort: .*8080/,
    fix: /"targetPort":80/,
  },
  {
    name: 'port-undeclared',
    objects: [deployment(nginx()), service({ targetPort: 8080 })],
    finding: /^Wrong targetPort: .*8080.*listens on `80`/,
    fix: /"targetPort":80/,
  },
  {
    name: 'loopback',
    objects: [deployment(shell('httpd -f -p 127.0.0.1:8080')), service({ targetPort: 8080 })],
    finding: /^Connection refused: .*127.0.0.1/,
  },
  { name: 'scaled-to-zero', objects: [deployment(nginx(), {}, 0), service()], finding: /^No endpoints: .*0 replicas/ },
  { name: 'ingress-service', objects: [ingress('shop', 80)], finding: /^ServiceNotFound: Ingress app .*shop/ },
  {
    name: 'ingress-port',
    objects: [deployment(nginx()), service(), ingress('app', 8080)],
    finding: /^ServicePortNotFound: .*8080/,
    fix: /patch ingress app/,
  },
  {
    name: 'ingress-class',
    objects: [deployment(nginx()), service(), ingress('app', 80, { ingressClassName: 'contour' })],
    finding: /^IngressClassNotFound: .*contour/,
  },
  {
    name: 'policy-dns',
    objects: [deployment(idle()), policy({ policyTypes: ['Egress'], egress: [{ ports: [{ port: 443 }] }] })],
    finding: /^NetworkPolicy: rules blocks DNS/,
  },
  {
    name: 'policy-peer',
    objects: [
      deployment(nginx()),
      service(),
      policy({ ingress: [{ from: [{ podSelector: { matchLabels: { app: 'frontend' } } }] }] }),
    ],
    finding: /^NetworkPolicy: .*match no pod/,
  },
  {
    name: 'policy-port',
    objects: [
      deployment(nginx()),
      service({ port: 8080, targetPort: 80 }),
      policy({ ingress: [{ ports: [{ port: 8080 }] }] }),
    ],
    finding: /^NetworkPolicy: rules blocks all traffic to Service app.*port `80`/,
  },
];

const lifecycle: readonly Case[] = [
  {
    name: 'finalizer',
    objects: [pod(idle(), {}, hold)],
    deleted: 'pod/app',
    finding: /^Terminating: .*finalizer example.com\/hold/,
  },
  {
    name: 'pre-stop',
    objects: [
      pod(idle({ lifecycle: { preStop: { exec: { command: ['sleep', '3600'] } } } }), {
        terminationGracePeriodSeconds: 3600,
      }),
    ],
    deleted: 'pod/app',
    finding: /^Terminating: container app has not exited.*preStop/,
  },
  {
    name: 'claim-in-use',
    objects: [claim(), withClaim],
    deleted: 'pvc/data',
    finding: /^Terminating: PersistentVolumeClaim data .*pod `app-/,
  },
  {
    name: 'stuck-namespace',
    objects: [object('v1', 'ConfigMap', 'held', { metadata: { name: 'held', ...hold } })],
    deleted: 'namespace/stuck-namespace',
    finding: /^Terminating: Namespace .*example.com\/hold/,
  },
  {
    name: 'autoscaler',
    objects: [
      deployment(idle()),
      object('autoscaling/v1', 'HorizontalPodAutoscaler', 'app', {
        spec: {
          scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'app' },
          maxReplicas: 2,
          targetCPUUtilizationPercentage: 50,
        },
      }),
    ],
    finding: /^FailedGetResourceMetric: .*no `cpu` request/,
  },
];

const healthy: readonly Case[] = [
  {
    name: 'ok-web',
    objects: [
      deployment(nginx({ readinessProbe: probe('/', 80) })),
      service(),
      policy({ ingress: [{ ports: [{ port: 80 }] }], egress: [dns] }),
    ],
  },
  {
    name: 'ok-slow',
    objects: [
      deployment(
        shell('sleep 20; httpd -f -p 8080', { readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 } }),
      ),
      service({ targetPort: 8080 }),
    ],
  },
  { name: 'ok-job', objects: [job(shell('true'))] },
  {
    name: 'ok-job-retried',
    objects: [
      claim(),
      job(
        shell('test -e /data/x || { touch /data/x; exit 1; }', {
          volumeMounts: [{ name: 'data', mountPath: '/data' }],
        }),
        {},
        { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
      ),
    ],
  },
  { name: 'ok-unused-claim', objects: [claim()] },
];

export const cases: readonly Case[] = [
  images,
  containers,
  configuration,
  scheduling,
  admission,
  jobs,
  networking,
  lifecycle,
  healthy,
].flat();

interface List {
  readonly apiVersion: 'v1';
  readonly kind: 'List';
  readonly items: readonly Fields[];
}

const list = (items: readonly Fields[]): List => ({ apiVersion: 'v1', kind: 'List', items });

/** Returns the namespaces and the objects of some cases, each as a List. */
export function manifest(all: readonly Case[]): { readonly namespaces: List; readonly objects: List } {
  return {
    namespaces: list(all.map(({ name, labels }) => object('v1', 'Namespace', name, { metadata: { name, labels } }))),
    objects: list(
      all.flatMap(({ name: namespace, objects }) =>
        objects.map((one) => ({ ...one, metadata: { ...(one['metadata'] as Fields), namespace } })),
      ),
    ),
  };
}
