import type { JsonObject } from '../../../../../pkg/base/json.ts';
import { apiVersionOf } from '../../../../../pkg/client/resource.ts';
import type { Dice } from '../../generate/dice.ts';
import { create, drawSteps, type HistoryStep, hurry, patch, remove, settle, start, stop, wait } from '../history.ts';
import { type Kind, kinds } from '../kinds.ts';
import { anyPropagation, claimSpec, hold, labels, podSpec, release, selector, template } from './shared-steps.ts';

type Named = readonly [kind: Kind, name: string];

const graph: readonly Named[] = [
  ['ClusterRole', '$ns-a'],
  ['ConfigMap', 'b'],
  ['ConfigMap', 'c'],
  ['Pod', 'd'],
  ['ConfigMap', 'e'],
  ['ClusterRole', '$ns-f'],
  ['ConfigMap', 'g'],
];
const brokenReferences = [
  { apiVersion: 'example.test/v1', kind: 'Unknown', name: 'x', uid: 'x' },
  { apiVersion: 'v1', kind: 'ConfigMap', name: 'b', uid: 'wrong' },
  { apiVersion: 'apps/v1beta1', kind: 'Deployment', name: 'x', uid: 'y' },
];

/** Objects own each other in any way, including cycles and references that cannot be resolved. */
export function garbage(dice: Dice): readonly HistoryStep[] {
  const referencesOf = ([dependentKind]: Named, owners: readonly Named[]): readonly JsonObject[] =>
    owners
      // A namespaced owner of a cluster-scoped object is a rare mistake.
      .filter(([kind]) => dependentKind !== 'ClusterRole' || kind === 'ClusterRole' || dice.chance(0.15))
      .map(([kind, name]) => ({
        apiVersion: apiVersionOf(kinds[kind]),
        kind,
        name,
        uid: `$uid(${kind}/${name})`,
        ...dice.some({ blockOwnerDeletion: true }, 0.6),
      }));
  const createOwned = (object: Named, owners: readonly Named[]): HistoryStep => {
    const metadata = { ownerReferences: referencesOf(object, owners), ...dice.some({ finalizers: hold }, 0.25) };
    return create(...object, object[0] === 'Pod' ? { spec: podSpec() } : {}, metadata);
  };
  const changeOwners = (object: Named): HistoryStep => {
    const others = graph.filter((other) => other !== object);
    const ownerReferences = [
      ...referencesOf(object, dice.subset(others, 0.2)),
      ...dice.subset([dice.pick(brokenReferences)], 0.2),
    ];
    return patch(...object, { metadata: { ownerReferences } });
  };
  const creations = graph.map((object, index) => createOwned(object, dice.subset(graph.slice(0, index), 0.4)));
  const changes = drawSteps(dice, 7, [
    [6, () => remove(...dice.pick(graph), anyPropagation(dice))],
    [3, () => release(...dice.pick(graph))],
    [1, () => stop],
    [3, () => changeOwners(dice.pick(graph))],
    [1, () => createOwned(dice.pick(graph), [])],
  ]);
  return [...creations, ...changes];
}

const quickly = { terminationGracePeriodSeconds: 2 };
const namespaceContent: readonly (readonly [kind: Kind, name: string, body: JsonObject])[] = [
  ['ConfigMap', 'a', {}],
  ['ConfigMap', 'b', {}],
  ['Pod', 'bare', { spec: podSpec(quickly) }],
  ['Deployment', 'web', { spec: { selector, replicas: 2, template: template(quickly) } }],
  ['Job', 'once', { spec: { template: { spec: podSpec({ restartPolicy: 'Never', ...quickly }) } } }],
  ['Service', 'web', { spec: { selector: labels, ports: [{ port: 80 }] } }],
  ['PersistentVolumeClaim', 'data', { spec: claimSpec('1Gi', { storageClassName: '' }) }],
];

export function namespace(dice: Dice): readonly HistoryStep[] {
  const content = dice.subset(namespaceContent);
  const finalizers = (): JsonObject =>
    dice.some({ finalizers: dice.pick([hold, [...hold, 'example.test/other']]) }, 0.5);
  const releases = content.map(([kind, name]) => patch(kind, name, { metadata: { finalizers: null } }));
  return [
    ...hurry(...content.map(([kind, name, body]) => create(kind, name, body, finalizers()))),
    settle,
    start,
    ...dice.subset([patch('Namespace', '$ns', { metadata: { finalizers: hold } })], 0.3),
    ...hurry(remove('Namespace', '$ns')),
    // Upstream starts five seconds after the deletion.
    wait(7),
    ...dice.list([2], () => dice.pick([stop, stop, create('ConfigMap', 'late'), ...releases])),
    stop,
    ...hurry(...releases),
    stop,
    release('Namespace', '$ns'),
  ];
}
