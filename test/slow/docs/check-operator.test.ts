import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { shellQuote } from '../../../pkg/base/shell/quote.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { fetched } from '../../integration/clients/server.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';

const directory = temporaryDirectory('docs-check-operator-');
const fixtures = path.join(__dirname, '../../../pkg/tools/check-operator/testing');
const helm = fetched('helm');
jest.setTimeout(600_000);

const fixture = (name: string): string => readFileSync(path.join(fixtures, name), 'utf8');
const script = (words: readonly string[], rest = '"$@"'): string =>
  `#!/bin/sh\nexec ${words.map(shellQuote).join(' ')} ${rest}\n`;
const manager = (change: string): string =>
  script([process.execPath, path.join(fixtures, 'database-operator.mjs'), change]);

/** Runs a code block in a project with these files. */
function runExample(marker: string, files: Readonly<Record<string, string>>, ...flags: readonly string[]) {
  const cwd = mkdtempSync(path.join(directory, 'project-'));
  const all = {
    'tools/coxswain': script([process.execPath, bundledBinary('coxswain'), 'check-operator', ...flags]).replace(
      'exec',
      'shift; exec',
    ),
    'tools/helm': script([helm ?? 'false']),
    'test/steps/01-create.yaml': fixture('steps/01-create.yaml'),
    ...files,
  };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(path.dirname(path.join(cwd, name)), { recursive: true });
    writeFileSync(path.join(cwd, name), text, { mode: 0o755 });
  }
  const env = { ...process.env, PATH: `${cwd}/tools:${process.env['PATH']}` };
  return spawnSync('sh', ['-ec', blockOf('docs/check-operator.md', marker)], { cwd, env, encoding: 'utf8' });
}

test('the upgrade example reports replaced pods', () => {
  const config = `${fixture('install/crd.yaml')}---\n${fixture('database-rbac.yaml')}`;
  const files = {
    ...{ 'old/manager': manager('none'), 'old/config/all.yaml': config },
    ...{ 'bin/manager': manager('new-label'), 'config/all.yaml': config },
  };
  expect(runExample('--upgrade-from', files, '--settle-time=1s')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('StatefulSet default/shop: its pod template changed, and its pods were replaced'),
  });
});

(helm === undefined ? test.skip : test)('the Helm recipe installs the CRDs and RBAC of a chart (needs Helm)', () => {
  const subject = 'namespace: {{ .Release.Namespace }}, name: {{ .Release.Name }}';
  const files = {
    'charts/my-operator/Chart.yaml': 'apiVersion: v2\nname: my-operator\nversion: 1.0.0\n',
    'charts/my-operator/crds/crd.yaml': fixture('install/crd.yaml'),
    'charts/my-operator/templates/rbac.yaml': fixture('database-rbac.yaml').replace(
      'namespace: system, name: manager',
      `${subject} `,
    ),
    'bin/manager': manager('none'),
  };
  expect(runExample('helm template', files, '--settle-time=1s', '--faults=down')).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('create StatefulSet default/shop'),
  });
});
