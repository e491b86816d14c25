import { apply, curl, eventually, json, kubectl, readyPods } from '../../e2e/cluster/cluster.ts';

/** Longer than the kubelet's longest restart backoff. */
export const recoveryMs = 600_000;

function manifest(namespace: string, revision: number): string {
  return `
apiVersion: v1
kind: Namespace
metadata: {name: ${namespace}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: page, namespace: ${namespace}}
data: {index.html: ${namespace}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: ${namespace}}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web, revision: "${revision}"}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: nginx:1.22.1
          readinessProbe: {httpGet: {port: 80}, periodSeconds: 2}
          volumeMounts: [{name: page, mountPath: /usr/share/nginx/html}, {name: scratch, mountPath: /scratch}]
      volumes: [{name: page, configMap: {name: page}}, {name: scratch, emptyDir: {medium: Memory}}]
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: ${namespace}}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web, namespace: ${namespace}}
spec: {podSelector: {matchLabels: {app: web}}, ingress: [{ports: [{port: 80}]}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: ${namespace}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: write, namespace: ${namespace}}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: write
          image: busybox
          imagePullPolicy: IfNotPresent
          command: [dd, if=/dev/zero, of=/data/file, bs=1M, count=4]
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
`;
}

/** Repeats a step until it succeeds, because any component can be down. */
function persist<T>(what: string, step: () => Promise<T>, isDone: (result: T) => boolean = () => true): Promise<T> {
  return eventually(what, step, isDone, recoveryMs);
}

/** Deploys an application in a new namespace, rolls it out again, requests it, and deletes the namespace. */
export async function churnOnce(round: number): Promise<void> {
  const namespace = `churn-${round}`;
  const inNamespace = (...args: readonly string[]): Promise<string> => kubectl('-n', namespace, ...args);
  for (const revision of [1, 2]) {
    await persist(`applying ${namespace}`, () => apply(manifest(namespace, revision)));
    await persist(`the rollout in ${namespace}`, () => inNamespace('rollout', 'status', 'deploy/web', '--timeout=30s'));
  }
  await readyPods('app=web', 2, namespace, recoveryMs);
  await persist(
    `a response from the Service in ${namespace}`,
    async () => {
      const { spec } = await json<{ readonly spec: { readonly clusterIP: string } }>('-n', namespace, 'get', 'svc/web');
      return (await curl('m-k8s', `http://${spec.clusterIP}/`)).stdout;
    },
    (page) => page === namespace,
  );
  await persist(`the Job in ${namespace}`, () => inNamespace('wait', '--for=condition=Complete', 'job/write'));
  await persist(`deleting ${namespace}`, () =>
    kubectl('delete', 'namespace', namespace, '--ignore-not-found', '--timeout=30s'),
  );
}
