/** Offers every known difference of every suite a nonsense answer, in an example that the entry otherwise explains. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { parse } from 'yaml';
import * as decisions from './decisions/known-differences.ts';
import type { DifferingPart } from './decisions/known-differences/in-part.ts';
import type { Difference } from './differential/compare.ts';
import * as controllers from './differential/controllers/known-differences.ts';
import type { ObservedDifference } from './differential/difference-patterns.ts';
import * as requests from './differential/known-differences.ts';
import type { KnownDifference } from './known-difference.ts';
import { differenceOf, recordedCases, type OracleCase } from './oracles/oracle.ts';
import { oracles } from './oracles/oracles.ts';
import * as permissions from './permissions/known-differences.ts';
import * as replay from './replay/known-differences.ts';
import * as versions from './versions/known-differences.ts';

const read = (file: string): Buffer => readFileSync(path.join(__dirname, file));

function parseLines<T>(bytes: Buffer): readonly T[] {
  const lines = String(bytes).trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line) as T);
}

function expectBothAnswersChecked<Observed>(
  entries: readonly KnownDifference<Observed>[],
  examples: readonly Observed[],
  withNonsense: (example: Observed) => readonly Observed[],
): void {
  const reasonsFor = (observed: Observed): readonly string[] =>
    entries.filter(({ applies }) => applies(observed)).map(({ reason }) => reason);
  const metReasons = new Set(examples.flatMap(reasonsFor));
  expect({
    entriesWithoutExample: entries.map(({ reason }) => reason).filter((reason) => !metReasons.has(reason)),
    examplesWithoutEntry: examples.filter((example) => reasonsFor(example).length === 0),
    entriesThatExcuseNonsense: [...new Set(examples.flatMap(withNonsense).flatMap(reasonsFor))],
  }).toEqual({ entriesWithoutExample: [], examplesWithoutEntry: [], entriesThatExcuseNonsense: [] });
}

const nonsenseTexts = ['"nonsense"', '999', '"999"', '{"nonsense":true}'];

interface WrittenExample extends Difference {
  readonly steps?: readonly object[];
  readonly response?: object;
}

test.each([
  ['differential', requests.knownDifferencesIn('1.34'), requests.observeInRequest],
  ['differential/controllers', controllers.knownCauses, controllers.observeInHistory],
])('%s', (directory, entries, observe: typeof requests.observeInRequest) => {
  const written = parse(String(read(`${directory}/known-examples.yaml`))) as readonly WrittenExample[];
  const examples = written.map(({ steps = [], response, ...difference }) => {
    const stepTexts = steps.map((step) => JSON.stringify(step));
    return observe(difference, stepTexts, JSON.stringify(response));
  });
  expectBothAnswersChecked<ObservedDifference>(entries, examples, (example) => [
    { ...example, upstream: '"nonsense"' },
    ...nonsenseTexts.map((coxswain) => ({ ...example, coxswain })),
  ]);
});

test('decisions', () => {
  const examples = parseLines<DifferingPart>(gunzipSync(read('decisions/known-examples.jsonl.gz')));
  expectBothAnswersChecked(decisions.knownDifferences, examples, (example) => [
    { ...example, upstream: '"nonsense"' },
    ...nonsenseTexts.map((ours) => ({ ...example, ours })),
  ]);
});

describe.each(Object.entries(oracles))('the oracle %s', (name, oracle) => {
  const entries = oracle.knownDifferences ?? [];
  const nonsenseLike = (answer: unknown): readonly unknown[] => [
    'nonsense',
    ['nonsense'],
    ...['nonsense', { int: '999' }].map((value) => ({ ...(answer as object), value })),
  ];

  // This oracle shares the entries of `yaml`.
  if (name !== 'kind') {
    test('still differs in each example, and only as stated', async () => {
      const cases = parseLines<OracleCase>(read(`oracles/${name}/known-examples.jsonl`));
      const differences = await Promise.all(cases.map((example) => differenceOf(example, oracle)));
      const obsoleteCases = cases.filter((_, index) => differences[index] === undefined);
      expect(obsoleteCases).toEqual([]);
      const examples = differences.filter((difference) => difference !== undefined);
      expectBothAnswersChecked(entries, examples, (example) => [
        { ...example, want: 'nonsense' },
        ...nonsenseLike(example.got).map((got) => ({ ...example, got })),
      ]);
    });
  }

  test('excuses no nonsense in a case that agrees', () => {
    const wrong = recordedCases(name).flatMap((agreed) => nonsenseLike(agreed.want).map((got) => ({ ...agreed, got })));
    expect(entries.filter(({ applies }) => wrong.some(applies)).map(({ reason }) => reason)).toEqual([]);
  });
});

test('replay', () => {
  const examples: readonly replay.ReplayedStep[] = [
    ...replay.answersIn134,
    { scenario: 'crud-nodes', step: 's05', diff: [['/', { 'node.alpha.kubernetes.io/ttl': '0' }, undefined]] },
    {
      scenario: 'http-query-params',
      step: 's03',
      diff: [['/', 'Contains a CA bundle', 'The CA bundle that pods use']],
    },
  ];
  expectBothAnswersChecked(replay.knownDifferencesIn('1.34'), examples, (example) => [
    { ...example, diff: example.diff.map(([pointer, upstream]) => [pointer, upstream, 'nonsense'] as const) },
    { ...example, diff: example.diff.map(([pointer, , coxswain]) => [pointer, 'nonsense', coxswain] as const) },
  ]);
});

test('permissions', () => {
  const examples: readonly permissions.Verdicts[] = [
    { path: '/api/v1/namespaces/a/pods/x/exec', isUpgrade: true, real: 'a', own: 'd' },
    { path: '/apis/events.k8s.io/v1/events', isUpgrade: false, real: 'd', own: 'a' },
    { path: '/api/v1/nodes', isUpgrade: true, real: 'a', own: 'm' },
    { path: '/apis/rights.example.com/v1/watch/things', isUpgrade: false, real: 'a', own: 'm' },
    { path: '/apis/rights.example.com/v1/things/x/status/more', isUpgrade: false, real: 'a', own: 'n' },
  ];
  expectBothAnswersChecked(permissions.knownDifferences, examples, (example) => [
    { ...example, real: '?' },
    { ...example, own: '?' },
  ]);
});

test('versions', () => {
  const examples = [
    '- AllAlpha ALPHA 0',
    '+ coxswain:step-teller post',
    '- system:controller:expand-controller get  services ',
    '+ v1.CustomResourceDefinitionStatus.observedGeneration',
  ];
  expectBothAnswersChecked(versions.knownDifferences, examples, (line) => [
    line.replace(/^./, (side) => (side === '+' ? '-' : '+')),
    line.replace(/(?<=^. \S*?)[\w-]+(?= |$)/, 'nonsense'),
  ]);
});
