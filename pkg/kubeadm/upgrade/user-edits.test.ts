import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { privateKeyPem } from '../../base/pki/keys.ts';
import { ClusterSession } from '../cluster/session.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { defaultCriSocket, defaultTimeouts } from '../config/defaults.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { newEtcdPlan } from '../control-plane/etcd-plan.ts';
import { currentEtcdPlan, writeManifest } from '../control-plane/manifests.ts';
import { components, manifestFile, type Component } from '../control-plane/static-pods.ts';
import { instanceConfiguration, kubeletConfiguration } from '../kubelet/kubelet-files.ts';
import { startKubelet } from '../kubelet/start-kubelet.ts';
import { createFixture, nodeOf, type NodeFixture } from '../testing/fixture.ts';
import { upgradedKubeletConfiguration } from './kubelet-edits.ts';
import { upgradedManifest, type UpgradedManifest } from './manifest-edits.ts';
import { migrateConfiguration } from './migrations/migrations.ts';
import type { UpgradeContext } from './upgrade-context.ts';

const node = nodeOf();
let fixture: NodeFixture;

beforeEach(async () => {
  fixture = createFixture();
  // The node of the files in testdata had these directories.
  for (const directory of ['/etc', '/usr/share', '/usr/local/share']) {
    await fixture.files.write(`${directory}/ca-certificates/empty`, '');
  }
});
afterEach(() => fixture.remove());

const fileOfRelease = (name: string): string => readFileSync(path.join(__dirname, 'testdata/2.2.0', name), 'utf8');

async function installRelease220(): Promise<void> {
  for (const component of components) {
    await fixture.files.write(manifestFile(component), fileOfRelease(`${component}.yaml`));
  }
  await fixture.files.write(kubeadmPaths.kubeletConfig, fileOfRelease('config.yaml'));
}

async function install({ cluster } = node): Promise<void> {
  const { context, files } = fixture;
  const installed = { ...node, cluster };
  for (const component of components) await writeManifest(component, installed, newEtcdPlan(installed), context);
  const configuration = instanceConfiguration(kubeletConfiguration(cluster), { criSocket: defaultCriSocket }, files);
  await startKubelet({ ...context, dryRun: true }, { configuration, flags: '', version: '1.36' });
}

async function edit(file: string, pattern: string | RegExp, replacement: string): Promise<void> {
  const text = await fixture.files.read(file);
  expect(text).toMatch(pattern);
  await fixture.files.write(file, text.replace(pattern, replacement));
}

function contextOf(changes: Partial<ClusterConfiguration>, kubelet: JsonObject = {}): UpgradeContext {
  return {
    ...fixture.context,
    session: new ClusterSession({ ...fixture.context, timeoutMs: 0 }),
    node: { ...node, cluster: { ...node.cluster, kubernetesVersion: 'v1.37.0', ...changes } },
    kubelet,
    isControlPlane: true,
    ignoredChecks: new Set(),
    renewsCertificates: false,
    upgradesEtcd: true,
    timeouts: defaultTimeouts,
    confirm: () => Promise.resolve(),
  };
}

async function upgraded(component: Component, changes: Partial<ClusterConfiguration> = {}): Promise<UpgradedManifest> {
  const context = contextOf(changes);
  return (await upgradedManifest(component, await currentEtcdPlan(context.node, context), context)) as UpgradedManifest;
}

const commandOf = ({ after }: UpgradedManifest): readonly string[] =>
  (readYaml(after) as Pod).spec?.containers[0]?.command ?? [];

async function upgradedKubelet(shared?: JsonObject): Promise<JsonObject | undefined> {
  const { configuration, withEdits } = await upgradedKubeletConfiguration(contextOf({}, shared));
  return withEdits?.(configuration);
}

const apiserver = manifestFile('kube-apiserver');
const scheduler = manifestFile('kube-scheduler');

