import type { JsonObject } from '../../../pkg/base/json.ts';
import type { Client } from './client.ts';
import { post, type Step } from './step.ts';

/** The steps that create a namespace. No controller adds its service account. */
export function namespaceSteps(name: string, labels?: JsonObject): readonly Step[] {
  return [
    post('/api/v1/namespaces', { metadata: { name, labels } }),
    post(`/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: 'default' } }),
  ];
}

const limits = [
  { type: 'Container', default: { cpu: '1' }, max: { cpu: '2' } },
  { type: 'Pod', max: { cpu: '3' } },
  { type: 'PersistentVolumeClaim', min: { storage: '1Mi' }, max: { storage: '10Gi' } },
];

/** Creates the objects that all cases share. The generators often use the name `a`. */
export async function createFixtures(client: Client): Promise<void> {
  const steps = [
    ...namespaceSteps('plain'),
    ...namespaceSteps('quotas'),
    ...namespaceSteps('limited', { 'pod-security.kubernetes.io/enforce': 'baseline' }),
    post('/api/v1/namespaces/limited/limitranges', { metadata: { name: 'limits' }, spec: { limits } }),
    post('/api/v1/namespaces/plain/serviceaccounts', { metadata: { name: 'a' }, secrets: [{ name: 'a' }] }),
    post('/apis/scheduling.k8s.io/v1/priorityclasses', { metadata: { name: 'a' }, value: 10 }),
    post('/apis/node.k8s.io/v1/runtimeclasses', {
      metadata: { name: 'a' },
      handler: 'a',
      overhead: { podFixed: { cpu: '100m' } },
      scheduling: { nodeSelector: { app: 'a' }, tolerations: [{ key: 'a', operator: 'Exists' }] },
    }),
  ];
  for (const step of steps) {
    const { status, text } = await client.send(step);
    if (status !== 201) throw new Error(`POST ${step.path} failed: ${text}`);
  }
}
