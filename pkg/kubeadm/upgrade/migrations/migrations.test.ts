import { readFileSync } from 'node:fs';
import path from 'node:path';
import { readYaml } from '../../../api/yaml/read-yaml.ts';
import { FaultyRun } from '../../../base/testing/faulty-run.ts';
import type { Container, Pod } from '../../../generated/types/core-v1.ts';
import { ClusterSession } from '../../cluster/session.ts';
import { kubeadmPaths } from '../../config/constants.ts';
import { defaultTimeouts } from '../../config/defaults.ts';
import { currentEtcdPlan } from '../../control-plane/manifests.ts';
import { manifestFile, type Component } from '../../control-plane/static-pods.ts';
import { copyOf } from '../../node/generated-files.ts';
import { readProgress } from '../../node/progress.ts';
import { runPhases } from '../../phases/phase.ts';
import { initializedNode } from '../../testing/initialized-node.ts';
import type { SimulatedNode } from '../../testing/simulated-node.ts';
import { upgradedManifest } from '../manifest-edits.ts';
import { currentNodeName, type UpgradeContext } from '../upgrade-context.ts';
import { sharedComponents, splitAllInOneManifests } from './all-in-one-manifests.ts';
import { migrateConfiguration, migrateKubelet, migratePhase } from './migrations.ts';

let simulated: SimulatedNode;
let context: UpgradeContext;

beforeEach(async () => {
  simulated = await initializedNode();
  const ofRun = simulated.context(new FaultyRun(simulated.folder));
  const session = new ClusterSession({ ...ofRun, timeoutMs: 5000 });
  const node = {
    cluster: await session.clusterConfiguration(),
    nodeName: await currentNodeName(ofRun),
    endpoint: { advertiseAddress: '192.168.1.10', bindPort: 6443 },
  };
  context = {
    ...ofRun,
    session,
    node,
    kubelet: {},
    isControlPlane: true,
    ignoredChecks: new Set(),
    renewsCertificates: true,
    upgradesEtcd: true,
    timeouts: defaultTimeouts,
    confirm: () => Promise.resolve(),
  };
});
afterEach(() => simulated.end());

const migrate = (): Promise<void> => runPhases([migratePhase], context);
const containerIn = (manifest: string): Container | undefined => (readYaml(manifest) as Pod).spec?.containers[0];

test('the temporary file that 1.36.0 left beside a manifest is removed', async () => {
  const temporary = `${manifestFile('etcd')}.new`;
  await context.files.write(temporary, 'half');
  await migrate();
  expect(context.files.exists(temporary)).toBe(false);
});

test('the progress file of an earlier release loses the settings that are no longer compared', async () => {
  const settings = { bootstrapTokens: [], cluster: { clusterName: 'x', encryptionAlgorithm: 'ECDSA-P256' } };
  await context.files.write(kubeadmPaths.progress, JSON.stringify({ command: 'init', settings, secrets: {} }));
  expect((await readProgress(context.files))?.settings).toEqual({ cluster: { clusterName: 'x' } });
});

test('the gate AllInOne becomes SingleEtcdMember', async () => {
  const stored = { ...context.node.cluster, featureGates: { AllInOne: true, KindAddOns: true } };
  const { featureGates } = await migrateConfiguration(stored, context);
  expect(featureGates).toEqual({ KindAddOns: true, SingleEtcdMember: true });
});

