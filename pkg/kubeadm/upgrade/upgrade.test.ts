import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { SystemClock } from '../../base/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import { pods } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { ClusterSession } from '../cluster/session.ts';
import { defaultTimeouts } from '../config/defaults.ts';
import { newEtcdPlan } from '../control-plane/etcd-plan.ts';
import { writeManifest } from '../control-plane/manifests.ts';
import { components, manifestFile, type Component } from '../control-plane/static-pods.ts';
import { recordGenerated } from '../node/generated-files.ts';
import { createFixture, nodeOf, plainKubeconfig, type NodeFixture } from '../testing/fixture.ts';
import { diffText, manifestChanges } from './plan.ts';
import { currentEndpoint, currentNodeName, type UpgradeContext } from './upgrade-context.ts';
import { upgradeStaticPods } from './upgrade-static-pods.ts';
import { upgradeTarget } from './version-policy.ts';

describe('the target version of an upgrade', () => {
  test.each([
    ['v1.36.2', '', 'v1.36.2'],
    ['v1.34.3', '', 'v1.34.3'],
    ['v1.34.3', 'v1.35.0', 'v1.35.6'],
    ['v1.35.4', 'v1.36.0', 'v1.36.2'],
    ['v1.36.2', 'v1.37.0', 'v1.37.0'],
    ['v1.37.0', '', 'v1.37.0'],
    ['v1.37.0', 'stable', 'v1.37.0'],
    ['v1.37.0', '1.36', 'v1.36.2'],
  ])('from %s with target %j: upgrades to %s', (current, requested, target) => {
    expect(upgradeTarget(current, requested)).toBe(target);
  });
  test.each([
    ['v1.36.2', 'v1.39.0', 'is higher than the kubeadm version "v1.38.0". Upgrade kubeadm first'],
    ['v1.39.1', '', 'downgrades are not supported'],
    ['v1.35.4', 'v1.37.0', 'kubeadm can upgrade only 1 minor version at a time'],
    ['v1.33.0', '', 'kubeadm can upgrade only 1 minor version at a time'],
    ['v1.34.3', 'v1.33.0', 'supports only the minor versions 1.34 to 1.38'],
    ['v1.36.2', 'v1.34.3', 'kubeadm can downgrade only 1 minor version at a time'],
  ])('from %s with target %j: is rejected', (current, requested, message) => {
    expect(() => upgradeTarget(current, requested)).toThrow(message);
  });
});

