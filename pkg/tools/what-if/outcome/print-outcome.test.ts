import { type Outcome, outcomeJson } from './outcome.ts';
import { printOutcome } from './print-outcome.ts';

const web = { kind: 'Deployment', namespace: 'shop', name: 'web' };
const nothing: Outcome = {
  change: 'scale deployment/web --replicas=1',
  moved: [],
  added: [],
  ended: [],
  waiting: [],
  refused: [],
  blocked: [],
  services: { noEndpoints: [], interrupted: [] },
  notes: [],
};

test('groups related pods on one line, and omits empty sections', () => {
  const pods = ['a', 'b', 'c'].map((pod) => ({ workload: web, pod, from: 'w1', newPod: `${pod}2` }));
  const reason = '0/2 nodes are available: 2 Insufficient cpu.';
  const held = {
    namespace: 'shop',
    node: 'w1',
    reason: 'The disruption budget api needs 2 healthy pods and has 2 currently',
  };
  expect(
    printOutcome({
      ...nothing,
      change: 'drain w1',
      moved: pods.map((pod, at) => (at === 2 ? pod : { ...pod, to: 'w2' })),
      ended: [{ workload: { kind: 'Pod', namespace: 'shop', name: 'once' }, pod: 'once', node: 'w1' }],
      waiting: [{ workload: web, pod: 'c2', reason }],
      refused: [{ workload: web, missing: 2, reason: 'exceeded quota: few' }],
      blocked: [
        { ...held, pod: 'api-1' },
        { ...held, pod: 'api-2' },
      ],
      services: { noEndpoints: ['shop/db'], interrupted: ['shop/web'] },
      notes: ['kubectl drain needs --force for this.'],
    }),
  ).toBe(`drain w1: 3 pods move, 1 pod is deleted, 1 pod is unschedulable, 2 pods are not created, 2 pods are blocked

Pods
  Deployment shop/web  3 pods  w1 (3) -> ?, w2 (2)
  Pod shop/once        1 pod   w1 -> deleted

Unschedulable
  Deployment shop/web, 1 pod: ${reason}

Not created
  Deployment shop/web, 2 pods: exceeded quota: few

Blocked
  shop/api-1, shop/api-2 on w1: ${held.reason}

Services
  Service shop/db has no endpoints left
  Service shop/web has no endpoints until its new pods are ready

Notes
  kubectl drain needs --force for this.
`);
  expect(printOutcome(nothing)).toBe('scale deployment/web --replicas=1: no pod moves\n');
});

test('prints one line for each upgraded node', () => {
  const services = { noEndpoints: [], interrupted: [] };
  const node = { drained: true, blocked: [], waiting: [], services };
  const waiting = [{ workload: web, pod: 'a', reason: 'full' }];
  const nodes = [
    { ...node, name: 'm' },
    { ...node, name: 'w10', drained: false, waiting, services: { ...services, interrupted: ['shop/web'] } },
  ];
  const ended = [{ workload: { kind: 'Pod', namespace: 'shop', name: 'once' }, pod: 'once', node: 'm' }];
  expect(printOutcome({ ...nothing, change: 'upgrade', nodes, ended })).toBe(`upgrade: 1 pod is deleted

Nodes
  m    ok
  w10  drain blocked; 1 pod temporarily unschedulable; temporarily without endpoints: shop/web

Not replaced
  Pod shop/once  1 pod  m -> deleted
`);
});

test('the JSON output has the blocked pods and the Services of each node', () => {
  const blocked = [{ namespace: 'shop', pod: 'a', node: 'w1', reason: 'budget' }];
  const services = { noEndpoints: ['shop/db'], interrupted: [] };
  const nodes = [{ name: 'w1', drained: false, waiting: [], blocked, services }];
  const expected = { blocked, services };
  expect(JSON.parse(outcomeJson({ ...nothing, blocked, services, nodes }))).toMatchObject({
    ...expected,
    nodes: [expected],
  });
  expect(JSON.parse(outcomeJson(nothing))).not.toHaveProperty('nodes');
});
