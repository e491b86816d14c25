import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { SystemClock } from '../../base/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { ClusterSession } from '../cluster/session.ts';
import { defaultTimeouts } from '../config/defaults.ts';
import { newEtcdPlan } from '../control-plane/etcd-plan.ts';
import { writeManifest } from '../control-plane/manifests.ts';
import { components, manifestFile } from '../control-plane/static-pods.ts';
import { makeRig, nodeOf, plainKubeconfig, type Rig } from '../testing/fixture.ts';
import { diffText, manifestChanges } from './plan.ts';
import { presentEndpoint, presentNodeName, type UpgradeContext } from './upgrade-context.ts';
import { upgradeStaticPods } from './upgrade-static-pods.ts';
import { upgradeTarget } from './version-policy.ts';

describe('a cluster goes to the version of this kubeadm', () => {
  test.each([
    ['v1.36.2', '', 'v1.36.2'],
    ['v1.35.4', 'v1.36.0', 'v1.36.2'],
  ])('from %s when %j is asked for: to %s', (current, asked, target) => {
    expect(upgradeTarget(current, asked)).toBe(target);
  });
  test.each([
    ['v1.36.2', 'v1.37.0', 'is higher than the kubeadm version "v1.36.2". Upgrade kubeadm first'],
    ['v1.37.1', '', 'there is no way back'],
    ['v1.34.0', '', 'kubeadm can upgrade only 1 minor version at a time'],
    ['v1.36.2', 'v1.35.0', 'no other minor version than 1.36'],
  ])('not from %s when %j is asked for', (current, asked, message) => {
    expect(() => upgradeTarget(current, asked)).toThrow(message);
  });
});

describe('static pods', () => {
  const clock = new SystemClock();
  const node = nodeOf();
  let rig: Rig;
  let api: FakeApiServer;
  let context: UpgradeContext;

  /** What the kubelet shows of a static pod that it runs. */
  const mirror = (component: string, hash: string, ready = 'True'): Promise<void> =>
    context.session.apply([
      {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: {
          name: `${component}-m-k8s`,
          namespace: 'kube-system',
          annotations: { 'kubernetes.io/config.hash': hash },
        },
        status: { conditions: [{ type: 'Ready', status: ready }] },
      },
    ]);

  beforeEach(async () => {
    rig = makeRig();
    api = new FakeApiServer({ clock, random: new SeededRandom(1) });
    await api.start();
    await rig.files.write('/etc/kubernetes/admin.conf', plainKubeconfig(api.url));
    for (const component of components) await writeManifest(component, node, newEtcdPlan(node), rig.context);
    context = {
      ...rig.context,
      clock,
      session: new ClusterSession({ ...rig.context, clock, timeoutMs: 2000 }),
      node,
      kubelet: {},
      isControlPlane: true,
      ignoredChecks: new Set(),
      renewsCertificates: false,
      upgradesEtcd: true,
      timeouts: { ...defaultTimeouts, upgradeManifests: '500ms' },
      confirm: () => Promise.resolve(),
    };
  });
  afterEach(async () => {
    context.session.close();
    await api.stop();
    rig.remove();
  });

  const old = async (): Promise<string> => {
    const file = manifestFile('kube-scheduler');
    const text = (await rig.files.read(file)).replace('cpu: 100m', 'cpu: 150m');
    await rig.files.write(file, text);
    return text;
  };

  test('that are as they should be are left alone, and nothing differs', async () => {
    await upgradeStaticPods(context);
    expect(rig.lines.filter((line) => line.includes('are equal, skipping upgrade'))).toHaveLength(4);
    expect(await diffText(context, 3)).toBe('');
    expect(await presentEndpoint(context)).toEqual(node.endpoint);
    expect(await presentNodeName(context)).toBe('m-k8s');
  });

  test('that differ are shown, and replaced when the kubelet runs the new ones', async () => {
    await old();
    expect((await manifestChanges(context)).map(({ component }) => component)).toEqual(['kube-scheduler']);
    expect(await diffText(context, 0)).toContain('-          cpu: 150m\n+          cpu: 100m\n');
    await mirror('kube-scheduler', 'before');
    const upgrade = upgradeStaticPods({
      ...context,
      say: (line) => {
        if (line.includes('Waiting for the kubelet')) void mirror('kube-scheduler', 'after');
      },
    });
    await upgrade;
    expect(await manifestChanges(context)).toEqual([]);
    const [backups = ''] = await rig.files.list('/etc/kubernetes/tmp');
    expect(backups).toMatch(/^kubeadm-backup-manifests-\d{4}(-\d\d){5}$/);
    expect(await rig.files.read(`/etc/kubernetes/tmp/${backups}/kube-scheduler.yaml`)).toContain('150m');
  });

  test.each([
    ['is restored if the old etcd does not come back', 'False', 'old format'],
    ['is kept if the old etcd comes back', 'True', 'new format'],
  ])("etcd's data is backed up, and %s", async (_, isOldReady, expected) => {
    const [file, data] = [manifestFile('etcd'), '/var/lib/etcd/etcd-0/member/wal/0.wal'];
    const manifest = (await rig.files.read(file)).replace(/cpu: \d+m/, 'cpu: 150m');
    await rig.files.write(file, manifest);
    await rig.files.write(data, 'old format');
    await mirror('etcd', 'before', isOldReady);
    const upgrade = upgradeStaticPods({
      ...context,
      say: (line) => {
        if (line.includes('Waiting for the kubelet')) writeFileSync(rig.files.resolve(data), 'new format');
      },
    });
    await expect(upgrade).rejects.toThrow("couldn't upgrade control plane");
    expect([await rig.files.read(file), await rig.files.read(data)]).toEqual([manifest, expected]);
    const [backup] = await rig.files.list('/etc/kubernetes/tmp');
    expect(await rig.files.read(`/etc/kubernetes/tmp/${backup}/etcd-0/member/wal/0.wal`)).toBe('old format');
  });

  test('are not replaced as long as the old pod runs, which was not ready before', async () => {
    await old();
    await mirror('kube-scheduler', 'before', 'False');
    const upgrade = upgradeStaticPods({
      ...context,
      say: (line) => {
        if (line.includes('Waiting for the kubelet')) void mirror('kube-scheduler', 'before');
      },
    });
    await expect(upgrade).rejects.toThrow("couldn't upgrade control plane");
  });

  test('come back with those before it when one does not run, but for etcd', async () => {
    const before: string[] = [];
    for (const component of components) {
      const text = (await rig.files.read(manifestFile(component))).replace(/cpu: \d+m/, 'cpu: 150m');
      await rig.files.write(manifestFile(component), text);
      before.push(text);
      await mirror(component, 'before');
    }
    const upgrade = upgradeStaticPods({
      ...context,
      say: (line) => {
        const [, moved] = /Moving new manifest to ".*\/(.*)\.yaml"/.exec(line) ?? [];
        if (moved !== undefined && moved !== 'kube-scheduler') void mirror(moved, 'after');
      },
    });
    await expect(upgrade).rejects.toThrow("couldn't upgrade control plane");
    const after = await Promise.all(components.map((component) => rig.files.read(manifestFile(component))));
    expect(after.map((text, index) => text === before[index])).toEqual([false, true, true, true]);
  });

  test('come back when the new ones do not run', async () => {
    const text = await old();
    await mirror('kube-scheduler', 'before');
    await expect(upgradeStaticPods(context)).rejects.toThrow(
      "couldn't upgrade control plane. kubeadm has tried to recover everything into the earlier state",
    );
    expect(await rig.files.read(manifestFile('kube-scheduler'))).toBe(text);
  });
});
