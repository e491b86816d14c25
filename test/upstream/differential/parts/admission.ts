import { splitApiVersion } from '../../../../pkg/api/meta/accessors.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import { namespaceSteps } from '../fixtures.ts';
import type { Dice } from '../generate/dice.ts';
import { expression, type Variables } from '../generate/expressions.ts';
import { mutate } from '../generate/mutations.ts';
import { jsonPatchOf } from '../generate/patches.ts';
import { canBeStored, chooseSubject, keepsIdentity, type Subject } from '../generate/subjects.ts';
import { Writes } from '../generate/writes.ts';
import type { CaseContext, Part } from '../part.ts';
import { caseName, post, type Step } from '../step.ts';
import { clientConfig, type Behavior } from '../webhook.ts';

const api = '/apis/admissionregistration.k8s.io/v1';
const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': caseName } };
/** Matches the request that shows that a server has loaded a configuration. */
const probeRule = { apiGroups: [''], apiVersions: ['v1'], resources: ['podtemplates'], operations: ['CREATE'] };

const requestVariables: Variables = {
  bool: [
    ...['has(object.spec)', 'has(object.metadata.labels)', 'has(object.metadata.uid)', 'object == oldObject'],
    ...['oldObject == null', 'request.dryRun', 'has(request.subResource)', 'has(request.options.fieldManager)'],
    "request.operation == 'UPDATE'",
    "authorizer.requestResource.check('get').allowed()",
  ],
  int: ['size(object.metadata)', 'size(request.userInfo.groups)', 'int(object.metadata.generation)', 'size(object)'],
  string: ['request.operation', 'request.kind.kind', 'string(object.kind)', 'request.resource.resource'],
};

function matchRule(dice: Dice, { kind }: Subject): JsonObject {
  const { group, version } = splitApiVersion(kind.apiVersion);
  const { resource } = kind;
  const resources = dice.pick([
    [resource],
    [resource],
    [`${resource}/*`],
    [resource, `${resource}/status`],
    ['*/*'],
    ['*/scale'],
  ]);
  // A namespace selector does not exclude cluster-scoped objects, such as the configurations of other cases.
  const isBroad = resources[0] === '*/*';
  return {
    apiGroups: [dice.pick([group, '*'])],
    apiVersions: [dice.pick([version, version, '*', 'v1'])],
    resources,
    operations: dice.pick([['*'], ['*'], ['UPDATE'], ['UPDATE', 'DELETE'], ['CREATE', 'UPDATE']]),
    ...(isBroad ? { scope: 'Namespaced' } : dice.some({ scope: dice.pick(['Namespaced', '*']) })),
  };
}

function matchOptions(dice: Dice): JsonObject {
  const objectSelector = { matchExpressions: [{ key: 'app', operator: dice.pick(['Exists', 'DoesNotExist']) }] };
  return { namespaceSelector, ...dice.some({ objectSelector, matchPolicy: 'Exact' }, 0.2) };
}

function failureOptions(dice: Dice): JsonObject {
  const matchConditions = dice.list([1, 2], (index) => ({
    name: `c${index}`,
    expression: expression(dice, 'bool', requestVariables, 1),
  }));
  return dice.some({ failurePolicy: 'Ignore', matchConditions }, 0.4);
}

function policy(name: string, spec: JsonObject, binding: JsonObject = {}): readonly Step[] {
  return [
    post(`${api}/validatingadmissionpolicies`, { metadata: { name }, spec }),
    post(`${api}/validatingadmissionpolicybindings`, {
      metadata: { name },
      spec: { policyName: name, validationActions: ['Deny'], ...binding },
    }),
  ];
}

