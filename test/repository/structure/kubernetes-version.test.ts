import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { GateComponent } from '../../../pkg/api/features/gate.ts';
import { isGateOf, switchableGateNames } from '../../../pkg/api/features/switchable-gates.ts';
import { isAtLeast, kubernetesVersions } from '../../../pkg/base/kubernetes-version.ts';
import { types } from '../../../pkg/generated/schema.ts';
import { isGenerated, isTest, listFiles, root } from './source-tree.ts';

/** The files that define the versions, or list what each one has. */
const tables = [
  'pkg/base/kubernetes-version.ts',
  'pkg/api/features/switchable-gates.ts',
  'pkg/api/features/fixed-gates.ts',
];

const sources = listFiles(/^(pkg|cmd)\/.*\.tsx?$/)
  .filter((file) => !isTest(file) && !isGenerated(file) && !tables.includes(file))
  .map((file) => ({ file, code: readFileSync(path.join(root, file), 'utf8').replace(/^\s*(\/\/|\/?\*).*$/gm, '') }));

test('code takes the Kubernetes version from pkg/base/kubernetes-version.ts', () => {
  const [oldest, ...later] = kubernetesVersions.map((version) => version.replace('.', '\\.'));
  const any = `(${[oldest, ...later].join('|')})`;
  // A release or a user agent. Code may name a later version to check for it, but the oldest needs no check.
  const literal = new RegExp(`v${any}\\.\\d|\\w/${any}\\b|'${oldest}'`);
  expect(sources.filter(({ code }) => literal.test(code)).map(({ file }) => file)).toEqual([]);
});

test('only programs and the entry points of libraries know the default version', () => {
  const users = sources.filter(
    ({ file, code }) => !file.startsWith('cmd/') && /default(Kubernetes|Git)Version/.test(code),
  );
  expect(users.map(({ file }) => file).sort()).toEqual([
    // --version and --help.
    'pkg/base/installed-version.ts',
    'pkg/base/options.ts',
    'pkg/base/parse-kubernetes-version.ts',
    // startCluster(), and the commands that create clusters.
    'pkg/cluster/component-flags/check-components.ts',
    'pkg/cluster/model/settings/resolve.ts',
    'pkg/cluster/model/settings/settings.ts',
    // startControlPlane(), and envtest's programs.
    // Programs that report their own version.
    'pkg/kubeadm/config/cluster-version.ts',
    'pkg/kubeadm/config/constants.ts',
    'pkg/kubectl/verbs/version.ts',
    'pkg/libraries/embedded/core.ts',
    'pkg/libraries/embedded/envtest/asset-scripts.ts',
  ]);
});

test("the components' test rigs name no version, so that they follow the default", () => {
  const rigs = listFiles(/^pkg\/.*\/(testing|testdata)\/.*(?<!\.test)\.ts$/);
  const namesVersion = (file: string): boolean => {
    const code = readFileSync(path.join(root, file), 'utf8');
    return kubernetesVersions.some((version) => code.includes(`'${version}'`));
  };
  expect(rigs).toContain('pkg/kubelet/testing/kubelet-rig.ts');
  expect(rigs.filter(namesVersion)).toEqual([]);
});

const checks = (code: string, gate: string): boolean =>
  code.includes(`enabled('${gate}')`) || code.includes(`gate: '${gate}'`);

test('code checks every switchable feature gate', () => {
  // The decoder checks the gates of fields that are newer than 1.36.
  const fields = Object.values(types).flatMap((type) => type.fields ?? []);
  const ofFields = fields.flatMap(({ since, gate = [] }) =>
    since !== undefined && isAtLeast(since, '1.37') ? gate : [],
  );
  const isChecked = (gate: string): boolean =>
    ofFields.includes(gate) || sources.some(({ code }) => checks(code, gate));
  expect(switchableGateNames.filter((gate) => !isChecked(gate))).toEqual([]);
});

test.each<[GateComponent, RegExp]>([
  ['kube-apiserver', /^(pkg.apiserver|pkg.api.kinds|cmd.kube-apiserver)/],
  ['kube-controller-manager', /^(pkg.controller|cmd.kube-controller-manager)/],
  ['kube-scheduler', /^(pkg.scheduler|cmd.kube-scheduler)/],
  ['kubelet', /^(pkg|cmd).kubelet/],
  ['kube-proxy', /^(pkg.proxy|cmd.kube-proxy)/],
])('the row of a gate that %s checks names that component', (component, directories) => {
  const componentSources = sources.filter(({ file }) => directories.test(file));
  const checked = switchableGateNames.filter((gate) => componentSources.some(({ code }) => checks(code, gate)));
  expect(checked.filter((gate) => !isGateOf(component, gate))).toEqual([]);
});
