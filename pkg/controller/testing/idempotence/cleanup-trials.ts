import { formatTime } from '../../../api/meta/time.ts';
import { defaultFeatures } from '../../../api/testing/default-features.ts';
import type { Resource } from '../../../client/resource.ts';
import {
  configMaps,
  customResourceDefinitions,
  deployments,
  jobs,
  namespaces,
  pods,
  replicaSets,
  resourceQuotas,
} from '../../../client/resources.ts';
import { autoscalers } from '../../podautoscaler/pod-autoscaler-controller.ts';
import { migrationsIn } from '../../storageversionmigrator/storage-version-migrator.ts';
import type { ControllerTrial } from './controller-trial.ts';
import { runPods } from './others.ts';
import {
  change,
  create,
  inOrder,
  mark,
  remove,
  serveOnly,
  type Step,
} from '../../../client/testing/idempotence/steps.ts';

const owned =
  (resource: Resource, name: string, owner: Resource, ownerName: string): Step =>
  (cluster) => {
    const uid = cluster.server.get(owner, `default/${ownerName}`)?.metadata.uid;
    const { kind } = owner;
    const reference = { apiVersion: 'apps/v1', kind, name: ownerName, uid, controller: true, blockOwnerDeletion: true };
    create(resource, name, { metadata: { ownerReferences: [reference] } })(cluster);
  };
/** Deletes the Deployment as `kubectl delete --cascade` does. */
const removeWith =
  (finalizer: 'foregroundDeletion' | 'orphan'): Step =>
  ({ server }) => {
    const { group, version, plural } = deployments;
    const collection = server.store.collection(group, version, plural);
    server.store.delete(collection, 'default/web', { graceSeconds: 0, addFinalizer: finalizer });
  };

const finished = (lastTransitionTime: string): object => ({
  spec: { ttlSecondsAfterFinished: 60 },
  status: { conditions: [{ type: 'Complete', status: 'True', lastTransitionTime }] },
});

/** A pod whose usage matches the target. */
const busyPod = {
  metadata: { labels: { app: 'web' } },
  spec: { nodeName: 'node-1', containers: [{ name: 'web', resources: { requests: { cpu: '100m' } } }] },
  status: {
    phase: 'Running',
    startTime: '2030-01-09T11:00:00Z',
    conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: '2030-01-09T11:00:00Z' }],
  },
};

export const cleanupTrials: Readonly<Record<string, ControllerTrial>> = {
  'garbage-collector-controller': {
    start: inOrder(
      serveOnly(deployments, replicaSets, pods, configMaps),
      create(deployments, 'web', { spec: {} }),
      owned(replicaSets, 'web-1', deployments, 'web'),
      owned(pods, 'web-1-a', replicaSets, 'web-1'),
      owned(pods, 'lost', replicaSets, 'gone'),
      create(configMaps, 'free'),
    ),
    then: {
      'the owner is deleted': remove(deployments, 'web'),
      'the owner is deleted last': removeWith('foregroundDeletion'),
      'the owner is deleted alone': removeWith('orphan'),
    },
    keeps: { marks: mark(deployments, replicaSets, pods) },
  },
  'namespace-controller': {
    start: inOrder(
      serveOnly(pods, configMaps),
      create(namespaces, 'default', { spec: { finalizers: ['kubernetes'] }, status: { phase: 'Active' } }),
      create(namespaces, 'other', { spec: { finalizers: ['kubernetes'] }, status: { phase: 'Active' } }),
      create(configMaps, 'one'),
      create(configMaps, 'other', { metadata: { namespace: 'other' } }),
      create(pods, 'web', { spec: { nodeName: 'node-1' }, status: { phase: 'Running' } }),
    ),
    then: { 'is deleted': remove(namespaces, 'default') },
    others: runPods,
    byName: {
      'DELETE pods': 'all objects of a namespace that is being deleted go, and no new ones come',
      'DELETE configmaps': 'the same',
    },
    keeps: { marks: mark(namespaces, configMaps) },
  },
  'ttl-after-finished-controller': {
    start: inOrder(
      create(jobs, 'old', finished('2030-01-09T11:00:00Z')),
      create(jobs, 'soon', finished('2030-01-09T11:59:10Z')),
      create(jobs, 'new', finished('2030-01-09T12:30:00Z')),
    ),
    then: { 'another one gets a deadline': change(jobs, 'new', { spec: { ttlSecondsAfterFinished: 0 } }) },
    keeps: { marks: mark(jobs) },
  },
  'resourcequota-controller': {
    start: inOrder(
      create(resourceQuotas, 'few', { spec: { hard: { pods: '5', configmaps: '3' } }, status: {} }),
      create(pods, 'web-1', { spec: { containers: [] }, status: { phase: 'Running' } }),
      create(configMaps, 'one'),
    ),
    then: {
      'a pod is deleted': remove(pods, 'web-1'),
      'the limit changes': change(resourceQuotas, 'few', { spec: { hard: { pods: '7' } } }),
    },
    keeps: { marks: mark(resourceQuotas, pods) },
  },
  'storage-version-migrator-controller': {
    features: defaultFeatures,
    // The controller cannot tell that this CRD does not define Deployments.
    start: inOrder(
      create(customResourceDefinitions, 'deployments.apps', {
        spec: { versions: [{ name: 'v1', storage: true }] },
        status: { storedVersions: ['v1beta1', 'v1'] },
      }),
      create(deployments, 'web', { spec: {}, status: {} }),
      create(migrationsIn(defaultFeatures), 'apps', {
        spec: { resource: { group: 'apps', resource: 'deployments' } },
        status: {},
      }),
    ),
  },
  'horizontal-pod-autoscaler-controller': {
    start: inOrder(
      create(deployments, 'web', { spec: { replicas: 9, selector: { matchLabels: { app: 'web' } } }, status: {} }),
      create(autoscalers, 'web', {
        spec: {
          scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
          minReplicas: 2,
          maxReplicas: 4,
          metrics: [
            { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 50 } } },
          ],
        },
        status: {},
      }),
      create(pods, 'web-1', busyPod),
      ({ clock, server }) => {
        const usage = { name: 'web', usage: { cpu: '50m' } };
        const sample = {
          metadata: { name: 'web-1' },
          timestamp: formatTime(clock.nowMs()),
          window: '15s',
          containers: [usage],
        };
        server.documents.set('/apis/metrics.k8s.io/v1beta1/namespaces/default/pods', { items: [sample] });
      },
    ),
    // Recommendations count for five minutes.
    seconds: 400,
    then: { 'the limit changes': change(autoscalers, 'web', { spec: { maxReplicas: 3 } }) },
    keeps: { marks: mark(deployments, autoscalers) },
  },
};
