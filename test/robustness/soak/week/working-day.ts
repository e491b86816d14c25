import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { cacheFiles, cacheOf } from '../../../../pkg/cluster/model/state/layout.ts';
import {
  sampleImage,
  sampleLayer,
  sampleLayoutFiles,
  tarOf,
} from '../../../../pkg/cluster/images/testing/sample-images.ts';
import { repository } from '../../../support/checkout.ts';
import type { TestCluster } from '../../../support/test-cluster.ts';

const image = 'docker.io/library/app:dev';
/** Large enough that the check of the disk notices if old builds stay. */
const buildBytes = 16 * 2 ** 20;
const timeout = '--timeout=600s';

const application = (build: number): string => `
apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  replicas: 2
  revisionHistoryLimit: 2
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app, build: "${build}"}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: app, image: "${image}", imagePullPolicy: Never, command: [/busybox, sleep, infinity]}]
`;

/** The API group is new each day, so that nothing that is cached by group can be used again. */
const experiments = (day: number): string => `
apiVersion: v1
kind: Namespace
metadata: {name: day-${day}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: crash, namespace: day-${day}}
spec:
  selector: {matchLabels: {app: crash}}
  template:
    metadata: {labels: {app: crash}}
    spec:
      containers: [{name: crash, image: busybox, imagePullPolicy: IfNotPresent, command: [sh, -c, "seq 99999; exit 1"]}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: tests, namespace: day-${day}}
spec:
  completions: 3
  parallelism: 3
  template:
    spec:
      restartPolicy: Never
      containers: [{name: test, image: busybox, imagePullPolicy: IfNotPresent, command: ["true"]}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.day-${day}.example.com}
spec:
  group: day-${day}.example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
`;

function widgets(day: number): string {
  const items = Array.from({ length: 20 }, (_, index) => ({
    apiVersion: `day-${day}.example.com/v1`,
    kind: 'Widget',
    metadata: { name: `widget-${index}`, namespace: `day-${day}` },
    spec: { data: randomBytes(1024).toString('hex') },
  }));
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

/** Loads a changed image under the same tag, and rolls it out. */
async function rebuild(cluster: TestCluster, build: number): Promise<void> {
  const rootfs = cacheFiles.rootfs.pathIn(cacheOf(path.join(repository, '.coxswain')));
  const base = sampleLayer({ busybox: readFileSync(path.join(rootfs, 'usr/bin/busybox')) });
  const built = sampleImage(String(build), { below: [base], layer: sampleLayer({ app: randomBytes(buildBytes) }) });
  const archive = path.join(cluster.home, 'app.tar');
  writeFileSync(archive, tarOf(sampleLayoutFiles({ [image]: built })));
  await cluster.coxswain(['load', archive]);
  await cluster.apply(application(build));
  await waitForApplication(cluster);
}

export async function waitForApplication(cluster: TestCluster): Promise<void> {
  await cluster.kubectl('rollout', 'status', 'deployment/app', timeout);
}

/** Rebuilds the application, and runs a crashing pod, a Job and a CRD. Only the application remains afterwards. */
export async function workOneDay(cluster: TestCluster, day: number): Promise<void> {
  const namespace = `day-${day}`;
  const definition = `crd/widgets.${namespace}.example.com`;
  await cluster.apply(experiments(day));
  await rebuild(cluster, day);
  await cluster.kubectl('wait', '--for=condition=Established', definition, timeout);
  await cluster.apply(widgets(day));
  await cluster.kubectl('-n', namespace, 'wait', '--for=condition=Complete', 'job/tests', timeout);
  const hasCrashed = '--for=jsonpath={.status.containerStatuses[0].lastState.terminated.exitCode}=1';
  await cluster.kubectl('-n', namespace, 'wait', hasCrashed, 'pods', '--selector=app=crash', timeout);
  await cluster.kubectl('delete', definition, `namespace/${namespace}`, timeout);
}
