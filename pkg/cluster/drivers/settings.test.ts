/** Every setting must change the input of each back end, or the user must be told that it does not. */
import { formatAdvice } from '../../base/advice.ts';
import type { BackendContext } from './backend.ts';
import { initArguments } from '../modes/kubeadm/kubeadm-arguments.ts';
import { rangesOf } from '../model/config/address-ranges.ts';
import { containerConfig } from './docker/container-config.ts';
import type { EngineFacts } from './docker/engine.ts';
import { sandboxConfigOf } from './namespaces/sandbox-config.ts';
import { vagrantVariables } from './vagrant/vagrant-driver.ts';
import {
  checkSpec,
  clusterSettingsOf,
  ignoredSettings,
  settingRows,
  type ClusterSpec,
  type SettingName,
} from '../model/settings/cluster-spec.ts';
import { completeSpec } from '../model/settings/resolve.ts';
import { FakeNode } from '../testing/fake-node.ts';
import { specsInContainer } from './docker/docker-backend.ts';

/** A value other than the default. A new setting needs one, or this does not compile. */
const examples: Required<Omit<ClusterSpec, 'driver'>> = {
  kubernetesVersion: '1.37',
  workers: 5,
  controlPlanes: 3,
  etcdMembers: 3,
  quick: true,
  fastTimers: true,
  substituteRoot: true,
  nodeCpus: '2',
  nodeMemory: '4Gi',
  mounts: [{ hostPath: '/src', nodePath: '/src', readOnly: true }],
  ports: [{ listenAddress: '127.0.0.1', hostPort: 8080, node: 'm-k8s', containerPort: 80, protocol: 'TCP' }],
  hostLoopbackPorts: [5432],
  links: ['spoke'],
  offline: true,
  registryPort: 5001,
  mirrors: [{ registry: 'docker.io', url: 'https://mirror.example' }],
  registryLogins: ['ghcr.io'],
  caFiles: ['/ca.pem'],
  extraCniPlugins: true,
  disable: ['ingress'],
  featureGates: { ImageVolume: false },
  extraArgs: [{ component: 'kube-apiserver', name: 'event-ttl', value: '10m' }],
  extraVolumes: [{ component: 'kube-apiserver', name: 'a', hostPath: '/a', mountPath: '/a', readOnly: true }],
  kubeadmPatches: [{ kind: 'ClusterConfiguration', node: 'm-k8s', fields: { imageRepository: 'example.com' } }],
  kindName: 'kind',
  apiPort: 7443,
  podNetworkCidr: '10.244.0.0/16',
  serviceCidr: '10.96.0.0/16',
  ipFamily: 'dual',
  nodeNetwork: '10.9.9.0/24',
  runtime: 'docker',
  build: 'container',
  vagrantNetwork: '192.168.56',
};

type Input = (spec: BackendContext['spec'], recorded: ClusterSpec) => unknown;

/** The port forwarder reads the mappings and the links from files, and a quick cluster does not run kubeadm. */
const namespacesInput: Input = async (spec) => {
  const node = new FakeNode('m-k8s');
  const args = spec.quick ? [] : await initArguments(node, undefined, spec, 'token');
  return [sandboxConfigOf(spec), spec.ports, spec.links, args, [...node.files]];
};

/** The driver itself reads the CA files, chooses the place of the build, and keeps its network off the ranges. */
const dockerInput: Input = async (spec, recorded) => {
  const engine = { product: 'Docker' } as EngineFacts;
  const request = { label: '/state', engine, env: {}, cas: spec.caFiles.join(), hostPort: spec.apiPort, aliases: [] };
  const inside = specsInContainer(spec, { recorded: spec, changes: recorded }).spec;
  const container = containerConfig({ ...request, settings: clusterSettingsOf(spec) });
  return [
    container,
    spec.ports,
    spec.links,
    spec.build,
    rangesOf(spec),
    await namespacesInput(completeSpec(inside), inside),
  ];
};

const backends: Record<string, readonly [ClusterSpec, Input]> = {
  namespaces: [{ driver: 'namespaces' }, namespacesInput],
  'quick namespaces': [{ driver: 'namespaces', quick: true }, namespacesInput],
  docker: [{ driver: 'docker' }, dockerInput],
  'quick docker': [{ driver: 'docker', quick: true }, dockerInput],
  vagrant: [{ driver: 'vagrant' }, (spec) => vagrantVariables(spec, [])],
};

/**
 * Only a kind file has these, and its translation warns that a quick cluster ignores patches. The components of a quick
 * cluster see all files of their node, so they need no volumes.
 */
const withoutKubeadm: readonly SettingName[] = ['kubeadmPatches', 'extraVolumes'];

const cases = Object.entries(backends).flatMap(([backend, [base, input]]) =>
  settingRows
    .filter(({ name }) => !(name in base) && !(base.quick === true && withoutKubeadm.includes(name)))
    .map(({ name, label }) => ({
      backend,
      label: formatAdvice(label),
      base,
      input,
      changed: { ...base, [name]: examples[name as 'quick'] },
    })),
);

function objectionTo(spec: ClusterSpec): string | undefined {
  try {
    checkSpec(spec);
    return ignoredSettings(spec).map((warning) => formatAdvice(warning))[0];
  } catch (err) {
    return (err as Error).message;
  }
}

test.each(cases)('$label changes the input of $backend, or is rejected', async ({ label, base, input, changed }) => {
  const objection = objectionTo(changed);
  if (objection !== undefined) return expect(objection).toMatch(`${label}: `);
  expect(await input(completeSpec(changed), changed)).not.toEqual(await input(completeSpec(base), base));
});

test('complete settings have a value for every setting that needs one', () => {
  const missing = settingRows.filter(({ name }) => completeSpec({})[name] === undefined).map(({ name }) => name);
  expect(missing).toEqual(['nodeCpus', 'nodeMemory', 'registryPort', 'kindName', 'build']);
});
