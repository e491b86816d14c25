import { afterEach, describe, expect, test } from '@jest/globals';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { createFixture, nodeOf, settingsOf, type NodeFixture } from '../testing/fixture.ts';
import { nthAddress, parseToken, type ControlPlaneNode } from '../plan/control-plane-node.ts';
import { newEtcdPlan, readEtcdPlan } from './etcd-plan.ts';
import { allImages } from '../plan/images.ts';
import { Patches } from '../node/patches.ts';
import { withExtraArgs } from '../plan/pod-parts.ts';
import { componentPod, components, manifestText } from './static-pods.ts';
import { recordedFacts } from '../../base/testing/recorded.ts';

const configured = (fields = ''): ControlPlaneNode =>
  nodeOf(settingsOf(`apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n${fields}`));
const podsOf = (node: ControlPlaneNode): readonly Pod[] => {
  const etcd = node.cluster.etcd.external === undefined ? newEtcdPlan(node) : undefined;
  return components.flatMap((component) => componentPod(component, node, etcd) ?? []);
};
const containersOf = (node: ControlPlaneNode, name: string): readonly Container[] =>
  podsOf(node).find(({ metadata }) => metadata.name === name)?.spec?.containers ?? [];
const value = ({ command }: Container, flag: string): string | undefined =>
  command?.find((word) => word.startsWith(`--${flag}=`))?.slice(flag.length + 3);

