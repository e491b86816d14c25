import assert from 'node:assert/strict';
import { eventually, step } from '../cluster.ts';
import { defineProject } from '../project.ts';

const version = '0.9.0';
const apiService = 'apiservice/v1beta1.metrics.k8s.io';

/** The container holds 32 MiB in a shell variable, and wakes up ten times a second. */
const workload = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: hungry}
spec:
  selector: {matchLabels: {app: hungry}}
  template:
    metadata: {labels: {app: hungry}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: main
          image: busybox:1.37
          command: [sh, -c, 'data=$(yes | head -c 33554432); while sleep 0.1; do :; done']
          resources: {requests: {memory: 16Mi}}
`;

const autoscaler = `
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: hungry}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: hungry}
  maxReplicas: 2
  metrics:
    - type: Resource
      resource: {name: memory, target: {type: Utilization, averageUtilization: 100}}
`;

export const metricsServer = defineProject({
  name: 'metrics-server',
  version,
  manifests: {
    'components.yaml': `https://github.com/kubernetes-sigs/metrics-server/releases/download/v${version}/components.yaml`,
  },
  createFlags: ['--workers=0'],
  async scenario(cluster, files) {
    const backend = () => cluster.field('default', apiService, '.spec.service.name');
    const builtIn = await backend();

    step('install it over the built-in add-on, with the flag that it needs on kind');
    await cluster.kubectl('apply', `--filename=${files['components.yaml']}`);
    const patch = [{ op: 'add', path: '/spec/template/spec/containers/0/args/-', value: '--kubelet-insecure-tls' }];
    const deployment = ['--namespace=kube-system', 'deployment/metrics-server'];
    await cluster.kubectl('patch', ...deployment, '--type=json', `--patch=${JSON.stringify(patch)}`);
    await cluster.rolledOut('kube-system');
    await cluster.waitFor('default', 'condition=Available', apiService);
    assert.equal(await backend(), 'metrics-server');

    step('read the usage of a node and a pod');
    await cluster.apply(workload);
    await eventually('node metrics', async () => /^m-k8s +[1-9]\d*m /m.test(await cluster.kubectl('top', 'nodes')));
    await eventually('the pod to use CPU and at least 32 MiB', async () => {
      const usage = await cluster.kubectl('top', 'pods', '--selector=app=hungry', '--no-headers');
      const [, cpu = '', memory = ''] = usage.split(/\s+/);
      return Number.parseInt(cpu, 10) > 0 && Number.parseInt(memory, 10) >= 32;
    });

    step('scale a Deployment by its memory');
    await cluster.apply(autoscaler);
    await cluster.waitFor('default', 'jsonpath={.status.readyReplicas}=2', 'deployment/hungry');
    assert.equal(await backend(), 'metrics-server');

    step('remove it, and get metrics from the add-on again');
    await cluster.kubectl('delete', `--filename=${files['components.yaml']}`);
    await eventually('the add-on to register', async () => (await backend()) === builtIn);
    await eventually('pod metrics', async () => (await cluster.kubectl('top', 'pods')).includes('hungry-'));
  },
});