function policySteps({ dice }: CaseContext, subject: Subject): readonly Step[] {
  const hasParameter = dice.chance(0.3);
  const extra = [
    'variables.v',
    'has(namespaceObject.metadata.labels)',
    ...(hasParameter ? ['params == null', 'has(params.secrets)'] : []),
  ];
  const variables = { ...requestVariables, bool: [...(requestVariables.bool ?? []), ...extra] };
  const spec = {
    matchConstraints: {
      ...matchOptions(dice),
      resourceRules: [matchRule(dice, subject)],
      // Upstream evaluates policies in random order, so only one of them may deny the probe.
      excludeResourceRules: [{ ...probeRule, resourceNames: ['probe'] }],
    },
    variables: [{ name: 'v', expression: expression(dice, 'bool', requestVariables, 1) }],
    validations: [{ expression: `oldObject == null || ${expression(dice, 'bool', variables)}` }],
    ...failureOptions(dice),
    ...(hasParameter && { paramKind: { apiVersion: 'v1', kind: 'ServiceAccount' } }),
  };
  const paramRef = { name: dice.pick(['default', 'absent']), parameterNotFoundAction: dice.pick(['Allow', 'Deny']) };
  const matchResources = { excludeResourceRules: [matchRule(dice, subject)] };
  const binding = {
    ...(hasParameter && { paramRef }),
    ...dice.some({ matchResources, validationActions: ['Warn'] }, 0.15),
  };
  const probe = {
    matchConstraints: { namespaceSelector, resourceRules: [probeRule] },
    validations: [{ expression: 'false', reason: 'RequestEntityTooLarge' }],
  };
  return [...policy(caseName, spec, binding), ...policy(`${caseName}-probe`, probe), probeStep(413)];
}

function webhookSteps(context: CaseContext, subject: Subject): readonly Step[] {
  const { dice } = context;
  const { kind, seed } = subject;
  const isMutating = dice.chance(0.75);
  const patch = (): Behavior => {
    const change = mutate(context, kind.schema, seed, { isAllowed: keepsIdentity });
    return { patch: jsonPatchOf(dice, seed, change, ['metadata', 'labels']) };
  };
  const webhook = (name: string, behavior: Behavior, rule: JsonObject): JsonObject => ({
    name: `${name}.example.test`,
    clientConfig: clientConfig(behavior),
    rules: [rule],
    namespaceSelector,
    sideEffects: 'None',
    admissionReviewVersions: [dice.pick(['v1', 'v1', 'v1beta1'])],
  });
  const webhooks = dice.list([1, 2], (index) => ({
    ...webhook(
      `w${index}`,
      dice.pick(isMutating ? ['report', patch(), patch()] : ['allow', 'deny', 'fail']),
      matchRule(dice, subject),
    ),
    ...matchOptions(dice),
    ...failureOptions(dice),
    ...(isMutating && dice.some({ reinvocationPolicy: 'IfNeeded' })),
  }));
  const body = { metadata: { name: caseName }, webhooks: [webhook('probe', 'deny', probeRule), ...webhooks] };
  return [post(`${api}/${isMutating ? 'mutating' : 'validating'}webhookconfigurations`, body), probeStep(400)];
}

function probeStep(until: number): Step {
  const body = { metadata: { name: 'probe' }, template: { spec: { containers: [{ name: 'c', image: 'a' }] } } };
  return { ...post(`/api/v1/namespaces/${caseName}/podtemplates?dryRun=All`, body), until };
}

/** Writes an object in a namespace that has a generated admission policy or webhook. */
export const admission: Part = {
  name: 'admission',
  share: 5,
  concurrency: 12,
  attemptsMax: 6,
  async generate(context) {
    const unsuitable = /Quota|LimitRange|PodTemplate/;
    const subject = chooseSubject(
      context,
      (kind) => kind.isNamespaced && canBeStored(kind) && !unsuitable.test(kind.kind),
      caseName,
    );
    const configuration = (context.dice.chance(0.4) ? policySteps : webhookSteps)(context, subject);
    for (const step of [...namespaceSteps(caseName), ...configuration]) {
      const { isAccepted } = await context.send(step);
      if (!isAccepted && step.until === undefined) return;
    }
    await new Writes(context, subject).send(30);
  },
};
