import { isCompleteSpec, type ClusterSpec } from './model/settings/cluster-spec.ts';
import type { ClusterRecord } from './model/state/formats.ts';
import { planCluster, type ClusterRequest, type ObservedState } from './plan.ts';
import { profiles } from './model/settings/profiles.ts';
import { type HostConditions, completeSpec } from './model/settings/resolve.ts';

const stored: ClusterRecord = {
  version: 4,
  migration: 0,
  isComplete: true,
  hasAnyPort: true,
  followsOfflineVariable: true,
  spec: completeSpec({
    driver: 'namespaces',
    kubernetesVersion: '1.36',
    workers: 1,
    apiPort: 7000,
    podNetworkCidr: '10.244.0.0/16',
  }),
};
const incomplete = { ...stored, isComplete: false };
const ofDocker: ClusterRecord = { ...stored, spec: { ...stored.spec, driver: 'docker' } };
const ofVagrant: ClusterRecord = { ...stored, spec: completeSpec({ driver: 'vagrant' }) };
const saved = { controlPlanes: 3, workers: 0 };

type Observed = Partial<Omit<ObservedState, 'host'> & HostConditions>;

function plan(record: ClusterRecord | undefined, request: Partial<ClusterRequest>, observed: Observed) {
  return planCluster(
    record,
    { action: 'start', changes: {}, profile: profiles.library, ...request },
    {
      state: record === undefined ? 'none' : 'stopped',
      host: { isOffline: false, ...observed },
      ...observed,
    },
  );
}

test.each([
  ['create', undefined, {}, {}],
  ['create', incomplete, {}, {}],
  ['create', stored, {}, { state: 'none' }],
  ['start', stored, {}, {}],
  ['start', ofDocker, {}, { state: 'none' }],
  ['restore', undefined, { from: 'a.tar' }, { saved }],
  ['fork', undefined, { action: 'fork' }, {}],
  ['reset', stored, { action: 'reset' }, {}],
] as const)('%s is planned for case %#', (name, record, request, observed) => {
  expect(plan(record, request, observed).name).toBe(name);
});

test.each([
  ['a new cluster', undefined, true, 'delete'],
  ['an incomplete cluster', incomplete, true, 'delete'],
  ['a new cluster that is retained', undefined, false, 'keep'],
  ['an existing cluster', stored, true, 'keep'],
] as const)('the cleanup rule for %s', (_, record, cleansUp, onFailure) => {
  expect(plan(record, { cleansUp }, {}).onFailure).toBe(onFailure);
});

test.each([
  ['start', undefined, undefined, undefined, '1.36'],
  ['start', '1.37', undefined, '1.37', '1.36'],
  ['reset', undefined, undefined, '1.36', '1.36'],
  ['reset', undefined, '1.35', '1.36', '1.35'],
  ['reset', undefined, '1.37', '1.37', '1.37'],
  ['reset', '1.36', '1.37', '1.36', '1.37'],
] as const)(
  '%s with the version %s and a snapshot of %s changes to %s',
  (action, wanted, ofSnapshot, version, booted) => {
    const observed = { saved: ofSnapshot && { ...saved, kubernetesVersion: ofSnapshot } };
    const planned = plan(stored, { action, changes: { kubernetesVersion: wanted } }, observed);
    expect(planned.version).toBe(version);
    expect(planned.spec.kubernetesVersion).toBe(booted);
  },
);

test.each([
  ['the environment', undefined, {}, { isOffline: true }, { spec: { offline: true } }],
  ['--offline=false', undefined, { offline: false }, { isOffline: true }, { spec: { offline: false } }],
  ['the snapshot', undefined, {}, { saved }, { spec: { controlPlanes: 3 } }],
  ['a taken port', stored, {}, { freePort: 7001 }, { spec: { apiPort: 7001 }, hasAnyPort: true }],
  ['--api-port', stored, { apiPort: 8000 }, { freePort: 7001 }, { spec: { apiPort: 8000 }, hasAnyPort: false }],
  ['the port that is held', stored, {}, { holdsApiPort: true, freePort: 7001 }, { spec: { apiPort: 7000 } }],
  ['an unfinished creation', incomplete, { workers: 3 }, {}, { spec: { workers: 3, apiPort: 7000 } }],
] as const)('the record reflects %s', (_, record, changes, observed, expected) => {
  expect(plan(record, { changes }, observed).record).toMatchObject(expected);
});

test('a running cluster cannot get another API port', () => {
  expect(() => plan(stored, { changes: { apiPort: 8000 } }, { holdsApiPort: true })).toThrow('runs on port 7000');
});

test('a start changes the settings that the table marks as changeable', () => {
  const changes: ClusterSpec = { workers: 3, offline: true, podNetworkCidr: completeSpec(stored.spec).podNetworkCidr };
  const { record, spec } = plan(stored, { changes }, {});
  expect(record.spec).toMatchObject(changes);
  expect(spec).toMatchObject(changes);
});

test.each<ClusterSpec>([{ podNetworkCidr: '10.1.0.0/16' }, { disable: ['ingress'] }, { featureGates: { A: true } }])(
  'a start or a reset of an existing cluster rejects %j',
  (changes) => {
    expect(() => plan(stored, { changes }, {})).toThrow('the existing cluster has another value');
    expect(() => plan(stored, { changes, action: 'reset' }, {})).toThrow('the existing cluster has another value');
  },
);

test.each([
  ['the record', {}, {}, 1],
  ['the request', { changes: { workers: 2 } }, {}, 2],
  ['the snapshot, for a reset', { action: 'reset' }, { saved }, 0],
] as const)('the number of workers is that of %s', (_, request, observed, workers) => {
  expect(plan(stored, request, observed).spec.workers).toBe(workers);
});

