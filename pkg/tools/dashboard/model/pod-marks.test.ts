import { must } from '../../../base/assert.ts';
import type { ApiObject } from '../../../client/resource.ts';
import { modelOf } from '../../diagnosis/model/model.ts';
import type { Workload } from '../../diagnosis/model/workloads.ts';
import type { Problem } from '../../diagnosis/problems.ts';
import { ClusterState } from '../../history/cluster-state.ts';
import { imageChain, isOutdated, shownState } from './pod-marks.ts';

const specOf = (image: string): object => ({ containers: [{ name: 'app', image }] });
const ownedBy = (uid: string): object => ({ ownerReferences: [{ uid, controller: true }] });
const revision = (number: number): object => ({ annotations: { 'deployment.kubernetes.io/revision': `${number}` } });

function entry(resource: string, name: string, metadata: object, rest: object): readonly [string, ApiObject] {
  const object = { apiVersion: 'v1', kind: '', metadata: { namespace: 'shop', name, uid: name, ...metadata }, ...rest };
  return [`${resource}/shop/${name}`, object];
}

const owner = (resource: string, name: string, image: string, metadata: object = {}, status: object = {}) =>
  entry(`${resource}.apps`, name, metadata, { spec: { template: { spec: specOf(image) } }, status });
const pod = (name: string, uid: string, image: string, labels: object = {}) =>
  entry('pods', name, { ...ownedBy(uid), labels }, { spec: specOf(image) });
const workloadOf = (...entries: readonly (readonly [string, ApiObject])[]): Workload =>
  must(modelOf(new ClusterState(entries)).workloads[0], 'one workload');

test.each([
  [
    'StatefulSet',
    owner('statefulsets', 'db', 'new', {}, { updateRevision: 'b' }),
    pod('old', 'db', 'old', { 'controller-revision-hash': 'a' }),
    pod('new', 'db', 'mirror/new', { 'controller-revision-hash': 'b' }),
  ],
  [
    'DaemonSet',
    owner('daemonsets', 'db', 'new', { annotations: { 'deprecated.daemonset.template.generation': '2' } }),
    pod('old', 'db', 'old', { 'pod-template-generation': '1' }),
    pod('new', 'db', 'mirror/new', { 'pod-template-generation': '2' }),
  ],
  [
    'Deployment',
    owner('deployments', 'db', 'new', revision(2)),
    owner('replicasets', 'a', 'old', { ...ownedBy('db'), ...revision(1) }),
    owner('replicasets', 'b', 'new', { ...ownedBy('db'), ...revision(2) }),
    pod('old', 'a', 'old'),
    pod('new', 'b', 'mirror/new'),
  ],
  [
    'paused Deployment',
    owner('deployments', 'db', 'new', revision(1)),
    owner('replicasets', 'a', 'old', { ...ownedBy('db'), ...revision(1) }),
    pod('old', 'a', 'old'),
  ],
] as const)('finds the old pod of a %s, but not one whose image a webhook rewrote', (...row) => {
  const [, ...entries] = row;
  const workload = workloadOf(...entries);
  expect(workload.pods.filter((one) => isOutdated(workload, one)).map(({ name }) => name)).toEqual(['old']);
  expect(imageChain(workload)).toEqual(['old', 'new']);
});

describe('a running pod of a workload in a crash loop', () => {
  const crash = { severity: 'error', container: 'app', pod: 'pods/shop/other', since: 60_000 } as Problem;
  function stateOf(exitedAt: number | undefined, problem: Problem | undefined): string {
    const lastState = exitedAt === undefined ? {} : { terminated: { finishedAt: new Date(exitedAt).toISOString() } };
    const status = {
      conditions: [{ type: 'Ready', status: 'True' }],
      containerStatuses: [{ name: 'app', ready: true, state: { running: {} }, lastState }],
    };
    const { pods } = workloadOf(entry('pods', 'web', {}, { spec: specOf('web'), status }));
    return shownState(must(pods[0], 'one pod'), problem);
  }

  test('is failing if it crashed too', () => {
    expect(stateOf(70_000, crash)).toBe('failing');
    expect(stateOf(1000, { ...crash, pod: 'pods/shop/web' })).toBe('failing');
  });

  test('is ready if it never crashed, recovered earlier, or exits on purpose', () => {
    const states = [
      stateOf(undefined, crash),
      stateOf(1000, crash),
      stateOf(70_000, { ...crash, severity: 'warning' }),
    ];
    expect([...states, stateOf(70_000, undefined)]).toEqual(['ready', 'ready', 'ready', 'ready']);
  });
});
