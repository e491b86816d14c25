import { X509Certificate } from 'node:crypto';
import { parse } from 'yaml';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { FaultyRun } from '../../base/testing/faulty-run.ts';
import type { ApiObject, Resource } from '../../client/resource.ts';
import {
  configMaps,
  clusterRoleBindings,
  clusterRoles,
  daemonSets,
  deployments,
  ingressClasses,
  pods,
  roles,
  storageClasses,
} from '../../client/resources.ts';
import { ClusterSession, parseCluster } from '../cluster/session.ts';
import { defaultTimeouts } from '../config/defaults.ts';
import { clusterText } from '../config/print.ts';
import { manifestFile } from '../control-plane/static-pods.ts';
import { runPhases } from '../phases/phase.ts';
import { createCertificate } from '../../pki/certificates.ts';
import { leafLifetime, readAuthority, writePair } from '../pki/certificates.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { initializedMachine } from '../testing/initialized-node.ts';
import type { LivingMachine } from '../testing/simulated-node.ts';
import { phasesTwice, type PhaseTwice } from '../testing/phases-twice.ts';
import { edited, editFile, moveEtcdData } from '../testing/user-changes.ts';
import { presentEndpoint, presentNodeName, type UpgradeContext } from './upgrade-context.ts';
import { upgradeApplyPhases, upgradeNodePhases } from './upgrade-phases.ts';

/** A cluster with a part of an earlier release: one, since each takes as long as the next. */
async function olderCluster(): Promise<LivingMachine> {
  const machine = await initializedMachine();
  await editFile(machine, manifestFile('etcd'), (text) => text.replaceAll('coxswain:1.36.0', 'coxswain:1.35.0'));
  return machine;
}

async function contextOf(machine: LivingMachine, life: FaultyRun, isControlPlane = true): Promise<UpgradeContext> {
  const context = machine.context(life);
  const session = new ClusterSession({ ...context, timeoutMs: 5000 });
  return {
    ...context,
    session,
    node: {
      cluster: await session.clusterConfiguration(),
      nodeName: await presentNodeName(context),
      endpoint: (await presentEndpoint(context)) ?? { advertiseAddress: '', bindPort: 0 },
    },
    kubelet: parse(await session.configMap('kubelet-config', 'kubelet')) as JsonObject,
    isControlPlane,
    ignoredChecks: new Set(),
    renewsCertificates: true,
    upgradesEtcd: true,
    timeouts: defaultTimeouts,
    confirm: () => Promise.resolve(),
  };
}

const kubeSystem = (name: string): string => `kube-system/${name}`;
const text = (name: string, key: string, edit: (text: string) => string): ((machine: LivingMachine) => void) =>
  edited(configMaps, name, (map) => ({ ...map, data: { ...map.data, [key]: edit(map.data?.[key] ?? '') } }));
const removed =
  (resource: Resource, key: string) =>
  (machine: LivingMachine): void =>
    machine.server.remove(resource, key);
const labelled = <T extends ApiObject>(resource: Resource<T>, key: string): ((machine: LivingMachine) => void) =>
  edited(resource, key, (object) => ({
    ...object,
    metadata: { ...object.metadata, labels: { ...object.metadata.labels, team: 'x' } },
  }));

const kubeletConfig: PhaseTwice = {
  keeps: {
    'where the runtime listens': (machine) =>
      editFile(machine, kubeadmPaths.kubeletConfig, (config) => config.replace('containerd/containerd', 'crio/crio')),
    'nothing but adds a flag': (machine) =>
      editFile(machine, kubeadmPaths.kubeletFlags, (flags) => flags.replace('"\n', ' --v=4"\n')),
  },
  setsBack: {
    'a setting of this kubelet alone, which belongs into a patch': (machine) =>
      editFile(machine, kubeadmPaths.kubeletConfig, (config) => `${config}maxPods: 20\n`),
  },
};

