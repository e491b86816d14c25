import { readFileSync } from 'node:fs';
import path from 'node:path';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { reportOf, runCheck } from '../../../pkg/tools/check-operator/testing/run-check.ts';

const directory = temporaryDirectory('planted-bugs-');
const webhook = ['--install', path.join(__dirname, '../../../pkg/tools/check-operator/testing/webhook.yaml')];
const defaulted = '--wait-for=01-create:jsonpath={.spec.size}=small';
jest.setTimeout(900_000);

test('the fixed operator passes every plan of every fault', async () => {
  const { findings, plans } = await reportOf(directory, [], 'none');
  expect(findings).toEqual([]);
  const passed = plans.filter(({ outcome }) => outcome === 'passed').map(({ id }) => id.split(' ')[0]);
  expect(new Set(passed)).toEqual(new Set(['crash', 'lose', 'refuse', 'down', 'lag', 'relist', 'stale']));
});

test.each([
  ['loop', '--faults=none', 'write-loop', 'status.phase: '],
  ['leak', '--faults=none', 'left-behind', 'ConfigMap kube-public/shop was left behind'],
  ['stuck-finalizer', '--faults=none', 'left-behind', 'stuck terminating; finalizers: example.com/export'],
  ['panic', '--faults=none', 'operator-exit', 'exited with code 2'],
  ['swallows-error', '--only=refuse 02-configure update configmaps/kube-public', 'fault', 'data.color is "red"'],
  [
    'blind-retry',
    '--only=lose 01-create create configmaps/shop-worker',
    'fault',
    'shop-worker-*: 2 objects, expected 1',
  ],
  [
    'random-name',
    '--only=lose 01-create create configmaps/shop-worker',
    'fault',
    'shop-worker-*: 2 objects, expected 1',
  ],
  ['new-password', '--only=down 02-configure', 'fault', 'data.password was regenerated'],
  ['no-finalizer', '--only=down 03-remove', 'fault', 'ConfigMap kube-public/shop exists, but should not'],
  ['no-relist', '--only=relist 02-configure', 'fault', 'data.color is "red", expected "blue"'],
  ['trusts-cache', '--only=lag 01-create configmaps', 'fault', 'objects, expected 1'],
  ['trusts-stale', '--only=stale 04-recreate during', 'fault', 'kube-public/shop was deleted and recreated'],
])('finds the bug %s', async (bug, flag, kind, text) => {
  const { findings } = await reportOf(directory, [flag], bug);
  expect(findings.map((finding) => finding.kind)).toEqual([kind]);
  expect(findings.flatMap(({ summary, details }) => [summary, ...details]).join('\n')).toContain(text);
});

test('notes writes that change nothing, without failing', async () => {
  expect(await reportOf(directory, ['--faults=none'], 'no-op')).toMatchObject({
    findings: [],
    notes: [expect.stringMatching(/writes changed nothing: .*update secrets\/shop/)],
  });
});

test.each([1, 2, 3, 4])('reports an exit that occurs only in launch %i, with its log', async (launch) => {
  const flags = ['--only=down 04-recreate', '--jobs=2', `--recordings=exit-${launch}`];
  const { findings, notes, plans } = await reportOf(directory, flags, `rare-exit-${launch}`);
  expect(findings).toMatchObject([
    { kind: 'operator-exit', step: '01-create', summary: 'the operator exited with code 1', runs: { affected: 1 } },
  ]);
  expect(findings[0]?.details[0]).toBe('panic: rare race');
  expect(readFileSync(path.join(directory, findings[0]?.log ?? ''), 'utf8')).toContain('panic: rare race');
  expect([notes, plans.length]).toEqual([[], 1]);
});

test('reports an exit after a fault with its log, without failing', async () => {
  const plan = 'refuse 01-create create secrets/shop';
  const { findings, exits } = await reportOf(directory, ['--only', plan], 'exits-on-error');
  expect(findings).toEqual([]);
  expect(exits).toMatchObject([{ context: 'fault', reason: 'exited with code 3', plans: [plan] }]);
  expect(readFileSync(path.join(directory, exits?.[0]?.log ?? ''), 'utf8')).toContain('POST /api/v1/');
});

test('warns about a step without writes', async () => {
  expect(await reportOf(directory, ['--faults=none'], 'ignores-blue')).toMatchObject({
    findings: [],
    warnings: [expect.stringMatching(/^step 02-configure may have had no effect.*cannot reach the widget$/)],
  });
});

test('says that a port-forward may be due to running outside the cluster', async () => {
  expect((await reportOf(directory, ['--faults=none'], 'port-forward')).findings).toMatchObject([
    { summary: expect.stringContaining('outside the cluster'), rule: { resources: ['pods/portforward'] } },
  ]);
});

test('gives all failed writes that are not retried one cause', async () => {
  const flags = ['--faults=refuse,lose', '--only=create secrets/shop,01-create create configmaps/shop-config'];
  const { findings } = await reportOf(directory, flags, 'no-retry');
  expect(findings.length).toBeGreaterThan(3);
  expect(new Set(findings.map(({ cause }) => cause))).toEqual(
    new Set(['the operator does not retry after a failed write']),
  );
});

test('a difference that heals with a longer wait is not a finding', async () => {
  const flags = ['--only=refuse 02-configure update configmaps/shop-config', '--confirm-time=10s'];
  expect(await reportOf(directory, flags, 'slow-retry')).toMatchObject({
    findings: [],
    plans: [{ outcome: 'recovered' }],
  });
});

test("calls the operator's webhook on a port of each run", async () => {
  const { findings, notes } = await reportOf(
    directory,
    [...webhook, defaulted, '--only=relist 01'],
    'none',
    '{webhook-port}',
  );
  expect([findings, notes]).toEqual([[], []]);
});

test('runs one plan at a time if the operator has a fixed port', async () => {
  const port = String(await freePort());
  const flags = [
    ...webhook,
    defaulted,
    `--webhook-port=${port}`,
    '--jobs=2',
    '--only=crash 02-configure update configmaps/shop',
  ];
  expect(await reportOf(directory, flags, 'none', port)).toMatchObject({
    findings: [],
    notes: [expect.stringContaining('plans ran one at a time')],
  });
});

test.each([
  ['--wait-for=condition=Never', 'did not reach condition=Never'],
  ['--only=nothing', 'no plan matches "nothing"'],
  ['--install=missing.yaml', 'cannot read missing.yaml'],
  ['--steps=missing', 'missing does not exist'],
  ['--install-old=old', '--install-old needs --upgrade-from'],
  ['--upgrade-from=false', 'with the old release: the operator exited with code 1'],
  ['--skip-install=/a', 'must be KIND[/NAME]'],
  ['--faults=fire', '"fire" must be one of'],
])('%s exits with 2', async (flag, message) => {
  expect(await runCheck(directory, [flag], 'none')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(message),
  });
});
