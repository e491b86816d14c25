/** The software that is installed before the checkpoint. */
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { applyManifests, waitForDeployment, waitUntilTrue } from './tested-cluster.ts';

/** A web server for the files of its claim and its ConfigMap. It has no readiness probe, and ignores SIGTERM. */
export function shopManifests(namespace: string, { graceSeconds = 300, startSeconds = 0 } = {}): string {
  return `
{apiVersion: v1, kind: Namespace, metadata: {name: ${namespace}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {namespace: ${namespace}, name: web}, data: {color: blue}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {namespace: ${namespace}, name: web}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
---
apiVersion: v1
kind: Service
metadata: {namespace: ${namespace}, name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: ${namespace}, name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: ${graceSeconds}
      containers:
        - name: web
          image: busybox:1.37
          command: [sh, -c, 'sleep ${startSeconds}; exec httpd -f -h /www']
          volumeMounts: [{name: data, mountPath: /www/data}, {name: config, mountPath: /www/config}]
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: web}}
        - {name: config, configMap: {name: web}}`;
}

export function definitionManifest(kind: string): string {
  const plural = `${kind.toLowerCase()}s`;
  return `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${plural}.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: ${kind}, plural: ${plural}}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}`;
}

/** Creates a CRD, and one object of it with a finalizer that no controller removes. */
export async function createCustomObject(client: ApiClient, kind: string): Promise<void> {
  await applyManifests(client, definitionManifest(kind));
  const metadata = '{namespace: default, name: first, finalizers: [example.com/keep]}';
  await waitUntilTrue(`${kind} is served`, () =>
    applyManifests(client, `{apiVersion: example.com/v1, kind: ${kind}, metadata: ${metadata}}`),
  );
}

const otherWorkloads = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {namespace: shop, name: cache}
spec:
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec: {terminationGracePeriodSeconds: 0, containers: [{name: cache, image: 'busybox:1.37', command: [sleep, 1d]}]}
---
apiVersion: batch/v1
kind: Job
metadata: {namespace: shop, name: migration}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: job, image: 'busybox:1.37', command: ['true']}]}}}
---
apiVersion: v1
kind: Pod
metadata: {namespace: shop, name: worker}
spec:
  restartPolicy: Never
  containers:
    - {name: worker, image: 'busybox:1.37', command: [sleep, 1d], lifecycle: {preStop: {sleep: {seconds: 25}}}}
---
apiVersion: v1
kind: Pod
metadata: {namespace: default, name: bystander, labels: {coxswain.io/keep-running: 'true'}}
spec: {tolerations: [{operator: Exists}], containers: [{name: bystander, image: 'busybox:1.37', command: [sleep, 1d]}]}`;

export async function installShop(client: ApiClient): Promise<void> {
  await applyManifests(client, shopManifests('shop', { startSeconds: 1 }));
  await createCustomObject(client, 'Widget');
  await waitForDeployment(client, 'shop', 'web');
  await applyManifests(client, otherWorkloads);
}