describe.each([
  ['this release', () => install()],
  ['2.2.0', installRelease220],
])('an upgrade of a node of %s', (_, installNode) => {
  beforeEach(installNode);

  test.each([...components])('writes the new manifest of %s if it has no edits', async (component) => {
    const { after, generated } = await upgraded(component);
    expect(after).toBe(generated);
  });

  test('keeps added and changed flags', async () => {
    await edit(apiserver, /^( +)- kube-apiserver$/m, '$&\n$1- --event-ttl\n$1- 7m\n$1- --v=2');
    await edit(apiserver, '=NodeRestriction', '=NodeRestriction,AlwaysPullImages');
    const command = commandOf(await upgraded('kube-apiserver'));
    expect(command[0]).toBe('kube-apiserver');
    expect(command.slice(-3)).toEqual(['--event-ttl', '7m', '--v=2']);
    expect(command).toContain('--enable-admission-plugins=NodeRestriction,AlwaysPullImages');
    expect(command).toContain('--emulated-version=1.37');
  });

  test('keeps added volumes and changed resources', async () => {
    await edit(apiserver, /^ +volumeMounts:\n( +)/m, '$&- {name: audit, mountPath: /audit}\n$1');
    await edit(apiserver, /^ +volumes:\n( +)/m, '$&- {name: audit, hostPath: {path: /var/log/audit}}\n$1');
    await edit(apiserver, 'cpu: 250m', 'cpu: 500m');
    const { spec } = readYaml((await upgraded('kube-apiserver')).after) as Pod;
    expect(spec?.volumes).toContainEqual({ name: 'audit', hostPath: { path: '/var/log/audit' } });
    expect(spec?.containers[0]?.volumeMounts).toContainEqual({ name: 'audit', mountPath: '/audit' });
    expect(spec?.containers[0]?.resources).toEqual({ requests: { cpu: '500m' } });
  });

  test('prefers a flag of the ClusterConfiguration to an edit', async () => {
    await edit(scheduler, '--bind-address=127.0.0.1', '--bind-address=0.0.0.0');
    const extraArgs = [{ name: 'bind-address', value: '::' }];
    const command = commandOf(await upgraded('kube-scheduler', { scheduler: { extraArgs } }));
    expect(command.filter((word) => word.startsWith('--bind-address'))).toEqual(['--bind-address=::']);
  });

  test('replaces a manifest that an edit has made invalid, with a warning', async () => {
    await edit(apiserver, /^ +- kube-apiserver$/m, '$&\n - --v=2');
    const { after, generated } = await upgraded('kube-apiserver');
    expect(after).toBe(generated);
    expect(fixture.lines.at(-1)).toContain(`${apiserver} is not a valid Pod`);
  });

  test("keeps the edits of the kubelet's configuration, unless the ConfigMap sets the same field", async () => {
    await edit(kubeadmPaths.kubeletConfig, '10.96.0.10', '169.254.20.10');
    await edit(kubeadmPaths.kubeletConfig, /$/, 'maxPods: 20\npodPidsLimit: 100\nshutdownGracePeriod: 30s\n');
    expect(await upgradedKubelet({ podPidsLimit: 200 })).toMatchObject({
      clusterDNS: ['169.254.20.10'],
      maxPods: 20,
      podPidsLimit: 200,
      shutdownGracePeriod: '30s',
      syncFrequency: '0s',
    });
  });
});

describe('with the copy of what kubeadm wrote, an upgrade', () => {
  test('keeps the removal of a flag', async () => {
    await install();
    await edit(scheduler, '    - --leader-elect=true\n', '');
    expect(commandOf(await upgraded('kube-scheduler'))).not.toContain('--leader-elect=true');
  });

  test('removes a flag that the ClusterConfiguration no longer has', async () => {
    await install({ ...node, cluster: { ...node.cluster, scheduler: { extraArgs: [{ name: 'v', value: '2' }] } } });
    expect(commandOf(await upgraded('kube-scheduler'))).not.toContain('--v=2');
  });

  test('replaces the image and the probes of a manifest of another release', async () => {
    await install();
    await installRelease220();
    await edit(scheduler, /(?<=image: .*coxswain:).*/, '1.36.0-earlier');
    const { after, generated } = await upgraded('kube-scheduler', node.cluster);
    expect(after).toBe(generated);
  });

  test('does not restart a component for its edits alone', async () => {
    await install();
    await edit(scheduler, /^ +- kube-scheduler$/m, '$&\n    - --v=2');
    expect(await upgraded('kube-scheduler', node.cluster)).toMatchObject({ isChanged: false });
  });
});

describe('the stored algorithm ECDSA-P256', () => {
  const former = readYaml(fileOfRelease('config.yaml')) as JsonObject;
  const rsa = generateKeyPairSync('rsa', { modulusLength: 1024 }).privateKey;
  const ecdsa = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;

  test.each([
    ['becomes RSA-2048 if it was the default of 2.2.0', former, rsa, 'RSA-2048'],
    ['stays if a user of 2.2.0 has chosen it', former, ecdsa, 'ECDSA-P256'],
    ['stays if a user has put it into a later ConfigMap', kubeletConfiguration(node.cluster), rsa, 'ECDSA-P256'],
  ])('%s', async (_, kubelet, tokenKey, encryptionAlgorithm) => {
    await fixture.files.write(`${kubeadmPaths.pki}/sa.key`, privateKeyPem(tokenKey));
    const stored = { ...node.cluster, encryptionAlgorithm: 'ECDSA-P256' } as const;
    expect(await migrateConfiguration(stored, { kubelet, files: fixture.files })).toMatchObject({
      encryptionAlgorithm,
    });
  });
});
