// The objects and logs were recorded on a cluster with the real kubelet and containerd.
import { expectedFindings } from '../../../test/integration/diagnosis/expected-findings.ts';
import { joins } from '../../../test/integration/diagnosis/joins.ts';
import { readRecording, RecordedServer, type Authorizer } from '../../../test/integration/diagnosis/recorded-server.ts';
import { diagnoseCluster } from './client/diagnose-cluster.ts';
import type { Finding } from './client/findings.ts';

/** Diagnoses a recording, and returns a function that gives the findings of a namespace. */
function diagnosisOf(set: string, laterMs = 0, allows?: Authorizer) {
  const recording = readRecording(set);
  const server = new RecordedServer({ ...recording, now: recording.now + laterMs }, allows);
  let findings: readonly Finding[] = [];
  beforeAll(async () => ({ findings } = await diagnoseCluster(server)));
  const namespaces = Object.values(recording.objects)
    .filter(({ kind, metadata }) => kind === 'Namespace' && metadata.name !== 'kube-system')
    .map(({ metadata }) => metadata.name ?? '');
  const findingsIn = (name: string) =>
    findings
      .filter(({ namespace }) => namespace === name)
      .map(({ severity, summary, explanation }) => [severity, `${summary} ${explanation}`] as const);
  return { namespaces, findingsIn, server };
}

function expected(name: string): readonly unknown[] {
  const [severity, pattern] = expectedFindings[name] ?? [];
  return pattern === undefined ? [] : [[severity, expect.stringMatching(pattern)]];
}

describe('joins', () => {
  const { findingsIn } = diagnosisOf('joins');

  test.each(joins)('confirms the cause of $name', ({ name, finding = /^$/ }) => {
    expect(findingsIn(name)).toEqual([['error', expect.stringMatching(finding)]]);
    expect(findingsIn(name)[0]?.[1]).not.toMatch(/is unknown|Possibly related/);
  });
});

describe.each(['public-1', 'public-2', 'public-3'])('%s', (set) => {
  const { namespaces, findingsIn, server } = diagnosisOf(set);

  test.each(namespaces)('%s', (name) => expect(findingsIn(name)).toEqual(expected(name)));

  test('reads each log once', () => {
    const logs = server.requests.filter((path) => path.includes('/log?'));
    expect(logs).toEqual([...new Set(logs)]);
  });

  test('reads no Secret of a healthy workload', () =>
    expect(server.requests.filter((path) => /\/ok-[\w-]+\/secrets/.test(path))).toEqual([]));
});

describe('after the events have expired', () => {
  const { findingsIn } = diagnosisOf('public-1', 7_200_000, (resource) => resource !== 'events');

  test.each(['certificate', 'old-volume', 'route-grant', 'stateful-stuck', 'script-mode', 'key-typo'])(
    'the cause of %s is still found',
    (name) => expect(findingsIn(name)).toEqual(expected(name)),
  );

  test('a Job whose pods are rejected is still reported', () =>
    expect(findingsIn('strict-policy')).toEqual([['warning', expect.stringContaining('has created no pods')]]));

  test('a pod that is still not ready is an error', () =>
    expect(findingsIn('ok-long-start')).toEqual([['error', expect.stringContaining('not ready')]]));
});