describe.each(['2.0.0', '2.5.0'])('the all-in-one control plane of %s', (release) => {
  const original = readFileSync(path.join(__dirname, `../testdata/all-in-one/${release}.yaml`), 'utf8');
  const apiServerFile = manifestFile('kube-apiserver');
  const readContainer = async (component: Component): Promise<Container | undefined> =>
    containerIn(await context.files.read(manifestFile(component)));

  beforeEach(async () => {
    const { files } = context;
    for (const file of sharedComponents.map(manifestFile)) {
      await files.remove(file);
      await files.remove(copyOf(file));
    }
    await files.write(apiServerFile, original.replace(/^( +)- kube-controller-manager$/m, '$&\n$1- --v=4'));
    if (release !== '2.0.0') await files.write(copyOf(apiServerFile), original);
  });

  test('becomes three pods, each with its own flags, kubeconfig and probe', async () => {
    await migrate();
    const apiServer = await readContainer('kube-apiserver');
    const controllers = await readContainer('kube-controller-manager');
    const scheduler = await readContainer('kube-scheduler');
    expect(apiServer?.command?.slice(0, 2)).toEqual(['coxswain', 'kube-apiserver']);
    expect(apiServer?.command).not.toContain('--');
    expect(apiServer?.volumeMounts?.filter(({ name }) => name.startsWith('kubeconfig'))).toEqual([]);
    expect(controllers?.command?.slice(0, 3)).toEqual(['coxswain', 'kube-controller-manager', '--v=4']);
    expect(controllers?.livenessProbe?.httpGet).toMatchObject({ host: '127.0.0.1', port: 10257 });
    expect(scheduler?.command).toContain('--v=2');
    expect(scheduler?.volumeMounts).toEqual([
      { name: 'kubeconfig', mountPath: kubeadmPaths.schedulerConf, readOnly: true },
    ]);
  });

  test("is then upgraded like any other, and keeps the user's flag with its component", async () => {
    await migrate();
    const etcd = await currentEtcdPlan(context.node, context);
    for (const component of sharedComponents) {
      const { after = '', generated = '' } = (await upgradedManifest(component, etcd, context)) ?? {};
      const { command = [], ...fields } = containerIn(after) ?? {};
      const { command: _command, volumeMounts, ...expected } = containerIn(generated) ?? {};
      expect(fields).toMatchObject({ ...expected, volumeMounts: expect.arrayContaining([...(volumeMounts ?? [])]) });
      expect(command[0]).toBe(component);
      expect(command.includes('--v=4')).toBe(component === 'kube-controller-manager');
    }
  });

  test('is split in the same way after an interruption at any write', async () => {
    const { files } = context;
    for (let allowedWrites = 0; allowedWrites <= 2 * sharedComponents.length; allowedWrites++) {
      let writes = 0;
      const write = (file: string, text: string): Promise<void> =>
        writes++ < allowedWrites ? files.write(file, text) : Promise.reject(new Error('killed'));
      const splitting = splitAllInOneManifests({ readIfExists: (file) => files.readIfExists(file), write });
      await splitting.catch(() => undefined);
    }
    for (const component of sharedComponents) {
      expect((await readContainer(component))?.command?.[1]).toBe(component);
    }
    expect(await splitAllInOneManifests(files)).toBe(false);
  });
});

test('the stored configurations lose the values that releases up to 3.0.0 let pass', async () => {
  const { session, node, files } = context;
  const featureGates = { MemoryQOS: true, HPAScaleToZero: true };
  const metadata = { namespace: 'kube-system', name: 'kube-proxy' };
  const data = {
    'config.conf': JSON.stringify({ kind: 'KubeProxyConfiguration', featureGates }),
    'other.conf': 'kept',
  };
  await session.apply([{ apiVersion: 'v1', kind: 'ConfigMap', metadata, data }]);
  await migratePhase.run?.(context);
  expect(readYaml(await session.configMap('kube-proxy', 'config.conf'))).toHaveProperty('featureGates', {
    HPAScaleToZero: true,
  });
  expect(await session.configMap('kube-proxy', 'other.conf')).toBe('kept');

  expect(migrateKubelet({ featureGates, maxPods: -1 }, '1.36')).toEqual({ featureGates: { HPAScaleToZero: true } });
  const cluster = { ...node.cluster, apiServer: { extraArgs: [{ name: 'runtime-config', value: 'batch/v1=yes' }] } };
  const { apiServer } = await migrateConfiguration(cluster, { kubelet: {}, files });
  expect(apiServer.extraArgs).toEqual([{ name: 'runtime-config', value: 'batch/v1=true' }]);
});
