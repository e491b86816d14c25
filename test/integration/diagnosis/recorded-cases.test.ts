// The objects were recorded on a cluster with the real kubelet and containerd.
import { cases } from './cases.ts';
import { readRecording, RecordedServer, type Authorizer } from './recorded-server.ts';
import { jsonTransportResponse, type Transport } from '../../../pkg/client/transport.ts';
import { diagnoseCluster, NamespaceError } from '../../../pkg/tools/diagnosis/client/diagnose-cluster.ts';
import {
  diagnosisJson,
  formatDiagnosis,
  type Diagnosis,
  type Finding,
} from '../../../pkg/tools/diagnosis/client/findings.ts';

const recording = readRecording();
const diagnose = (namespace?: string, allows?: Authorizer) =>
  diagnoseCluster(new RecordedServer(recording, allows), { namespace });

let all: Diagnosis;
beforeAll(async () => (all = await diagnose()));

const findingsIn = (name: string): readonly Finding[] =>
  all.findings.filter(({ namespace, object }) => namespace === name || object === `namespaces/${name}`);

const broken = cases.flatMap(({ name, finding, fix }) =>
  finding === undefined ? [] : [{ name, finding, fix: fix ?? /^$/ }],
);

test.each(broken)('$name has one finding, with its cause and a next step', ({ name, finding, fix }) => {
  const findings = findingsIn(name);
  const texts = findings.map(({ summary, explanation, message, log = [] }) =>
    [summary, explanation, message, ...log].join(' '),
  );
  expect(texts).toEqual([expect.stringMatching(finding)]);
  expect(findings[0]?.fix ?? '').toMatch(fix);
  expect(findings[0]?.nextStep).toMatch(/^kubectl (get|describe|logs) /);
});

test('the healthy cases and the cluster itself have no findings', () => {
  expect(cases.map(({ name }) => `namespaces//${name}`).filter((id) => !(id in recording.objects))).toEqual([]);
  expect(all.findings).toHaveLength(broken.length);
  expect(all).toMatchObject({ unchecked: [], pendingPods: 0 });
});

test('each namespace has the same findings when it is checked alone', async () => {
  for (const { name } of cases) expect((await diagnose(name)).findings).toEqual(findingsIn(name));
});

describe('with limited permissions', () => {
  const only =
    (name: string): Authorizer =>
    (_, namespace) =>
      namespace === name;

  test('a user who can read one namespace gets the same reasons', async () => {
    // These two depend on cluster-scoped objects.
    for (const { name } of cases.filter((one) => one.name !== 'stuck-namespace' && one.name !== 'ingress-class')) {
      const { findings, unchecked } = await diagnose(name, only(name));
      expect([name, findings.map(({ reason }) => reason)]).toEqual([
        name,
        findingsIn(name).map(({ reason }) => reason),
      ]);
      expect(unchecked).toEqual(['nodes', 'ingressclasses.networking.k8s.io', 'namespaces']);
    }
  });

  test("falls back to the context's namespace only if asked to", async () => {
    const server = new RecordedServer(recording, only('crash'));
    expect(await diagnoseCluster(server, { fallbackNamespace: 'crash' })).toMatchObject({
      namespace: 'crash',
      findings: findingsIn('crash'),
    });
    await expect(diagnoseCluster(server)).rejects.toMatchObject({ code: 'forbidden' });
  });

  test.each([
    ['services', 'ingress-port', /ServiceNotFound/],
    ['services', 'init-waits', /no Service/],
    ['persistentvolumeclaims', 'storage-class', /was not found/],
    ['nodes', 'init-waits', /does not exist/],
    ['nodes', 'cpu', /no nodes/],
    ['ingressclasses', 'ingress-class', /does not exist/],
    ['endpointslices', 'default', /No endpoints/],
  ])('a forbidden list of %s is not read as empty in %s', async (forbidden, namespace, wrong) => {
    const output = formatDiagnosis(await diagnose(namespace, (resource) => resource !== forbidden));
    expect(output).not.toMatch(wrong);
    expect(output).toContain(`Not checked, because you cannot list them: ${forbidden}`);
  });

  test('a forbidden log is not shown as empty', async () => {
    expect(formatDiagnosis(await diagnose('crash', (resource) => resource !== 'pods/log'))).toMatch(
      /Log: +\(unavailable\)/,
    );
  });
});

test.each(['missing', '../secrets', ''])('rejects the namespace %j', (namespace) =>
  expect(diagnose(namespace)).rejects.toThrow(NamespaceError),
);

test('the suggested commands select the same cluster', async () => {
  const request = { namespace: 'job-deadline', kubectlFlags: { context: 'my cluster' } };
  const { findings } = await diagnoseCluster(new RecordedServer(recording), request);
  expect(findings[0]?.nextStep).toBe("kubectl --context='my cluster' describe jobs.batch/app --namespace=job-deadline");
});

test('escapes control characters from the cluster', () => {
  const hostile = 'a\u001b[2J\r\u009b\u202e\n  Fix:          rm';
  const finding: Finding = {
    severity: 'error',
    reason: 'X',
    object: 'pods/a',
    container: 'a',
    summary: hostile,
    explanation: '',
    message: hostile,
    log: [hostile],
  };
  const diagnosis = { findings: [finding], unchecked: [], pendingPods: 0 };
  const [text, json] = [formatDiagnosis(diagnosis), diagnosisJson(diagnosis)];
  expect(`${text}${json}`.replaceAll('\n', '')).not.toMatch(/\p{C}/u);
  expect(text).not.toMatch(/^ {2}Fix:/m);
  expect(JSON.parse(json)).toEqual(diagnosis);
});

test("reports etcd's alarm, which keeps every object from showing a problem", async () => {
  const server = new RecordedServer(recording);
  const full = { status: { alarms: ['NOSPACE'] } };
  const transport: Transport = {
    send: async (request) =>
      request.path === '/debug/raft'
        ? jsonTransportResponse(200, JSON.stringify({ members: [full, full, {}] }))
        : server.send(request),
    close: () => undefined,
  };
  const { findings } = await diagnoseCluster(transport, { namespace: 'default' });
  expect(findings).toEqual([
    expect.objectContaining({ severity: 'error', reason: 'NOSPACE', object: 'etcd' }),
    ...findingsIn('default'),
  ]);
});