describe('static pods', () => {
  test('are the four control plane components, on the host network', () => {
    const pods = podsOf(configured());
    expect(pods.map(({ metadata }) => metadata.name)).toEqual([...components]);
    for (const { spec } of pods) expect(spec?.hostNetwork).toBe(true);
  });

  test('three etcd members are peers, and share no port or directory', () => {
    const members = containersOf(configured(), 'etcd');
    expect(members).toHaveLength(3);
    expect(new Set(members.map((row) => value(row, 'initial-cluster'))).size).toBe(1);
    for (const flag of ['data-dir', 'listen-peer-urls', 'listen-client-urls', 'listen-metrics-urls', 'name'])
      expect(new Set(members.map((row) => value(row, flag))).size).toBe(3);
  });

  test('startup probes allow as much time as kubeadm waits', () => {
    const patience = (node: ControlPlaneNode): readonly unknown[] =>
      podsOf(node).flatMap(({ spec }) => spec?.containers.map((row) => row.startupProbe?.failureThreshold) ?? []);
    expect(new Set(patience(configured()))).toEqual(new Set([240]));
    expect(new Set(patience({ ...configured(), startTimeout: '30m0s' }))).toEqual(new Set([1800]));
  });

  test('a control plane with an endpoint has one etcd member per node', () => {
    const node = configured('controlPlaneEndpoint: api.example\n');
    const [member, ...more] = containersOf(node, 'etcd');
    expect(more).toEqual([]);
    expect(member && [member.name, value(member, 'name'), value(member, 'data-dir')]).toEqual([
      'etcd',
      'm-k8s',
      '/var/lib/etcd',
    ]);
    expect(value(containersOf(node, 'kube-apiserver')[0] as Container, 'etcd-servers')).toBe('https://127.0.0.1:2379');
  });

  test.each(['', 'controlPlaneEndpoint: api.example\n'])(
    'the etcd plan is read back from its manifest (%j)',
    (fields) => {
      const node = configured(fields);
      const plan = newEtcdPlan(node);
      expect(readEtcdPlan(manifestText(componentPod('etcd', node, plan) as Pod))).toEqual({
        ...plan,
        data: { hostPath: '/var/lib/etcd', mountPath: '/var/lib/etcd' },
      });
    },
  );

  test('external etcd has no static pod', () => {
    const node = configured(
      'etcd: {external: {endpoints: ["https://1.2.3.4:2379"], caFile: /etc/etcd/ca.crt, certFile: /etc/etcd/c.crt, keyFile: /etc/keys/c.key}}\n',
    );
    expect(podsOf(node).map(({ metadata }) => metadata.name)).toEqual(components.slice(1));
    const [apiserver] = containersOf(node, 'kube-apiserver');
    expect(value(apiserver as Container, 'etcd-servers')).toBe('https://1.2.3.4:2379');
    const directories = apiserver?.volumeMounts?.map(({ mountPath }) => mountPath);
    expect(directories).toEqual(expect.arrayContaining(['/etc/etcd', '/etc/keys']));
  });

  test.each(['kube-apiserver', 'kube-controller-manager'] as const)("%s mounts the host's trusted CAs", (name) => {
    const [program] = containersOf(configured(), name);
    expect(program?.volumeMounts).toContainEqual({ name: 'ca-certs', mountPath: '/etc/ssl/certs', readOnly: true });
  });

  test('the API server gets no authorization mode flag if it has an authorization config file', () => {
    const fields = 'apiServer: {extraArgs: [{name: authorization-config, value: /etc/kubernetes/pki/rights.yaml}]}\n';
    const [apiserver] = containersOf(configured(fields), 'kube-apiserver');
    expect(value(apiserver as Container, 'authorization-mode')).toBeUndefined();
  });

  test('symlink targets of /etc/ssl/certs are mounted, and signing is disabled without the CA key', () => {
    const hostFacts = { hasExternalCa: true, trustDirectories: ['/etc/pki/ca-trust'] };
    const [program] = containersOf({ ...configured(), hostFacts }, 'kube-controller-manager');
    expect(program?.volumeMounts).toContainEqual({
      name: 'etc-pki-ca-trust',
      mountPath: '/etc/pki/ca-trust',
      readOnly: true,
    });
    expect(value(program as Container, 'cluster-signing-key-file')).toBeUndefined();
  });

  test.each([
    ['apiServer: {extraVolumes: [{name: own, hostPath: /srv/certs, mountPath: /etc/ssl/certs}]}\n', ['own']],
    ['etcd: {external: {endpoints: ["https://1.2.3.4:2379"], caFile: /etc/ssl/certs/etcd.pem}}\n', ['ca-certs']],
  ])('no path is mounted twice (%j)', (fields, expected) => {
    const [apiserver] = containersOf(configured(fields), 'kube-apiserver');
    const mounts = (apiserver?.volumeMounts ?? []).filter(({ mountPath }) => mountPath === '/etc/ssl/certs');
    expect(mounts.map(({ name }) => name)).toEqual(expected);
  });

  test('extra arguments, volumes and environment variables reach the component', () => {
    const [scheduler] = containersOf(
      configured(
        'scheduler: {extraArgs: [{name: v, value: "4"}, {name: leader-elect, value: "false"}], extraEnvs: [{name: A, value: b}], extraVolumes: [{name: x, hostPath: /a, mountPath: /b, readOnly: true}]}\n',
      ),
      'kube-scheduler',
    );
    expect(scheduler?.command).toEqual(expect.arrayContaining(['--v=4', '--leader-elect=false']));
    expect(scheduler?.command).not.toContain('--leader-elect=true');
    expect(scheduler?.env).toEqual([{ name: 'A', value: 'b' }]);
    expect(scheduler?.volumeMounts).toContainEqual({ name: 'x', mountPath: '/b', readOnly: true });
    expect(
      withExtraArgs(
        ['--a=1'],
        [
          { name: 'a', value: '2' },
          { name: 'a', value: '3' },
        ],
      ),
    ).toEqual(['--a=2', '--a=3']);
  });
});

test("upstream's binaries start with the same flags", () => {
  const { flags: known } = recordedFacts<{
    readonly flags: Readonly<Record<string, readonly { readonly name: string }[]>>;
  }>('flags');
  const foreign = podsOf(configured())
    .flatMap(({ spec }) => spec?.containers ?? [])
    .flatMap(({ command = [] }) => {
      const [program = '', ...flags] = command;
      return flags.filter((flag) => !known[program]?.some(({ name }) => flag.startsWith(`--${name}=`)));
    });
  expect(foreign).toEqual([]);
});

