/** What tests do to a cluster. None of them cleans up, or waits for the consequences. */
import { nodes } from '../../../pkg/client/resources.ts';
import { createCustomObject, shopManifests } from './shop.ts';
import { applyManifests, type TestedCluster } from './tested-cluster.ts';

export type Disturbance = (cluster: TestedCluster) => Promise<unknown>;

const shop = '/api/v1/namespaces/shop';
const web = '/apis/apps/v1/namespaces/shop/deployments/web';

export function deletion(url: string): Disturbance {
  return ({ client }) => client.raw('DELETE', url);
}

export function mergePatch(url: string, body: object): Disturbance {
  return ({ client }) => client.raw('PATCH', url, body, { contentType: 'application/merge-patch+json' });
}

export function creation(yaml: string): Disturbance {
  return ({ client }) => applyManifests(client, yaml);
}

export function inWebPod(script: string): Disturbance {
  return ({ coxswain }) =>
    coxswain('kubectl', 'exec', '--namespace=shop', 'deployment/web', '--', 'sh', '-ec', `cd /www/data; ${script}`);
}

const rejectingWebhook = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: unreachable}
webhooks:
  - name: unreachable.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {service: {namespace: default, name: missing}}
    rules: [{operations: ['*'], apiGroups: ['', apps, batch], apiVersions: ['*'], resources: ['*/*']}]`;

const nodePortService = `
apiVersion: v1
kind: Service
metadata: {namespace: default, name: published}
spec: {type: NodePort, ports: [{port: 80, nodePort: 30777}]}`;

async function taintLastNode(cluster: TestedCluster): Promise<unknown> {
  const { items } = await cluster.client.list(nodes);
  const spec = { unschedulable: true, taints: [{ key: 'example.com/broken', effect: 'NoExecute' }] };
  const url = `/api/v1/nodes/${items.at(-1)?.metadata.name}`;
  await mergePatch(`${url}/status`, { status: { capacity: { 'example.com/gpu': '2' } } })(cluster);
  return mergePatch(url, { metadata: { labels: { disk: 'slow' } }, spec })(cluster);
}

export const disturbances: Readonly<Record<string, Disturbance>> = {
  'add a second copy': creation(shopManifests('second')),
  'add a CRD': ({ client }) => createCustomObject(client, 'Gadget'),
  'add a webhook that rejects all writes': creation(rejectingWebhook),
  'take a node port': creation(nodePortService),
  'roll out': mergePatch(web, { spec: { template: { metadata: { labels: { version: 'next' } } } } }),
  'scale up': mergePatch(web, { spec: { replicas: 3 } }),
  'edit the mounted ConfigMap': mergePatch(`${shop}/configmaps/web`, { data: { color: 'red' } }),
  'point the Service elsewhere': mergePatch(`${shop}/services/web`, { spec: { selector: { app: 'cache' } } }),
  'add a finalizer to a pod': mergePatch(`${shop}/pods/cache-1`, { metadata: { finalizers: ['example.com/keep'] } }),
  'taint a node': taintLastNode,
  'write to the volume': inWebPod('echo test > index.html; mkdir -p new/directory; chmod 600 stock/list'),
  'empty the volume': inWebPod('rm -rf ./*'),
  'keep writing to the volume': inWebPod('(while sleep 0.01; do date >> log; done) > /dev/null 2>&1 &'),
  'leave all pods terminating': deletion(`${shop}/pods`),
  'delete all pods by force': deletion(`${shop}/pods?gracePeriodSeconds=0`),
  'delete the Deployment': deletion(web),
  'orphan the ReplicaSet': deletion(`${web}?propagationPolicy=Orphan`),
  'delete the completed Job': deletion('/apis/batch/v1/namespaces/shop/jobs/migration?propagationPolicy=Background'),
  'delete the Service': deletion(`${shop}/services/web`),
  'delete the CRD': deletion('/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.example.com'),
  'delete the namespace': deletion(shop),
  'delete the claim and its pod': async ({ client }) => {
    await client.raw('DELETE', `${shop}/persistentvolumeclaims/web`);
    await client.raw('DELETE', `${shop}/pods?labelSelector=app=web&gracePeriodSeconds=1`);
  },
};