phasesTwice('kubeadm upgrade apply', {
  phases: upgradeApplyPhases,
  begin: olderCluster,
  context: contextOf,
  rows: {
    preflight: 'writes nothing',
    'control-plane': {
      renews: true,
      keeps: { 'the disk of the data': moveEtcdData },
    },
    'upload-config': 'writes nothing',
    'upload-config/kubeadm': {
      keeps: {
        'the names of the API server': text(kubeSystem('kubeadm-config'), 'ClusterConfiguration', (old) =>
          clusterText({ ...parseCluster(old), apiServer: { certSANs: ['api.example.com'] } }),
        ),
      },
    },
    'upload-config/kubelet': {
      keeps: {
        'a setting of all kubelets': text(kubeSystem('kubelet-config'), 'kubelet', (old) =>
          yamlText({ ...(parse(old) as JsonObject), maxPods: 20 }),
        ),
      },
    },
    'kubelet-config': kubeletConfig,
    'bootstrap-token': {
      keeps: {
        'the address of the cluster': text('kube-public/cluster-info', 'kubeconfig', (old) =>
          old.replace('192.168.1.10', 'balancer.example.com'),
        ),
      },
      setsBack: { 'nothing but removes a role': removed(roles, 'kube-public/kubeadm:bootstrap-signer-clusterinfo') },
    },
    addon: 'writes nothing',
    'addon/coredns': {
      keeps: { 'the Corefile': text(kubeSystem('coredns'), 'Corefile', () => 'corp.example:53 {}') },
      setsBack: { 'nothing but removes it': removed(deployments, kubeSystem('coredns')) },
    },
    'addon/kube-proxy': {
      keeps: { 'its mode': text(kubeSystem('kube-proxy'), 'config.conf', (old) => old.replace('iptables', 'ipvs')) },
    },
    'addon/node-network': {
      keeps: {
        'nothing but adds a label': labelled(daemonSets, kubeSystem('node-network')),
        'the pod network for another one': removed(daemonSets, kubeSystem('node-network')),
      },
    },
    'addon/metrics-server': {
      keeps: { 'nothing but removes it': removed(deployments, kubeSystem('metrics-server')) },
    },
    'addon/local-storage': {
      keeps: {
        'nothing but removes the class': removed(storageClasses, 'standard'),
        'the provisioner for another one': removed(clusterRoles, 'coxswain:local-storage'),
      },
    },
    'addon/volume-snapshots': {
      keeps: { 'the controller for another one': removed(clusterRoles, 'coxswain:volume-snapshots') },
    },
    'addon/ingress': {
      keeps: {
        'nothing but removes the class': removed(ingressClasses, 'coxswain'),
        'nothing but removes it': removed(deployments, kubeSystem('ingress')),
      },
    },
    'post-upgrade': { renews: true },
  },
});

phasesTwice('kubeadm upgrade node, on a worker', {
  phases: upgradeNodePhases,
  begin: olderCluster,
  context: (machine, life) => contextOf(machine, life, false),
  rows: {
    preflight: 'writes nothing',
    'control-plane': 'writes nothing',
    'kubelet-config': kubeletConfig,
    addon: 'writes nothing',
    'addon/coredns': 'writes nothing',
    'addon/kube-proxy': 'writes nothing',
    'addon/node-network': 'writes nothing',
    'addon/metrics-server': 'writes nothing',
    'addon/local-storage': 'writes nothing',
    'addon/volume-snapshots': 'writes nothing',
    'addon/ingress': 'writes nothing',
    'post-upgrade': 'writes nothing',
  },
});

test('what an upgrade sets back in the settings of a kubelet is kept beside them', async () => {
  const machine = await initializedMachine();
  await editFile(machine, kubeadmPaths.kubeletConfig, (config) => `${config}maxPods: 20\n`);
  await runPhases(upgradeNodePhases, await contextOf(machine, new FaultyRun(machine.folder)), {
    only: ['kubelet-config'],
  });
  const dated = (await machine.files.list(kubeadmPaths.temporary)).find((name) =>
    name.startsWith('kubeadm-kubelet-config-'),
  );
  const backup = await machine.files.read(`${kubeadmPaths.temporary}/${dated}/config.yaml`);
  expect([backup, await machine.files.read(kubeadmPaths.kubeletConfig)]).toEqual([
    expect.stringContaining('maxPods: 20'),
    expect.not.stringContaining('maxPods'),
  ]);
  machine.end();
});

