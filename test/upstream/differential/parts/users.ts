import { splitApiVersion } from '../../../../pkg/api/meta/accessors.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import { namespaceSteps } from '../fixtures.ts';
import type { Dice } from '../generate/dice.ts';
import { withValueAt } from '../generate/paths.ts';
import { canBeStored, chooseSubject, editable, keepsIdentity, type Subject } from '../generate/subjects.ts';
import { walk } from '../generate/walk.ts';
import { Writes } from '../generate/writes.ts';
import type { CaseContext, Part } from '../part.ts';
import { caseName, post, type Step } from '../step.ts';

const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${caseName}`;
const verbs = 'get list create create update patch patch delete deletecollection bind escalate *'.split(' ');
const subjects: readonly JsonObject[] = [
  { kind: 'User', name: caseName },
  { kind: 'Group', name: `${caseName}-group` },
  { kind: 'Group', name: 'system:authenticated' },
  { kind: 'ServiceAccount', name: 'default' },
];

function rule(dice: Dice, { kind }: Subject): JsonObject {
  const { group } = splitApiVersion(kind.apiVersion);
  const resources = [kind.resource, kind.resource, `${kind.resource}/status`, `${kind.resource}/*`, '*/status', '*'];
  const isAboutRoles = dice.chance(0.25);
  return {
    verbs: dice.list([2, 4, 6], () => dice.pick(verbs)),
    apiGroups: [isAboutRoles ? 'rbac.authorization.k8s.io' : dice.pick([group, group, group, '*', 'other'])],
    resources: dice.list([1, 2], () => dice.pick(isAboutRoles ? ['roles', 'rolebindings', 'clusterroles'] : resources)),
    ...dice.some({ resourceNames: [dice.pick([caseName, 'view', '*'])] }, 0.15),
  };
}

function grant(name: string, rules: readonly JsonObject[], to: readonly JsonObject[]): readonly Step[] {
  return [
    post(`${rbac}/roles`, { metadata: { name }, rules }),
    post(`${rbac}/rolebindings`, { metadata: { name }, roleRef: { kind: 'Role', name }, subjects: to }),
  ];
}

/** A user with generated roles changes an object, asks for its permissions, and tries to grant others. */
async function withRoles(context: CaseContext): Promise<void> {
  const { dice, send } = context;
  const subject = chooseSubject(
    context,
    (kind) => kind.isNamespaced && canBeStored(kind) && !/Quota|Limit|Role/.test(kind.kind),
    caseName,
  );
  const rules = (): JsonObject[] => dice.list([1, 3, 5], () => rule(dice, subject));
  const as = dice.pick([[caseName], [caseName, `${caseName}-group`], [`system:serviceaccount:${caseName}:default`]]);
  // The authorizer sees roles and bindings in the order of their creation, so the last ones show that it has all.
  const marker = [{ verbs: ['get'], apiGroups: [''], resources: ['namespaces'] }];
  const steps: readonly Step[] = [
    ...namespaceSteps(caseName),
    ...grant(
      'first',
      rules(),
      dice.list([2, 3], () => dice.pick(subjects)),
    ),
    ...grant('marker', marker, subjects),
    { method: 'GET', path: `/api/v1/namespaces/${caseName}`, as, until: 200 },
  ];
  for (const step of steps) await send(step);
  await new Writes(context, subject, { as }).send(15);
  for (let count = 0; count < 5; count++) {
    const roleRef = dice.pick([
      { kind: 'Role', name: dice.pick(['first', 'absent']) },
      { kind: 'ClusterRole', name: 'system:basic-user' },
    ]);
    const resourceAttributes = {
      verb: dice.pick(verbs),
      group: splitApiVersion(subject.kind.apiVersion).group,
      resource: dice.pick([subject.kind.resource, '*']),
      ...dice.some({ namespace: caseName, name: caseName, subresource: 'status' }, 0.6),
    };
    const attempts: readonly Step[] = [
      post(`${rbac}/roles?dryRun=All`, { metadata: { name: caseName }, rules: [rule(dice, subject)] }),
      post(`${rbac}/rolebindings?dryRun=All`, { metadata: { name: caseName }, roleRef, subjects }),
      post('/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', { spec: { resourceAttributes } }),
    ];
    for (const step of attempts) await send({ ...step, as });
  }
}

/** A kubelet creates and changes the objects that the Node authorizer and NodeRestriction allow it. */
async function asNode(context: CaseContext): Promise<void> {
  const { dice, send } = context;
  const chosen = chooseSubject(context, ({ kind }) => /^(Node|CSINode|Pod|ResourceSlice)$/.test(kind), 'plain');
  const { kind, collection, item } = chosen;
  const as = [`system:node:${caseName}`, 'system:nodes'];
  let start = /Pod|Slice/.test(kind.kind) ? withValueAt(chosen.seed, ['spec', 'nodeName'], caseName) : chosen.seed;
  if (kind.kind === 'Pod')
    start = withValueAt(start, ['metadata', 'annotations'], dice.some({ 'kubernetes.io/config.mirror': 'a' }, 0.5));
  const common = { schema: kind.schema, length: 15, isAllowed: keepsIdentity };
  await walk(context, { ...common, start, request: { method: 'POST', path: `${collection}?dryRun=All`, as } });
  const created = await send(post(collection, start));
  if (!created.isAccepted) return;
  await send({ method: 'GET', path: item, as, until: 200 });
  const path = `${item}${kind.subresources.includes('status') && dice.chance(0.7) ? '/status' : ''}?dryRun=All`;
  await walk(context, { ...common, start: editable(created.body()), request: { method: 'PUT', path, as } });
  await send({ method: 'DELETE', path: `${item}?dryRun=All`, as });
}

export const users: Part = {
  name: 'users',
  share: 5,
  concurrency: 8,
  attemptsMax: 10,
  generate: (context) => (context.dice.chance(0.6) ? withRoles(context) : asNode(context)),
};
