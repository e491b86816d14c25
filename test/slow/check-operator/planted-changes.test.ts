import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { databaseInstall, upgradeReportOf } from '../../../pkg/tools/check-operator/testing/run-check.ts';

const directory = temporaryDirectory('planted-changes-');
const { crd, rbac } = databaseInstall;
const first = ['--only=01-create'];
jest.setTimeout(600_000);

function save(name: string, text: string): string {
  writeFileSync(path.join(directory, name), text);
  return name;
}

const edited = (name: string, file: string, from: string | RegExp, to: string): string =>
  save(name, readFileSync(file, 'utf8').replace(from, to));

test("an upgrade without changes passes, although the operator's own pods are replaced", async () => {
  const deployment = (image: string): string =>
    save(
      `${image}.yaml`,
      `{apiVersion: apps/v1, kind: Deployment, metadata: {name: manager}, spec: {selector: {matchLabels: {a: b}},
        template: {metadata: {labels: {a: b}}, spec: {containers: [{name: manager, image: ${image}}]}}}}`,
    );
  const flags = ['--install-old', deployment('old'), '--install', deployment('new')];
  expect(await upgradeReportOf(directory, 'none', flags)).toMatchObject({
    findings: [],
    warnings: [],
    plans: ['01-create', '02-configure', '04-recreate'].map((step) => ({ id: `upgrade ${step}`, outcome: 'passed' })),
  });
});

test.each([
  ['late-label', 'pods-replaced', '02-configure', 'labels.release: absent -> "2"'],
  ['new-service-name', 'rejected-write', '01-create', 'because it changes an immutable field'],
  ['recreates-for-service-name', 'pods-replaced', '01-create', 'Pod default/shop-0 was replaced'],
  ['new-permission', 'forbidden', '01-create', 'get services/legacy'],
  ['new-finalizer', 'left-behind', '03-remove', 'stuck terminating; finalizers: example.com/database'],
  ['new-claim', 'object-deleted', '01-create', 'PersistentVolumeClaim default/shop was deleted'],
  ['panic', 'operator-exit', '01-create', 'exited with code 2'],
])('finds the change %s', async (change, kind, step, text) => {
  const { findings, plans } = await upgradeReportOf(directory, change, first);
  expect(findings).toMatchObject([{ kind, step, plan: 'upgrade 01-create' }]);
  expect(findings.flatMap(({ summary, details }) => [summary, ...details]).join('\n')).toContain(text);
  expect(plans).toEqual([{ id: 'upgrade 01-create', outcome: 'failed' }]);
});

test('warns about a new release that ignores a step', async () => {
  expect((await upgradeReportOf(directory, 'idle', first)).warnings).toContain(
    'the new release made no writes in step 02-configure, but the old one does',
  );
});

test('one problem in all upgrades is one finding', async () => {
  expect((await upgradeReportOf(directory, 'new-label')).findings).toMatchObject([
    { plan: 'upgrade 01-create', otherPlans: ['upgrade 02-configure', 'upgrade 04-recreate'] },
  ]);
});

test('finds a stored object that the new CRD rejects, and the step that fails with it', async () => {
  const schema =
    '{type: object, properties: {spec: {type: object, properties: {color: {type: string, enum: [blue]}}}}}';
  const strict = edited('strict.yaml', crd, /\{type: object.*/, schema);
  expect((await upgradeReportOf(directory, 'none', first, [strict, rbac])).findings).toMatchObject([
    { kind: 'invalid-object', details: [expect.stringContaining('spec.color: Unsupported value: "red"')] },
    { kind: 'upgrade-failed', summary: 'step 04-recreate was rejected' },
  ]);
});

test('finds a CRD that drops the stored version', async () => {
  const renamed = edited('v2.yaml', crd, 'name: v1', 'name: v2');
  expect((await upgradeReportOf(directory, 'none', first, [renamed, rbac])).findings).toMatchObject([
    { kind: 'upgrade-failed', details: expect.arrayContaining([expect.stringContaining('storedVersions')]) },
  ]);
});

test('the new release does not keep the roles of the old one', async () => {
  const text = readFileSync(rbac, 'utf8')
    .replaceAll('database-operator', 'renamed')
    .replace('[get, create,', '[create,');
  expect((await upgradeReportOf(directory, 'none', first, [crd, save('renamed.yaml', text)])).findings).toMatchObject([
    { kind: 'forbidden', rule: { resources: ['persistentvolumeclaims'], verbs: ['get'] } },
  ]);
});