test('add-ons wait until each machine of the control plane is upgraded', async () => {
  const machine = await initializedMachine();
  const other = { name: 'kube-apiserver-m2', namespace: 'kube-system', labels: { component: 'kube-apiserver' } };
  const container = { name: 'kube-apiserver', image: 'docker.io/library/coxswain:1.35.0' };
  machine.server.seed(pods, { metadata: other, spec: { nodeName: 'm2', containers: [container] } });
  const before = machine.objects();
  const upgrade = async (): Promise<void> =>
    runPhases(upgradeNodePhases, await contextOf(machine, new FaultyRun(machine.folder)), { only: ['addon'] });
  machine.server.remove(deployments, kubeSystem('coredns'));
  await upgrade();
  expect(machine.server.get(deployments, kubeSystem('coredns'))).toBeUndefined();
  expect(machine.lines.at(-1)).toContain('control plane instances [m2] have not been upgraded');
  machine.server.remove(pods, 'kube-system/kube-apiserver-m2');
  await upgrade();
  expect(Object.keys(machine.objects())).toEqual(
    expect.arrayContaining(Object.keys(before).filter((key) => !key.endsWith('-m2'))),
  );
  machine.end();
});

test('an upgrade does not install the add-ons that an earlier release skipped without recording it', async () => {
  const machine = await initializedMachine();
  for (const [resource, name] of [
    [configMaps, 'coredns'],
    [deployments, 'coredns'],
    [configMaps, 'kube-proxy'],
    [daemonSets, 'kube-proxy'],
  ] as const)
    machine.server.remove(resource, kubeSystem(name));
  const context = await contextOf(machine, new FaultyRun(machine.folder));
  await runPhases(upgradeApplyPhases, context, { only: ['addon'] });
  expect(await context.session.find(deployments, { namespace: 'kube-system', name: 'coredns' })).toBeUndefined();
  expect(await context.session.find(daemonSets, { namespace: 'kube-system', name: 'kube-proxy' })).toBeUndefined();
  machine.end();
});

test("the API server's kubelet client certificate has a binding, and loses the administrators' group", async () => {
  const machine = await initializedMachine();
  const { files } = machine;
  const base = `${kubeadmPaths.pki}/apiserver-kubelet-client`;
  const subject = async (): Promise<string> => new X509Certificate(await files.read(`${base}.crt`)).subject;
  const context = await contextOf(machine, new FaultyRun(machine.folder));
  const name = 'kubeadm:apiserver-kubelet-client';
  const binding = {
    roleRef: { name: 'system:kubelet-api-admin' },
    subjects: [{ name: 'kube-apiserver-kubelet-client' }],
  };
  expect(await subject()).toBe('CN=kube-apiserver-kubelet-client');
  expect(await context.session.find(clusterRoleBindings, { name })).toMatchObject(binding);

  // As an earlier release left it.
  machine.server.remove(clusterRoleBindings, name);
  const { cluster } = context.node;
  const pair = await createCertificate(await readAuthority('ca', cluster, files), {
    commonName: 'kube-apiserver-kubelet-client',
    organizations: ['kubeadm:cluster-admins'],
    usages: ['client auth'],
    ...leafLifetime(cluster, context.clock.nowMs()),
  });
  await writePair(files, base, pair);
  await editFile(machine, manifestFile('kube-apiserver'), (yaml) => yaml.replace('coxswain:1.36.0', 'coxswain:1.35.0'));
  await runPhases(upgradeApplyPhases, context, { only: ['control-plane'] });
  expect(await subject()).toBe('CN=kube-apiserver-kubelet-client');
  expect(await context.session.find(clusterRoleBindings, { name })).toMatchObject(binding);
  machine.end();
});