test('images keep their names in another repository', () => {
  expect(allImages(configured().cluster)).toEqual([
    'docker.io/library/coxswain:v1.38.0',
    'registry.k8s.io/coredns/coredns:v1.14.7',
    'registry.k8s.io/pause:3.10.1',
  ]);
  expect(allImages(configured('imageRepository: reg.example/k8s\ndns: {imageTag: v1}\n').cluster)).toEqual([
    'reg.example/k8s/coxswain:v1.38.0',
    'reg.example/k8s/coredns:v1',
    'reg.example/k8s/pause:3.10.1',
  ]);
});

test('addresses and tokens', () => {
  expect([nthAddress('10.96.0.0/12', 1), nthAddress('10.96.0.0/12', 10)]).toEqual(['10.96.0.1', '10.96.0.10']);
  expect(() => nthAddress('10.96.0.0', 1)).toThrow('is not an IPv4 range');
  expect(parseToken('abcdef.0123456789abcdef')).toEqual(['abcdef', '0123456789abcdef']);
  expect(() => parseToken('ABCDEF.0123456789abcdef')).toThrow('is not of the form');
});

describe('patches', () => {
  let fixture: NodeFixture;
  afterEach(() => fixture.remove());
  const load = async (files: Readonly<Record<string, string>>): Promise<Patches> => {
    fixture = createFixture();
    for (const [name, text] of Object.entries(files)) await fixture.files.write(`/patches/${name}`, text);
    return Patches.load('/patches', fixture.files, fixture.context.warn);
  };
  const scheduler = (): Pod => componentPod('kube-scheduler', configured(), undefined) as Pod;

  test('are applied in file name order, each according to its type', async () => {
    const patches = await load({
      'kube-scheduler1+json.yaml': '- {op: add, path: /metadata/annotations/x, value: second}\n',
      'kube-scheduler0.yaml':
        'metadata: {annotations: {x: first}}\nspec: {containers: [{name: kube-scheduler, resources: {requests: {cpu: 77m}}}]}\n',
      'kubeletconfiguration+merge.json': '{"maxPods": 7}',
      'README.md': 'about these',
    });
    const pod = patches.apply('kube-scheduler', scheduler(), fixture.context.printLine);
    expect(pod.metadata.annotations).toEqual({ ...scheduler().metadata.annotations, x: 'second' });
    expect(pod.spec?.containers[0]?.resources?.requests).toEqual({ cpu: '77m' });
    expect(pod.spec?.containers[0]?.command?.length).toBeGreaterThan(3);
    expect(patches.apply('kubeletconfiguration', { maxPods: 1, a: 2 })).toEqual({ maxPods: 7, a: 2 });
    expect(fixture.lines).toEqual([
      '[patches] Ignoring "README.md": patch files must end in .json, .yaml or .yml',
      '[patches] Applied patch of type "strategic" to target "kube-scheduler"',
      '[patches] Applied patch of type "json" to target "kube-scheduler"',
    ]);
  });

  test.each([
    ['kube-shceduler.yaml', 'a: b', 'unknown target in the patch file name "kube-shceduler.yaml"'],
    ['etcd+stratgic.yaml', 'a: b', 'unknown patch type "stratgic" from "etcd+stratgic.yaml"'],
    ['etcd.yaml', 'a: [', '/patches/etcd.yaml'],
  ])('%s is rejected', async (name, text, message) => {
    await expect(load({ [name]: text })).rejects.toThrow(message);
  });

  test('that cannot be applied are reported with their file name', async () => {
    const patches = await load({ 'etcd+json.yaml': '[{op: remove, path: /nothing/here}]' });
    expect(() => patches.apply('etcd', scheduler())).toThrow('could not apply the patch etcd+json.yaml to etcd');
  });
});
