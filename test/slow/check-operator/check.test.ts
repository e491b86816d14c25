// A cheap subset of the planted bugs. planted-bugs.test.ts has the others.
import { existsSync } from 'node:fs';
import path from 'node:path';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { reportOf, runCheck, upgradeReportOf } from '../../../pkg/tools/check-operator/testing/run-check.ts';

const directory = temporaryDirectory('check-operator-test-');
const plan = 'crash 02-configure update configmaps/shop-config';
beforeAll(() => void bundledBinary('coxswain'), 120_000);
jest.setTimeout(300_000);

test.concurrent('finds a crash between two writes, and names the write that never came', async () => {
  const { findings } = await reportOf(directory, ['--only', plan], 'two-writes');
  expect(findings).toMatchObject([
    {
      kind: 'fault',
      step: '02-configure',
      plan,
      details: ['ConfigMap default/shop-restart: data.color is "red", expected "blue"'],
      missingWrites: ['update ConfigMap default/shop-restart: data.color'],
      cause: 'the operator does not recover from a fault at "update configmaps/shop-config"',
      waitedSeconds: 2,
      replay: expect.stringContaining(` --only '${plan}' -- `),
    },
  ]);
  expect(existsSync(path.join(directory, findings[0]?.recording ?? 'none'))).toBe(true);
});

test.concurrent('the fixed operator passes the same plan', async () => {
  const flags = ['--only', plan, '--wait-for=jsonpath={.status.phase}=Ready'];
  expect(await reportOf(directory, flags, 'none')).toMatchObject({
    findings: [],
    warnings: [],
    exits: [],
    plans: [{ id: plan, outcome: 'passed' }],
    stepWrites: expect.arrayContaining([
      { step: '02-configure', writes: expect.arrayContaining(['update ConfigMap default/shop-config: data.color']) },
    ]),
  });
});

test.concurrent('names the missing RBAC rule', async () => {
  expect((await reportOf(directory, ['--faults=none'], 'missing-rule')).findings).toMatchObject([
    { kind: 'forbidden', rule: { apiGroups: [''], resources: ['services'], verbs: ['get'] } },
  ]);
});

test.concurrent('exits with 2 if the operator does nothing', async () => {
  expect(await runCheck(directory, [], 'idle')).toMatchObject({
    exitCode: 2,
    stdout: '',
    stderr: expect.stringContaining('the operator changed nothing in any step'),
  });
});

test.concurrent('finds an upgrade that replaces pods', async () => {
  const { findings } = await upgradeReportOf(directory, 'new-label', ['--only=04-recreate']);
  expect(findings).toMatchObject([
    {
      kind: 'pods-replaced',
      plan: 'upgrade 04-recreate',
      details: ['Pod default/shop-0 was replaced', 'spec.template.metadata.labels.release: absent -> "2"'],
    },
  ]);
});
