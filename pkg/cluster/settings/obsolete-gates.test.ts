import { parseConfig } from './config-file.ts';

const kindFile = (tag: string, rest: string) =>
  parseConfig(
    `kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes: [{image: "kindest/node:${tag}"}]\n${rest}`,
    '/',
    '/',
  );

test('a file for an unsupported version loses its removed and locked gates, with one warning', () => {
  const { spec, warnings } = kindFile(
    'v1.28.0',
    'featureGates: {ValidatingAdmissionPolicy: true, SidecarContainers: false, NodeSwap: true, ImageVolume: true}',
  );
  expect(spec.featureGates).toEqual({ NodeSwap: true, ImageVolume: true });
  expect(warnings).toEqual([
    expect.stringContaining('so the cluster runs 1.34'),
    expect.stringContaining('ignored: ValidatingAdmissionPolicy=true, SidecarContainers=false'),
  ]);
});

test('so do the flags and the configurations in its patches', () => {
  const { spec, warnings } = kindFile(
    'v1.23.4',
    `kubeadmConfigPatches:
- |
  kind: ClusterConfiguration
  apiServer: {extraArgs: {feature-gates: "EphemeralContainers=true,ImageVolume=true"}}
  scheduler: {extraArgs: {feature-gates: "EphemeralContainers=true"}}
- |
  kind: KubeletConfiguration
  featureGates: {EphemeralContainers: true, MemoryQoS: true}
`,
  );
  expect(spec.extraArgs).toEqual([{ component: 'kube-apiserver', name: 'feature-gates', value: 'ImageVolume=true' }]);
  expect(spec.kubeadmPatches?.[0]?.fields['featureGates']).toEqual({ MemoryQoS: true });
  expect(warnings.at(-1)).toMatch(/ignored: EphemeralContainers=true$/);
});

test.each([
  ['a misspelled gate', 'v1.28.0', 'ValidatingAdmisionPolicy'],
  ['a gate that the requested version lacks', 'v1.34.0', 'ValidatingAdmissionPolicy'],
])('%s stays, to be rejected', (_, tag, gate) => {
  expect(kindFile(tag, `featureGates: {${gate}: true}`).spec.featureGates).toEqual({ [gate]: true });
});
