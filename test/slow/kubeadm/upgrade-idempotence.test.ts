import { X509Certificate } from 'node:crypto';
import { parse } from 'yaml';
import { yamlText } from '../../../pkg/api/yaml/yaml-text.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { FaultyRun } from '../../../pkg/base/testing/faulty-run.ts';
import type { ApiObject, Resource } from '../../../pkg/client/resource.ts';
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
} from '../../../pkg/client/resources.ts';
import { ClusterSession, parseCluster } from '../../../pkg/kubeadm/cluster/session.ts';
import { defaultTimeouts } from '../../../pkg/kubeadm/config/defaults.ts';
import { clusterText } from '../../../pkg/kubeadm/config/print.ts';
import { recordGenerated } from '../../../pkg/kubeadm/node/generated-files.ts';
import { manifestFile, type Component } from '../../../pkg/kubeadm/control-plane/static-pods.ts';
import { kubeProxyObjects } from '../../../pkg/kubeadm/cluster/node-daemons.ts';
import { runPhases } from '../../../pkg/kubeadm/phases/phase.ts';
import { createCertificate } from '../../../pkg/base/pki/certificates.ts';
import { leafLifetime, readCa, writePair } from '../../../pkg/kubeadm/pki/certificates.ts';
import { kubeadmPaths } from '../../../pkg/kubeadm/config/constants.ts';
import { initializedNode } from '../../../pkg/kubeadm/testing/initialized-node.ts';
import type { SimulatedNode } from '../../../pkg/kubeadm/testing/simulated-node.ts';
import { testPhaseIdempotence, type PhaseExpectation } from '../../../pkg/kubeadm/testing/phase-idempotence.ts';
import { edited, editFile, extraFlag, moveEtcdData } from '../../../pkg/kubeadm/testing/user-changes.ts';
import { currentEndpoint, currentNodeName, type UpgradeContext } from '../../../pkg/kubeadm/upgrade/upgrade-context.ts';
import { upgradeApplyPhases, upgradeNodePhases } from '../../../pkg/kubeadm/upgrade/upgrade-phases.ts';

async function useOlderImage({ files }: SimulatedNode, component: Component): Promise<void> {
  const file = manifestFile(component);
  const manifest = (await files.read(file)).replaceAll(/coxswain:v[\d.]+/g, 'coxswain:1.35.0');
  await files.write(file, manifest);
  await recordGenerated(files, file, manifest);
}

/** Returns a cluster with one component from another build. More would only make the test slower. */
async function olderCluster(): Promise<SimulatedNode> {
  const simulated = await initializedNode();
  await useOlderImage(simulated, 'etcd');
  return simulated;
}

