import { keyOf } from '../../../client/resource.ts';
import {
  controllerRevisions,
  cronJobs,
  daemonSets,
  deployments,
  jobs,
  nodes,
  persistentVolumeClaims,
  pods,
  replicaSets,
  replicationControllers,
  statefulSets,
} from '../../../client/resources.ts';
import type { ControllerTrial } from './controller-trial.ts';
import { collectGarbage, runPods } from './others.ts';
import {
  change,
  changeAll,
  create,
  inOrder,
  mark,
  remove,
  type Step,
} from '../../../client/testing/idempotence/steps.ts';

const others = inOrder(runPods, collectGarbage);
const selector = { matchLabels: { app: 'web' } };
const template = (image: string): object => ({
  metadata: { labels: selector.matchLabels },
  spec: { containers: [{ name: 'web', image }], restartPolicy: 'Always' },
});
const secondTemplate = { spec: { template: template('web:2') } };
const endOnePod: Step = ({ server }) => {
  const [pod] = server.all(pods);
  if (pod !== undefined)
    server.change(pods, keyOf(pod), (old) => ({ ...old, status: { ...old.status, phase: 'Failed' as const } }));
};
const succeeded = { status: { phase: 'Succeeded', conditions: [] } };

const deployment = {
  spec: {
    replicas: 1,
    selector,
    template: template('web:1'),
    strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: '25%', maxUnavailable: '25%' } },
    revisionHistoryLimit: 0,
    progressDeadlineSeconds: 600,
  },
  status: {},
};
const daemonSet = {
  spec: {
    selector,
    template: template('web:1'),
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
    revisionHistoryLimit: 0,
  },
  status: {},
};
const statefulSet = {
  spec: {
    replicas: 2,
    selector,
    serviceName: 'web',
    template: template('web:1'),
    podManagementPolicy: 'OrderedReady',
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } },
    revisionHistoryLimit: 0,
    persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Delete' },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'] } }],
  },
  status: {},
};
const job = {
  spec: {
    parallelism: 2,
    completions: 3,
    backoffLimit: 6,
    completionMode: 'NonIndexed',
    suspend: false,
    selector,
    template: template('web:1'),
  },
  status: {},
};
const cronJob = {
  spec: {
    schedule: '0 * * * *',
    concurrencyPolicy: 'Forbid',
    successfulJobsHistoryLimit: 0,
    failedJobsHistoryLimit: 1,
    jobTemplate: { spec: { template: template('web:1') } },
  },
  status: {},
};

export const workloadTrials: Readonly<Record<string, ControllerTrial>> = {
  'deployment-controller': {
    start: create(deployments, 'web', deployment),
    then: {
      'gets another template': change(deployments, 'web', secondTemplate),
      'is scaled': change(deployments, 'web', { spec: { replicas: 2 } }),
    },
    others,
    beside: ['replicaset-controller'],
    keeps: { marks: mark(deployments, replicaSets, pods) },
  },
  'replicaset-controller': {
    start: create(replicaSets, 'web', { spec: { replicas: 3, selector, template: template('web:1') } }),
    then: {
      'is scaled down': change(replicaSets, 'web', { spec: { replicas: 1 } }),
      'a pod fails': endOnePod,
    },
    others,
    recreated: [replicaSets],
    keeps: { marks: mark(replicaSets, pods) },
  },
  'replicationcontroller-controller': {
    start: create(replicationControllers, 'web', {
      spec: { replicas: 2, selector: selector.matchLabels, template: template('web:1') },
    }),
    then: { 'is scaled down': change(replicationControllers, 'web', { spec: { replicas: 1 } }) },
    others,
    recreated: [replicationControllers],
    keeps: { marks: mark(replicationControllers, pods) },
  },
  'daemonset-controller': {
    start: inOrder(create(nodes, 'node-1'), create(nodes, 'node-2'), create(daemonSets, 'web', daemonSet)),
    then: {
      'gets another template': change(daemonSets, 'web', secondTemplate),
      'a node is added': create(nodes, 'node-3'),
      'a pod fails': endOnePod,
    },
    others,
    recreated: [daemonSets],
    keeps: { marks: mark(daemonSets, controllerRevisions, pods, nodes) },
  },
  'statefulset-controller': {
    start: create(statefulSets, 'web', statefulSet),
    then: {
      'gets another template': change(statefulSets, 'web', secondTemplate),
      'is scaled down': change(statefulSets, 'web', { spec: { replicas: 1 } }),
      'a pod fails': endOnePod,
    },
    others,
    recreated: [statefulSets],
    keeps: { marks: mark(statefulSets, controllerRevisions, pods, persistentVolumeClaims) },
  },
  'job-controller': {
    start: create(jobs, 'web', job),
    then: { 'its pods succeed': changeAll(pods, succeeded), 'is deleted': remove(jobs, 'web') },
    others,
    recreated: [jobs],
    keeps: { marks: mark(jobs, pods) },
  },
  'cronjob-controller': {
    start: create(cronJobs, 'web', cronJob),
    then: {
      'its job ends': changeAll(jobs, {
        status: { conditions: [{ type: 'Complete', status: 'True' }], completionTime: '2030-01-09T12:30:00Z' },
      }),
    },
    // Slightly past the first scheduled job.
    seconds: 3700,
    keeps: { marks: mark(cronJobs, jobs) },
  },
};
