import type { JsonObject, JsonValue } from '../base/json.ts';
import { flowSchema } from './kinds/flowcontrol/flow-schema.ts';
import { endpoints } from './kinds/core/endpoints.ts';
import { event } from './kinds/core/event.ts';
import { node } from './kinds/core/node.ts';
import { podRow } from './kinds/core/pod-row.ts';
import { defaultFeatures } from './testing/default-features.ts';

const metadata = { name: 'one' };
const ended = (name: string, exitCode: number, reason?: string): JsonObject => ({
  name,
  ready: false,
  restartCount: 0,
  state: { terminated: { exitCode, ...(reason === undefined ? {} : { reason }) } },
});
const running = { name: 'r', ready: true, restartCount: 0, state: { running: {} } };

describe('the state of a pod whose first container has completed', () => {
  const completed = ended('a', 0, 'Completed');
  const ready = [{ type: 'Ready', status: 'True' }];
  it.each<[string, readonly JsonValue[], readonly JsonValue[], string]>([
    ['all completed', [completed, ended('b', 0, 'Completed')], [], 'Completed'],
    ['another failed', [completed, ended('b', 1, 'Error')], [], 'Error'],
    ['another failed without a reason', [completed, ended('b', 3)], [], 'ExitCode:3'],
    ['another runs', [completed, running], [], 'NotReady'],
    ['another runs and the pod is ready', [completed, ended('b', 1, 'Error'), running], ready, 'Running'],
    ['one failed and another runs', [completed, ended('b', 1, 'Error'), running], [], 'Error'],
  ])('%s', (_, containerStatuses, conditions, word) => {
    expect(
      podRow(
        { metadata, spec: { containers: [] }, status: { phase: 'Running', containerStatuses, conditions } } as never,
        0,
      ).cells[2],
    ).toBe(word);
  });
});

it('distinguishes endpoints without subsets from those without ready addresses', () => {
  const cell = (subsets: readonly JsonValue[]): unknown => endpoints.row?.({ metadata, subsets }, 0).cells[1];
  expect([cell([]), cell([{ notReadyAddresses: [{ ip: '10.0.0.1' }], ports: [{ port: 80 }] }])]).toEqual([
    '<none>',
    '',
  ]);
});

it('shows the architecture of nodes whose kernel is unknown', () => {
  expect(
    node(defaultFeatures).row?.({ metadata, spec: {}, status: { nodeInfo: { architecture: 'arm64' } } }, 0).cells[8],
  ).toBe('<unknown> (arm64)');
});

it('fills in the missing source of an event from its reporter, and takes the last time only from a series', () => {
  const row = event.row?.(
    {
      apiVersion: 'v1',
      metadata,
      involvedObject: {},
      source: { component: 'c' },
      reportingInstance: 'i',
      lastTimestamp: '1970-01-01T00:00:00Z',
      series: { count: 2 },
    },
    5000,
  );
  expect([row?.cells[0], row?.cells[5], row?.cells[8]]).toEqual(['<unknown>', 'c, i', 2]);
});

it('orders flow schemas by precedence, then by name', () => {
  const schemas = [
    ['b', 5],
    ['a', 5],
    ['c', 1],
  ].map(
    ([name, matchingPrecedence = 0]): JsonObject => ({ metadata: { name: name ?? '' }, spec: { matchingPrecedence } }),
  );
  expect(schemas.sort(flowSchema.compareRows).map((schema) => (schema['metadata'] as JsonObject)['name'])).toEqual([
    'c',
    'a',
    'b',
  ]);
});