async function contextOf(
  simulated: SimulatedNode,
  faultyRun: FaultyRun,
  isControlPlane = true,
): Promise<UpgradeContext> {
  const context = simulated.context(faultyRun);
  const session = new ClusterSession({ ...context, timeoutMs: 5000 });
  return {
    ...context,
    session,
    node: {
      cluster: await session.clusterConfiguration(),
      nodeName: await currentNodeName(context),
      endpoint: (await currentEndpoint(context)) ?? { advertiseAddress: '', bindPort: 0 },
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
const text = (name: string, key: string, edit: (text: string) => string): ((simulated: SimulatedNode) => void) =>
  edited(configMaps, name, (map) => ({ ...map, data: { ...map.data, [key]: edit(map.data?.[key] ?? '') } }));
const removed =
  (resource: Resource, key: string) =>
  (simulated: SimulatedNode): void =>
    simulated.server.remove(resource, key);
const labelled = <T extends ApiObject>(resource: Resource<T>, key: string): ((simulated: SimulatedNode) => void) =>
  edited(resource, key, (object) => ({
    ...object,
    metadata: { ...object.metadata, labels: { ...object.metadata.labels, team: 'x' } },
  }));

const kubeletConfig: PhaseExpectation = {
  keeps: {
    'where the runtime listens': (simulated) =>
      editFile(simulated, kubeadmPaths.kubeletConfig, (config) => config.replace('containerd/containerd', 'crio/crio')),
    'nothing but adds a flag': (simulated) =>
      editFile(simulated, kubeadmPaths.kubeletFlags, (flags) => flags.replace('"\n', ' --v=4"\n')),
    'a setting of this kubelet alone': (simulated) =>
      editFile(simulated, kubeadmPaths.kubeletConfig, (config) =>
        config.replace('memorySwap', 'maxPods: 20\nmemorySwap'),
      ),
  },
};

testPhaseIdempotence('kubeadm upgrade apply', {
  phases: upgradeApplyPhases,
  begin: olderCluster,
  context: contextOf,
  rows: {
    preflight: 'writes nothing',
    migrate: 'writes nothing',
    'control-plane': {
      renews: true,
      keeps: { 'the disk of the data': moveEtcdData, 'a flag': extraFlag('kube-scheduler') },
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
      reverts: { 'nothing but removes a role': removed(roles, 'kube-public/kubeadm:bootstrap-signer-clusterinfo') },
    },
    addon: 'writes nothing',
    'addon/coredns': {
      keeps: { 'the Corefile': text(kubeSystem('coredns'), 'Corefile', () => 'corp.example:53 {}') },
      reverts: { 'nothing but removes it': removed(deployments, kubeSystem('coredns')) },
    },
    'addon/kube-proxy': {
      keeps: {
        'its mode': text(kubeSystem('kube-proxy'), 'config.conf', (old) => old.replace(/^mode: .*/m, 'mode: ipvs')),
      },
    },
    'addon/node-network': {
      keeps: {
        'nothing but adds a label': labelled(daemonSets, kubeSystem('node-network')),
        'the pod network for another one': removed(daemonSets, kubeSystem('node-network')),
      },
    },
    'addon/address-announcer': 'writes nothing',
    'addon/metrics-server': {
      keeps: { 'nothing but removes it': removed(deployments, kubeSystem('coxswain-metrics-server')) },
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

testPhaseIdempotence('kubeadm upgrade node, on a worker', {
  phases: upgradeNodePhases,
  begin: olderCluster,
  context: (simulated, faultyRun) => contextOf(simulated, faultyRun, false),
  rows: {
    preflight: 'writes nothing',
    migrate: 'writes nothing',
    'control-plane': 'writes nothing',
    'kubelet-config': kubeletConfig,
    addon: 'writes nothing',
    'addon/coredns': 'writes nothing',
    'addon/kube-proxy': 'writes nothing',
    'addon/node-network': 'writes nothing',
    'addon/address-announcer': 'writes nothing',
    'addon/metrics-server': 'writes nothing',
    'addon/local-storage': 'writes nothing',
    'addon/volume-snapshots': 'writes nothing',
    'addon/ingress': 'writes nothing',
    'post-upgrade': 'writes nothing',
  },
});

test('an upgrade backs up the kubelet configuration that it replaces', async () => {
  const simulated = await initializedNode();
  await editFile(simulated, kubeadmPaths.kubeletConfig, (config) => `${config}maxPods: 20 # small\n`);
  await runPhases(upgradeNodePhases, await contextOf(simulated, new FaultyRun(simulated.folder)), {
    only: ['kubelet-config'],
  });
  const dated = (await simulated.files.list(kubeadmPaths.temporary)).find((name) =>
    name.startsWith('kubeadm-kubelet-config-'),
  );
  const backup = await simulated.files.read(`${kubeadmPaths.temporary}/${dated}/config.yaml`);
  expect([backup, await simulated.files.read(kubeadmPaths.kubeletConfig)]).toEqual([
    expect.stringContaining('maxPods: 20 # small\n'),
    expect.stringContaining('maxPods: 20\n'),
  ]);
  simulated.end();
});

test("an upgrade moves the kubelet's version from the flag of 2.2.0 to a file", async () => {
  const simulated = await initializedNode();
  const { files } = simulated;
  const flags = await files.read(kubeadmPaths.kubeletFlags);
  await files.write(kubeadmPaths.kubeletFlags, flags.replace('"\n', ' --emulated-version=1.37"\n'));
  await files.remove(kubeadmPaths.kubeletVersion);
  await runPhases(upgradeNodePhases, await contextOf(simulated, new FaultyRun(simulated.folder)), {
    only: ['migrate'],
  });
  expect(await files.read(kubeadmPaths.kubeletFlags)).toBe(flags);
  expect(await files.read(kubeadmPaths.kubeletVersion)).toBe('1.37\n');
  await runPhases(upgradeNodePhases, await contextOf(simulated, new FaultyRun(simulated.folder)), {
    only: ['kubelet-config'],
  });
  expect(await files.read(kubeadmPaths.kubeletVersion)).toBe(`${defaultKubernetesVersion}\n`);
  simulated.end();
});

test('add-ons are upgraded only after every control plane node', async () => {
  const simulated = await initializedNode();
  const other = { name: 'kube-apiserver-m2', namespace: 'kube-system', labels: { component: 'kube-apiserver' } };
  const container = { name: 'kube-apiserver', image: 'docker.io/library/coxswain:1.35.0' };
  simulated.server.seed(pods, { metadata: other, spec: { nodeName: 'm2', containers: [container] } });
  const before = simulated.objects();
  const upgrade = async (): Promise<void> =>
    runPhases(upgradeNodePhases, await contextOf(simulated, new FaultyRun(simulated.folder)), { only: ['addon'] });
  simulated.server.remove(deployments, kubeSystem('coredns'));
  await upgrade();
  expect(simulated.server.get(deployments, kubeSystem('coredns'))).toBeUndefined();
  expect(simulated.lines.at(-1)).toContain('control plane instances [m2] have not been upgraded');
  simulated.server.remove(pods, 'kube-system/kube-apiserver-m2');
  await upgrade();
  expect(Object.keys(simulated.objects())).toEqual(
    expect.arrayContaining(Object.keys(before).filter((key) => !key.endsWith('-m2'))),
  );
  simulated.end();
});

test("an upgrade changes kube-proxy's version, and keeps the flags that were added to it", async () => {
  const simulated = await initializedNode();
  const context = await contextOf(simulated, new FaultyRun(simulated.folder));
  const flagsAndVersion = (): unknown => {
    const container = simulated.server.get(daemonSets, kubeSystem('kube-proxy'))?.spec?.template.spec?.containers[0];
    return [container?.command?.slice(3), container?.env?.at(-1)?.value];
  };
  const flagOfRelease220 = '--emulated-version=1.35';
  await context.session.apply(kubeProxyObjects(context.node, {}, [flagOfRelease220, '--proxy-mode=nftables']));
  const node = { ...context.node, cluster: { ...context.node.cluster, kubernetesVersion: 'v1.37.0' } };
  await runPhases(upgradeApplyPhases, { ...context, node }, { only: ['addon/kube-proxy'] });
  expect(flagsAndVersion()).toEqual([['--proxy-mode=nftables'], '1.37']);
  await runPhases(upgradeApplyPhases, context, { only: ['addon/kube-proxy'] });
  expect(flagsAndVersion()).toEqual([['--proxy-mode=nftables'], defaultKubernetesVersion]);
  simulated.end();
});

test('an upgrade does not install the add-ons that Coxswain 1.36.0 skipped without recording it', async () => {
  const simulated = await initializedNode();
  for (const [resource, name] of [
    [configMaps, 'coredns'],
    [deployments, 'coredns'],
    [configMaps, 'kube-proxy'],
    [daemonSets, 'kube-proxy'],
  ] as const)
    simulated.server.remove(resource, kubeSystem(name));
  const context = await contextOf(simulated, new FaultyRun(simulated.folder));
  await runPhases(upgradeApplyPhases, context, { only: ['addon'] });
  expect(await context.session.find(deployments, { namespace: 'kube-system', name: 'coredns' })).toBeUndefined();
  expect(await context.session.find(daemonSets, { namespace: 'kube-system', name: 'kube-proxy' })).toBeUndefined();
  simulated.end();
});

test("the API server's kubelet client certificate has a binding, and loses the administrators' group", async () => {
  const simulated = await initializedNode();
  const { files } = simulated;
  const base = `${kubeadmPaths.pki}/apiserver-kubelet-client`;
  const subject = async (): Promise<string> => new X509Certificate(await files.read(`${base}.crt`)).subject;
  const context = await contextOf(simulated, new FaultyRun(simulated.folder));
  const name = 'kubeadm:apiserver-kubelet-client';
  const binding = {
    roleRef: { name: 'system:kubelet-api-admin' },
    subjects: [{ name: 'kube-apiserver-kubelet-client' }],
  };
  expect(await subject()).toBe('CN=kube-apiserver-kubelet-client');
  expect(await context.session.find(clusterRoleBindings, { name })).toMatchObject(binding);

  // Recreate the state that Coxswain 1.36.0 left.
  simulated.server.remove(clusterRoleBindings, name);
  const { cluster } = context.node;
  const pair = await createCertificate(await readCa('ca', cluster, files), {
    commonName: 'kube-apiserver-kubelet-client',
    organizations: ['kubeadm:cluster-admins'],
    usages: ['client auth'],
    ...leafLifetime(cluster, context.clock.nowMs()),
  });
  await writePair(files, base, pair);
  await useOlderImage(simulated, 'kube-apiserver');
  await runPhases(upgradeApplyPhases, context, { only: ['migrate', 'control-plane'] });
  expect(await subject()).toBe('CN=kube-apiserver-kubelet-client');
  expect(await context.session.find(clusterRoleBindings, { name })).toMatchObject(binding);
  simulated.end();
});