test.each([
  ['create', {}, {}, { etcdMembers: 1, podNetworkCidr: '172.16.0.0/16' }],
  ['create', { quick: true }, {}, { etcdMembers: 1, workers: 0 }],
  ['create', {}, { saved }, { etcdMembers: 1, controlPlanes: 3 }],
  ['kind', { serviceCidr: '10.1.0.0/16' }, {}, { podNetworkCidr: '10.244.0.0/16', serviceCidr: '10.1.0.0/16' }],
  ['kind', { disable: ['coredns'] }, {}, { disable: ['coredns', ...profiles.kind.spec.disable] }],
  ['tutorial', {}, {}, { etcdMembers: 3, nodeNetwork: '192.168.1.0/24', apiPort: 6443 }],
] as const)('a new cluster of the profile %s with %j gets its settings', (name, changes, observed, spec) => {
  expect(plan(undefined, { profile: profiles[name], changes }, observed).spec).toMatchObject(spec);
});

test('a Vagrant cluster starts with the settings that release 2.1.0 recorded for it, and ignored', () => {
  const record = { ...ofVagrant, spec: { ...ofVagrant.spec, etcdMembers: 1, apiPort: 7000 } };
  expect(plan(record, {}, {}).name).toBe('start');
  expect(plan({ ...record, isComplete: false }, {}, {}).name).toBe('create');
});

test.each([
  [undefined, { action: 'reset' }, {}, 'there is no cluster to reset'],
  [ofVagrant, { changes: { quick: true } }, {}, '--quick: not supported by the vagrant driver'],
  [ofVagrant, {}, { isOffline: true }, 'unset COXSWAIN_OFFLINE'],
  [stored, { changes: { workers: 21 } }, {}, '--workers: must be 0 to 20'],
  [stored, { changes: { quick: true } }, {}, 'is not a quick cluster'],
  [stored, { changes: { controlPlanes: 3 } }, {}, 'has 1 control-plane node, not 3'],
] as const)('case %# has no plan', (record, request, observed, message) => {
  expect(() => plan(record, request, observed)).toThrow(message);
});

test.each([
  ['avoids the routes', undefined, {}, { routes: ['192.168.213.0/24'] }, '192.168.214.0/24'],
  ['avoids the ranges', undefined, { changes: { podNetworkCidr: '192.168.0.0/16' } }, {}, '10.213.213.0/24'],
  ['is the requested one', undefined, { changes: { nodeNetwork: '10.9.9.0/24' } }, {}, '10.9.9.0/24'],
  ['is that of make up', undefined, { profile: profiles.tutorial }, {}, '192.168.1.0/24'],
  ['is that of a snapshot', undefined, {}, { saved: { nodeNetwork: '10.7.7.0/24' } }, '10.7.7.0/24'],
  ['is chosen for Docker too', undefined, { changes: { driver: 'docker' } }, {}, '192.168.213.0/24'],
  ['of an existing cluster is not chosen again', stored, {}, { routes: ['192.168.1.0/24'] }, '192.168.1.0/24'],
] as const)('the node network %s', (_, record, request, observed, network) => {
  expect(plan(record, request, observed).record.spec.nodeNetwork).toBe(network);
});

test.each(['docker', 'vagrant'] as const)(
  'a creation with the %s driver that made no node keeps its driver',
  (driver) => {
    expect(plan({ ...incomplete, spec: completeSpec({ driver }) }, {}, { state: 'none' }).record.spec.driver).toBe(
      driver,
    );
  },
);

test.each(Object.entries(profiles))('the record of a new cluster of the profile %s has every setting', (_, profile) => {
  const { record, spec } = plan(undefined, { profile }, { freePort: 7001 });
  expect(isCompleteSpec(record.spec)).toBe(true);
  expect(record.spec).toEqual(spec);
});

test('COXSWAIN_OFFLINE applies to one start of a cluster whose user has not decided', () => {
  const { spec, record } = plan(stored, {}, { isOffline: true });
  expect(spec.offline).toBe(true);
  expect(plan(record, {}, {}).spec.offline).toBe(false);
  const decided = plan(stored, { changes: { offline: false } }, {}).record;
  expect(plan(decided, {}, { isOffline: true }).spec.offline).toBe(false);
});

test('a restored cluster boots with the version of its snapshot, and then changes to the requested one', () => {
  const observed = { saved: { ...saved, kubernetesVersion: '1.35' } } as const;
  const planned = plan(undefined, { from: 'a.tar', changes: { kubernetesVersion: '1.37' } }, observed);
  expect(planned.spec.kubernetesVersion).toBe('1.35');
  expect(planned.version).toBe('1.37');
});

test('a resumed creation keeps what its nodes depend on', () => {
  const changes = { runtime: 'docker', nodeNetwork: '10.9.9.0/24', podNetworkCidr: '10.1.0.0/16' } as const;
  expect(plan(incomplete, { changes }, {}).spec).toMatchObject({
    runtime: 'containerd',
    nodeNetwork: '192.168.1.0/24',
    podNetworkCidr: '10.1.0.0/16',
  });
});

test('the containers of release 1.36.0 keep their number and their version', () => {
  const unrecorded = { workers: 1, kubernetesVersion: '1.35' } as const;
  const { spec } = plan(undefined, { changes: { driver: 'docker' } }, { state: 'stopped', unrecorded });
  expect(spec).toMatchObject(unrecorded);
});