describe('static pods', () => {
  const clock = new SystemClock();
  const node = nodeOf();
  let fixture: NodeFixture;
  let api: FakeApiServer;
  let context: UpgradeContext;

  /** Returns the mirror pod of a running static pod. */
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
    fixture = createFixture();
    api = new FakeApiServer({ clock, random: new SeededRandom(1) });
    await api.start();
    await fixture.files.write('/etc/kubernetes/admin.conf', plainKubeconfig(api.url));
    for (const component of components) await writeManifest(component, node, newEtcdPlan(node), fixture.context);
    context = {
      ...fixture.context,
      clock,
      session: new ClusterSession({ ...fixture.context, clock, timeoutMs: 2000 }),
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
    fixture.remove();
  });

  /** Replaces a mirror pod at once, so that the upgrade's first look finds it, however short its timeout is. */
  const restart = (component: string): void => {
    api.change(pods, `kube-system/${component}-m-k8s`, (pod) => ({
      ...pod,
      metadata: { ...pod.metadata, annotations: { 'kubernetes.io/config.hash': 'after' } },
    }));
  };
  /** Replaces a manifest with that of another release. */
  const old = async (component: Component = 'kube-scheduler'): Promise<string> => {
    const file = manifestFile(component);
    const text = (await fixture.files.read(file)).replace(/cpu: \d+m/, 'cpu: 150m');
    await fixture.files.write(file, text);
    await recordGenerated(fixture.files, file, text);
    return text;
  };

  test('that are up to date are not touched, and have no diff', async () => {
    await upgradeStaticPods(context);
    expect(fixture.lines.filter((line) => line.includes('are equal, skipping upgrade'))).toHaveLength(4);
    expect(await diffText(context, 3)).toBe('');
    expect(await currentEndpoint(context)).toEqual(node.endpoint);
    expect(await currentNodeName(context)).toBe('m-k8s');
  });

  test('that differ appear in the diff, and are replaced once the kubelet runs the new ones', async () => {
    await old();
    expect((await manifestChanges(context)).map(({ component }) => component)).toEqual(['kube-scheduler']);
    expect(await diffText(context, 0)).toContain('-        cpu: 150m\n+        cpu: 100m\n');
    await mirror('kube-scheduler', 'before');
    const upgrade = upgradeStaticPods({
      ...context,
      printLine: (line) => {
        if (line.includes('Waiting for the kubelet')) restart('kube-scheduler');
      },
    });
    await upgrade;
    expect(await manifestChanges(context)).toEqual([]);
    const [backups = ''] = await fixture.files.list('/etc/kubernetes/tmp');
    expect(backups).toMatch(/^kubeadm-backup-manifests-\d{4}(-\d\d){5}$/);
    expect(await fixture.files.read(`/etc/kubernetes/tmp/${backups}/kube-scheduler.yaml`)).toContain('150m');
  });

  test.each([
    ['is restored if the old etcd does not come back', 'False', 'old format'],
    ['is kept if the old etcd comes back', 'True', 'new format'],
  ])("etcd's data is backed up, and %s", async (_, isOldReady, expected) => {
    const [file, data] = [manifestFile('etcd'), '/var/lib/etcd/etcd-0/member/wal/0.wal'];
    const manifest = await old('etcd');
    await fixture.files.write(data, 'old format');
    await mirror('etcd', 'before', isOldReady);
    const upgrade = upgradeStaticPods({
      ...context,
      printLine: (line) => {
        if (line.includes('Waiting for the kubelet')) writeFileSync(fixture.files.resolve(data), 'new format');
      },
    });
    await expect(upgrade).rejects.toThrow("couldn't upgrade control plane");
    expect([await fixture.files.read(file), await fixture.files.read(data)]).toEqual([manifest, expected]);
    const [backup] = await fixture.files.list('/etc/kubernetes/tmp');
    expect(await fixture.files.read(`/etc/kubernetes/tmp/${backup}/etcd-0/member/wal/0.wal`)).toBe('old format');
  });

  test('do not count as replaced while the old, unready pod still runs', async () => {
    await old();
    await mirror('kube-scheduler', 'before', 'False');
    const upgrade = upgradeStaticPods({
      ...context,
      printLine: (line) => {
        if (line.includes('Waiting for the kubelet')) void mirror('kube-scheduler', 'before');
      },
    });
    await expect(upgrade).rejects.toThrow("couldn't upgrade control plane");
  });

  test('are all rolled back if one fails to start, except etcd', async () => {
    const before: string[] = [];
    for (const component of components) {
      before.push(await old(component));
      await mirror(component, 'before');
    }
    const upgrade = upgradeStaticPods({
      ...context,
      printLine: (line) => {
        const [, moved] = /Moving new manifest to ".*\/(.*)\.yaml"/.exec(line) ?? [];
        if (moved !== undefined && moved !== 'kube-scheduler') restart(moved);
      },
    });
    await expect(upgrade).rejects.toThrow("couldn't upgrade control plane");
    const after = await Promise.all(components.map((component) => fixture.files.read(manifestFile(component))));
    expect(after.map((text, index) => text === before[index])).toEqual([false, true, true, true]);
  });

  test('are rolled back if the new ones fail to start', async () => {
    const text = await old();
    await mirror('kube-scheduler', 'before');
    await expect(upgradeStaticPods(context)).rejects.toThrow(
      "couldn't upgrade control plane. kubeadm has tried to recover everything into the earlier state",
    );
    expect(await fixture.files.read(manifestFile('kube-scheduler'))).toBe(text);
  });
});
