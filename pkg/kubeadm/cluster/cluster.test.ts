import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { sleep, SystemClock, VirtualClock } from '../../base/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import type { Secret } from '../../generated/types/core-v1.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import type { ApiObject, ObjectKey, Resource } from '../../client/resource.ts';
import { configMaps, deployments, ingressClasses, secrets, services } from '../../client/resources.ts';
import { kindRow } from '../../client/testing/kind-row.ts';
import { uploadCertificates } from './certificate-copies.ts';
import { createFixture, nodeOf, plainKubeconfig, startMs, type NodeFixture } from '../testing/fixture.ts';
import { addOns } from './add-ons.ts';
import { kubeProxyObjects, nodeNetworkObjects } from './node-daemons.ts';
import { waitFor } from '../connections/api.ts';
import { kubeadmConfigObjects } from './cluster-objects.ts';
import { dnsAddonObjects } from './dns-addon.ts';
import { keepChanges } from './preserve-changes.ts';
import { ClusterSession } from './session.ts';
import { shortDuration } from '../node/short-duration.ts';
import { randomToken, tokenCells, tokenFrom, tokenSecret } from './tokens.ts';
import { standardSnapshotClass } from './volume-snapshots.ts';

const clock = new SystemClock();
const node = nodeOf();

describe('tokens', () => {
  const token = {
    token: '123456.1234567890123456',
    usages: ['signing', 'authentication'],
    groups: ['system:bootstrappers:a'],
  };
  const text = (object: unknown, key: string): string | undefined => {
    const value = (object as { readonly data: Readonly<Record<string, string>> }).data[key];
    return value === undefined ? undefined : Buffer.from(value, 'base64').toString();
  };

  test('have an expiration only if they have a TTL', () => {
    expect(text(tokenSecret({ ...token, ttl: '0s' }, startMs), 'expiration')).toBeUndefined();
    expect(text(tokenSecret({ ...token, ttl: '24h' }, startMs), 'expiration')).toBe('2026-06-02T00:00:00Z');
  });

  test('are listed with the fields that they were created with', () => {
    const found = tokenFrom(tokenSecret({ ...token, ttl: '24h', description: 'x' }, startMs) as unknown as Secret);
    expect(found && tokenCells(found, startMs)).toEqual([
      token.token,
      '1d',
      '2026-06-02T00:00:00Z',
      'authentication,signing',
      'x',
      'system:bootstrappers:a',
    ]);
    expect(tokenFrom({ metadata: {} } as Secret)).toBeUndefined();
    // Math.random, behind `next`, is not a source for secrets.
    expect(randomToken({ bytes: (length) => Buffer.alloc(length) })).toBe('aaaaaa.aaaaaaaaaaaaaaaa');
    expect(randomToken(new SeededRandom(3))).toMatch(/^[a-z0-9]{6}\.[a-z0-9]{16}$/);
    expect([59_000, 3_599_000, 86_399_000, 364 * 86_400_000, 3650 * 86_400_000].map(shortDuration)).toEqual([
      '59s',
      '59m',
      '23h',
      '364d',
      '10y',
    ]);
  });
});

test('add-ons tolerate every taint and read their own configuration', () => {
  const objects = [...kubeProxyObjects(node, { metricsBindAddress: '0.0.0.0:1' }), ...nodeNetworkObjects(node)];
  const daemons = objects.filter(({ kind }) => kind === 'DaemonSet') as unknown as readonly {
    readonly spec: { readonly template: { readonly spec: { readonly tolerations: readonly object[] } } };
  }[];
  expect(daemons).toHaveLength(2);
  for (const { spec } of daemons) expect(spec.template.spec.tolerations).toEqual([{ operator: 'Exists' }]);
  expect(JSON.stringify(objects)).toContain('metricsBindAddress: 0.0.0.0:1');
});

test('kubectl drain can delete every add-on pod, because none has an emptyDir', () => {
  const deployments = addOns.flatMap(({ objects }) => objects(node)).filter(({ kind }) => kind === 'Deployment');
  expect(deployments.length).toBeGreaterThan(1);
  expect(JSON.stringify(deployments)).not.toContain('emptyDir');
});

