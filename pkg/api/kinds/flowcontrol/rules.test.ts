import type { JsonObject, JsonValue } from '../../../base/json.ts';
import { flowSchema } from './flow-schema.ts';
import { mandatoryLevels, mandatorySchemas } from './mandatory.ts';
import { priorityLevelConfiguration } from './priority-level.ts';

type Behavior = typeof flowSchema;
const problems = (behavior: Behavior, name: string, spec: JsonValue | undefined): readonly string[] =>
  (behavior.validate?.({ metadata: { name }, spec: spec ?? null }) ?? []).map(
    ({ field, message }) => `${field}: ${message}`,
  );

const schema = (subject: JsonObject, more: JsonObject = {}): JsonObject => ({
  priorityLevelConfiguration: { name: 'l' },
  matchingPrecedence: 5,
  ...more,
  rules: [
    {
      subjects: [subject],
      resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'], namespaces: ['Bad_'] }],
    },
  ],
});
const namespaceProblem = expect.stringContaining(
  'spec.rules[0].resourceRules[0].namespaces[0]: Invalid value: "Bad_": each member of this list must be \'*\' or a DNS-1123 label; ',
) as string;

test.each<readonly [JsonObject, readonly string[]]>([
  [{ kind: 'User' }, ["user: Required value: user is required when subject kind is 'User'"]],
  [
    { kind: 'User', user: { name: 'a' }, group: { name: 'b' } },
    ["group: Forbidden: group is forbidden when subject kind is not 'Group'"],
  ],
  [
    { kind: 'User', serviceAccount: { name: 'a', namespace: 'b' }, group: { name: 'b' } },
    [
      "user: Required value: user is required when subject kind is 'User'",
      "serviceAccount: Forbidden: serviceAccount is forbidden when subject kind is not 'ServiceAccount'",
      "group: Forbidden: group is forbidden when subject kind is not 'Group'",
    ],
  ],
  [{ kind: 'Group', group: { name: '' } }, ['group.name: Required value']],
  [
    { kind: 'ServiceAccount', serviceAccount: { name: '*', namespace: '' } },
    ['serviceAccount.namespace: Required value: must specify namespace for service account'],
  ],
])('the subject %j must name a subject of its kind', (subject, expected) => {
  expect(problems(flowSchema, 's', schema(subject))).toEqual([
    ...expected.map((text) => `spec.rules[0].subjects[0].${text}`),
    namespaceProblem,
  ]);
});

test('mandatory flow control objects are immutable', () => {
  for (const [behavior, specs] of [
    [flowSchema, mandatorySchemas],
    [priorityLevelConfiguration, mandatoryLevels],
  ] as const) {
    for (const [name, spec] of specs) expect([name, problems(behavior, name, spec)]).toEqual([name, []]);
  }
  expect(problems(flowSchema, 'catch-all', { ...mandatorySchemas.get('catch-all'), matchingPrecedence: 9 })).toEqual([
    expect.stringMatching(
      /^spec: Invalid value: \{"PriorityLevelConfiguration":\{"Name":"catch-all"\},"MatchingPrecedence":9,.*"APIGroups".*: spec of 'catch-all' must equal the fixed value$/,
    ),
  ]);
  expect(problems(flowSchema, 'mine', mandatorySchemas.get('exempt'))).toEqual([
    "spec.matchingPrecedence: Invalid value: 1: only the schema named 'exempt' may have matchingPrecedence 1",
  ]);
  expect(
    problems(priorityLevelConfiguration, 'exempt', {
      type: 'Exempt',
      exempt: { nominalConcurrencyShares: 7, lendablePercent: 101 },
    }),
  ).toEqual(['spec.exempt.lendablePercent: Invalid value: 101: must be between 0 and 100, inclusive']);
});

test('the shuffle sharding of a priority level fits into one hash', () => {
  const level = (queues: number, handSize: number): JsonObject => ({
    type: 'Limited',
    limited: { limitResponse: { type: 'Queue', queuing: { queues, handSize, queueLengthLimit: 5 } } },
  });
  expect(problems(priorityLevelConfiguration, 'a', level(128, 8))).toEqual([]);
  expect(problems(priorityLevelConfiguration, 'a', level(512, 8))).toEqual([
    'spec.limited.limitResponse.queuing.handSize: Invalid value: 8: required entropy bits of deckSize 512 and handSize 8 should not be greater than 60',
  ]);
});

test('condition types are required and unique', () => {
  const status = { conditions: [{ type: 'A' }, { type: 'A' }, { type: '' }] };
  expect(flowSchema.validateStatusUpdate?.({ status }, {}).map(({ field, reason }) => [field, reason])).toEqual([
    ['status.conditions[1].type', 'FieldValueDuplicate'],
    ['status.conditions[2].type', 'FieldValueRequired'],
  ]);
});
