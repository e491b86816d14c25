import { afterAll, expect, test } from '@jest/globals';
import { apply, eventually, kubectl, readyPods } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const namespace = 'kube-system';
const name = 'my-scheduler';
const config = '/etc/kubernetes/my-scheduler';

const binding = (role: string): string => `
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: my-${role}}
subjects: [{kind: ServiceAccount, name: ${name}, namespace: ${namespace}}]
roleRef: {kind: ClusterRole, name: "system:${role}", apiGroup: rbac.authorization.k8s.io}`;

afterAll(async () => {
  await kubectl('delete', 'pod', 'chooses', '--grace-period=1', '--ignore-not-found');
  await kubectl('delete', `deployment/${name}`, `serviceaccount/${name}`, `configmap/${name}`, '-n', namespace);
  await kubectl('delete', 'clusterrolebinding', 'my-kube-scheduler', 'my-volume-scheduler');
});

test('a second scheduler, as the documentation sets it up, schedules the pods that name it', async () => {
  const image = await kubectl(
    ...['get', 'pod', 'kube-scheduler-m-k8s', '-n', namespace],
    ...['-o', 'jsonpath={.spec.containers[0].image}'],
  );
  await apply(`
apiVersion: v1
kind: ServiceAccount
metadata: {name: ${name}, namespace: ${namespace}}${binding('kube-scheduler')}${binding('volume-scheduler')}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ${name}, namespace: ${namespace}}
data:
  config.yaml: |
    apiVersion: kubescheduler.config.k8s.io/v1
    kind: KubeSchedulerConfiguration
    profiles: [{schedulerName: ${name}}]
    leaderElection: {leaderElect: false}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}, namespace: ${namespace}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      serviceAccountName: ${name}
      containers:
      - name: main
        image: ${image}
        command: [coxswain, kube-scheduler, --config=${config}/config.yaml]
        readinessProbe: {httpGet: {path: /healthz, port: 10259, scheme: HTTPS}}
        volumeMounts: [{name: config, mountPath: ${config}}]
      volumes: [{name: config, configMap: {name: ${name}}}]
`);
  await readyPods(`app=${name}`, 1, namespace);
  await kubectl('run', 'chooses', '--image=nginx:1.22.1', `--overrides={"spec":{"schedulerName":"${name}"}}`);
  await readyPods('run=chooses', 1);
  const event = ['get', 'events', '--field-selector=involvedObject.name=chooses,reason=Scheduled'];
  const told = await eventually(
    'the event is there',
    () => kubectl(...event, '-o', 'jsonpath={.items[*].reportingComponent}'),
    (text) => text !== '',
  );
  expect(told).toBe(name);
});