describe('ClusterSession', () => {
  let fixture: NodeFixture;
  let server: FakeApiServer;
  let session: ClusterSession;
  const open = (dryRun: boolean): ClusterSession =>
    new ClusterSession({ files: fixture.files, clock, printLine: fixture.context.printLine, dryRun, timeoutMs: 2000 });

  beforeEach(async () => {
    fixture = createFixture();
    server = new FakeApiServer({ clock, random: new SeededRandom(1) });
    await server.start();
    await fixture.files.write('/etc/kubernetes/admin.conf', plainKubeconfig(server.url));
    session = open(false);
  });
  afterEach(async () => {
    session.close();
    await server.stop();
    fixture.remove();
  });

  test('writes the same objects twice, and reads its configuration back', async () => {
    const objects = [...kubeadmConfigObjects(node.cluster), ...dnsAddonObjects(node.cluster)];
    await session.apply(objects);
    await session.apply(objects);
    // The stored configuration names the default algorithm.
    expect(await session.clusterConfiguration()).toEqual(node.cluster);
  });

  test('creates a workload only after its ServiceAccount, so that its first pod is admitted', async () => {
    server.failNext(1, 500, 'InternalError', (method, path) => method === 'POST' && path.endsWith('/serviceaccounts'));
    await session.apply(dnsAddonObjects(node.cluster));
    const created = server.requests.filter((request) => /^POST .*\/(serviceaccounts|deployments)\b/.test(request));
    expect(created.at(-1)).toContain('/deployments');
  });

  test('updates an existing object even if the server rejects its creation as invalid', async () => {
    const objects = dnsAddonObjects(node.cluster).filter(({ kind }) => kind === 'Service');
    await session.apply(objects);
    server.failNext(1, 422, 'Invalid', (method) => method === 'POST');
    await session.apply(objects);
    expect(server.requests.at(-1)).toContain('PATCH /api/v1/namespaces/kube-system/services/kube-dns');
  });

  test('reapplies add-ons without reverting user changes', async () => {
    const objects = [...dnsAddonObjects(node.cluster), ...addOns.find(({ name }) => name === 'ingress')!.objects(node)];
    await session.apply(await keepChanges(session, objects));
    const [dns, ingress] = [
      { namespace: 'kube-system', name: 'coredns' },
      { namespace: 'kube-system', name: 'ingress' },
    ];
    const change = async <T extends ApiObject>(resource: Resource<T>, key: ObjectKey, body: object): Promise<void> => {
      await session.client.patch(resource, key, { type: 'merge', body });
    };
    await change(configMaps, dns, { data: { Corefile: 'corp.example:53 {}' } });
    await change(deployments, ingress, { spec: { replicas: 2, paused: true } });
    await change(services, ingress, { spec: { type: 'NodePort' } });
    await change(ingressClasses, { name: 'coxswain' }, { metadata: { annotations: null } });
    await session.apply(await keepChanges(session, objects));
    expect((await session.find(configMaps, dns))?.data).toEqual({ Corefile: 'corp.example:53 {}' });
    expect((await session.find(deployments, ingress))?.spec?.replicas).toBe(2);
    expect((await session.find(services, ingress))?.spec?.type).toBe('NodePort');
    expect((await session.find(ingressClasses, { name: 'coxswain' }))?.metadata.annotations).toBeUndefined();
  });

  test('needs the address announcer only without node-network', async () => {
    const { isNeeded } = addOns.find(({ name }) => name === 'address-announcer')!;
    expect(await isNeeded?.(session, nodeOf())).toBe(true);
    await session.apply(nodeNetworkObjects(node));
    expect(await isNeeded?.(session, nodeOf())).toBe(false);
  });

  test('does not let nodes join with the token that owns the certificates Secret', async () => {
    const context = { files: fixture.files, random: new SeededRandom(1), nowMs: startMs, dryRun: false };
    await uploadCertificates(session, node.cluster, 'ab'.repeat(32), context);
    const { items } = await session.client.list(secrets, { namespace: 'kube-system' });
    const tokens = items.flatMap((secret) => tokenFrom(secret) ?? []);
    expect(tokens).toEqual([
      expect.objectContaining({ usages: [], groups: [], expires: '2026-06-01T02:00:00Z' }) as object,
    ]);
  });

  test('waits until the kind of a CRD is served', async () => {
    const group = '/apis/snapshot.storage.k8s.io/v1';
    await server.stop();
    const row = { group: 'snapshot.storage.k8s.io', version: 'v1', plural: 'volumesnapshotclasses', namespaced: false };
    server = new FakeApiServer({ clock, random: new SeededRandom(1) }, [
      kindRow({ ...row, kind: 'VolumeSnapshotClass' }),
    ]);
    await server.start();
    await fixture.files.write('/etc/kubernetes/admin.conf', plainKubeconfig(server.url));
    server.failNext(2, 404, 'NotFound', (_, path) => path === group);
    await session.apply([standardSnapshotClass]);
    expect(server.requests.at(-1)).toBe(`POST ${group}/volumesnapshotclasses`);
  });

  test('prints the objects of a dry run, except secrets', async () => {
    const dry = open(true);
    await dry.apply([tokenSecret({ token: '123456.1234567890123456', usages: [], groups: [] }, startMs)]);
    expect(fixture.lines.join('\n')).toContain(
      '[dryrun] Would create Secret "bootstrap-token-123456" in namespace "kube-system"',
    );
    expect(fixture.lines.join('\n')).not.toContain(Buffer.from('1234567890123456').toString('base64'));
    expect(server.requests).toEqual([]);
  });

  test.each([
    [500, 'InternalError'],
    [503, 'ServiceUnavailable'],
  ])('retries a read that fails with status %d', async (status, reason) => {
    await session.apply(dnsAddonObjects(node.cluster));
    server.failNext(2, status, reason, (method) => method === 'GET');
    expect(await session.find(deployments, { namespace: 'kube-system', name: 'coredns' })).toBeDefined();
    expect(await session.find(deployments, { namespace: 'kube-system', name: 'other' })).toBeUndefined();
    server.failNext(1, 403, 'Forbidden', (method) => method === 'GET');
    await expect(session.find(deployments, { namespace: 'kube-system', name: 'x' })).rejects.toMatchObject({
      code: 'forbidden',
    });
  });

  test('names the missing object in its error', async () => {
    await expect(session.clusterConfiguration()).rejects.toThrow(
      'the ConfigMap kubeadm-config in kube-system does not exist: was this cluster created by kubeadm?',
    );
    writeFileSync(fixture.files.resolve('/etc/kubernetes/admin.conf'), '');
    await expect(open(false).clusterConfiguration()).rejects.toThrow('is empty');
  });
});

test('a timeout reports what was awaited and the last error', async () => {
  const wait = waitFor('the moon', () => Promise.reject(new Error('clouds')), { timeoutMs: 20, intervalMs: 5 });
  await expect(wait).rejects.toMatchObject({
    message: 'timed out after 0.02 s waiting for the moon',
    cause: new Error('clouds'),
  });
});

test.each([
  ['a slow server has most of its time for other things than our questions', 2500, [0, 7000, 14_000]],
  ['a server that takes a second to answer while it starts is asked again soon', 1000, [0, 1500, 3000]],
])('%s', async (_, responseMs, expected) => {
  const virtual = new VirtualClock();
  const begunMs: number[] = [];
  const wait = waitFor(
    'a slow server',
    async () => {
      begunMs.push(virtual.monotonicMs());
      await sleep(virtual, responseMs);
      return begunMs.length === 3 ? true : undefined;
    },
    { timeoutMs: 60_000, clock: virtual },
  );
  await virtual.advanceAsync(20_000);
  await wait;
  expect(begunMs).toEqual(expected);
});
