import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import type { CheckOptions } from '../../../pkg/tools/check-operator/check-options.ts';
import { install } from '../../../pkg/tools/check-operator/setup/install.ts';

const directory = temporaryDirectory('check-operator-install-');
jest.setTimeout(120_000);

function installFiles(name: string, files: Readonly<Record<string, string>>, skipInstall: readonly string[] = []) {
  const target = path.join(directory, name);
  mkdirSync(target);
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(target, file), text);
  return install({
    install: [target],
    skipInstall,
    nodes: 0,
    webhookPort: 9443,
  } as Partial<CheckOptions> as CheckOptions);
}

const manifest = (apiVersion: string, kind: string): string =>
  `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: a}\n`;

test('skips the kinds of other platforms and add-ons, and those of --skip-install', async () => {
  const all = [
    manifest('route.openshift.io/v1', 'Route'),
    manifest('networking.istio.io/v1', 'Gateway'),
    manifest('v1', 'ImageStream'),
    manifest('v1', 'ConfigMap'),
  ];
  const files = { 'kustomization.yaml': 'resources: [all.yaml]', 'all.yaml': all.join('') };
  const { objects, notes } = await installFiles('openshift', files, ['ImageStream']);
  expect(objects.map(({ kind }) => kind)).toEqual(['ConfigMap']);
  expect(notes.toSorted()).toEqual(
    ['Gateway', 'Route'].map((kind) => `${kind} a was not installed, because its CRD is missing`),
  );
});

test('rejects a mistyped group, and a chart that has not been rendered', async () => {
  await expect(installFiles('typo', { 'a.yaml': manifest('app/v1', 'Deployment') })).rejects.toThrow('--skip-install');
  await expect(installFiles('chart', { 'Chart.yaml': 'name: a' })).rejects.toThrow('helm template');
});
