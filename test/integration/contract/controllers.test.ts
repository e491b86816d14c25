import { readFileSync } from 'node:fs';
import { signRequest } from '../../../pkg/base/pki/certificates.ts';
import { createSigningRequest } from '../../../pkg/base/pki/signing-requests.ts';
import { readJson } from '../../../pkg/api/decode/json-text.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { keepText, textOf } from '../../../pkg/base/json-text.ts';
import { at, itemsOf, nameOf, versionOf } from './read-field.ts';
import { clock, ContractServer } from './server.ts';
import { encodings, protobufType, type WireClient } from './wire-client.ts';

/**
 * The requests of kube-controller-manager and kube-scheduler: elections, events, tokens, reviews, certificates, scale,
 * bulk deletion, discovery.
 */

let server: ContractServer;
beforeAll(async () => {
  server = await ContractServer.start();
});
afterAll(async () => {
  await server.stop();
});

const now = (): string => new Date(clock.nowMs()).toISOString().replace('Z', '000Z');

describe.each(encodings)('in %s', (encoding) => {
  let client: WireClient;
  const name = (suffix: string): string => `${encoding}-${suffix}`;
  beforeAll(() => {
    client = server.client(encoding);
  });

  test('leader election: of two updates with the same resourceVersion only one succeeds', async () => {
    const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases';
    expect(await client.get(`${leases}/${name('election')}`)).toMatchObject({
      status: 404,
      object: { kind: 'Status', reason: 'NotFound' },
    });
    const spec = (holderIdentity: string, leaseTransitions: number): JsonObject => ({
      holderIdentity,
      leaseDurationSeconds: 15,
      acquireTime: now(),
      renewTime: now(),
      leaseTransitions,
    });
    const lease = (holder: string): JsonObject => ({
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: name('election'), namespace: 'kube-system' },
      spec: spec(holder, 0),
    });
    const [one, two] = await Promise.all([client.create(leases, lease('one')), client.create(leases, lease('two'))]);
    expect([one.status, two.status].sort()).toEqual([201, 409]);
    expect([one, two].find(({ status }) => status === 409)?.object).toMatchObject({ reason: 'AlreadyExists' });
    const held = (await client.get(`${leases}/${name('election')}`)).object;
    const take = (holder: string): JsonObject => ({ ...held, spec: spec(holder, 1) });
    const [renewed, taken] = await Promise.all([
      client.update(`${leases}/${name('election')}`, take('one')),
      client.update(`${leases}/${name('election')}`, take('two')),
    ]);
    expect([renewed.status, taken.status].sort()).toEqual([200, 409]);
    const winner = [renewed, taken].find(({ status }) => status === 200)?.object ?? {};
    expect(at(winner, 'spec', 'renewTime')).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z$/);
    expect(Number(versionOf(winner))).toBeGreaterThan(Number(versionOf(held)));
  });

  test('events: created once, then counted by patches, then a series', async () => {
    const events = '/api/v1/namespaces/default/events';
    const made = await client.create(events, {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: name('old.17a'), namespace: 'default' },
      involvedObject: { kind: 'Pod', namespace: 'default', name: 'p' },
      reason: 'Pulled',
      message: 'there',
      type: 'Normal',
      source: { component: 'kubelet', host: 'n' },
      firstTimestamp: '2026-01-01T00:00:00Z',
      lastTimestamp: '2026-01-01T00:00:00Z',
      count: 1,
    });
    expect(made.status).toBe(201);
    const counted = await client.patch(`${events}/${name('old.17a')}`, 'strategic-merge-patch', {
      count: 2,
      lastTimestamp: '2026-01-01T00:01:00Z',
    });
    expect(counted).toMatchObject({
      status: 200,
      object: { count: 2, firstTimestamp: '2026-01-01T00:00:00Z', lastTimestamp: '2026-01-01T00:01:00Z' },
    });
    const fresh = '/apis/events.k8s.io/v1/namespaces/default/events';
    const regarding = { apiVersion: 'v1', kind: 'Pod', namespace: 'default', name: 'p' };
    const one = await client.create(fresh, {
      apiVersion: 'events.k8s.io/v1',
      kind: 'Event',
      metadata: { name: name('new.17b'), namespace: 'default' },
      eventTime: '2026-01-01T00:00:00.000001Z',
      reportingController: 'default-scheduler',
      reportingInstance: 'default-scheduler-a',
      action: 'Binding',
      reason: 'Scheduled',
      regarding,
      note: 'placed',
      type: 'Normal',
    });
    expect(one).toMatchObject({ status: 201, object: { kind: 'Event', eventTime: '2026-01-01T00:00:00.000001Z' } });
    const series = await client.patch(`${fresh}/${name('new.17b')}`, 'strategic-merge-patch', {
      series: { count: 2, lastObservedTime: '2026-01-01T00:02:00.000000Z' },
    });
    expect(series).toMatchObject({
      status: 200,
      object: { series: { count: 2, lastObservedTime: '2026-01-01T00:02:00.000000Z' } },
    });
    // The same object, read through the other API group.
    expect(await client.get(`${events}/${name('new.17b')}`)).toMatchObject({
      object: {
        apiVersion: 'v1',
        reportingComponent: 'default-scheduler',
        message: 'placed',
        involvedObject: regarding,
        series: { count: 2 },
      },
    });
    const selected = await client.get(`${events}?fieldSelector=involvedObject.name%3Dp%2Creason%3DPulled`);
    expect(itemsOf(selected.object).map(nameOf)).toContain(name('old.17a'));
  });

  test('a service account token is created, reviewed and used', async () => {
    const accounts = '/api/v1/namespaces/default/serviceaccounts';
    const account = await client.create(accounts, {
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { name: name('robot') },
    });
    const requested = await client.create(`${accounts}/${name('robot')}/token`, {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenRequest',
      metadata: {},
      spec: { audiences: [], expirationSeconds: 3600 },
    });
    expect(requested).toMatchObject({
      status: 201,
      object: {
        kind: 'TokenRequest',
        apiVersion: 'authentication.k8s.io/v1',
        metadata: { name: name('robot'), namespace: 'default' },
      },
    });
    const token = String(at(requested.object, 'status', 'token'));
    expect(at(requested.object, 'status', 'expirationTimestamp')).toMatch(/^\d{4}-/);
    const review = await client.create('/apis/authentication.k8s.io/v1/tokenreviews', {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenReview',
      metadata: {},
      spec: { token },
    });
    const username = `system:serviceaccount:default:${name('robot')}`;
    expect(review).toMatchObject({
      status: 201,
      object: {
        kind: 'TokenReview',
        status: { authenticated: true, user: { username, uid: at(account.object, 'metadata', 'uid') } },
      },
    });
    const robot = server.clientWithToken(encoding, token);
    expect(await robot.get('/api/v1/nodes')).toMatchObject({
      status: 403,
      object: { kind: 'Status', reason: 'Forbidden' },
    });
    const self = await robot.create('/apis/authentication.k8s.io/v1/selfsubjectreviews', {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'SelfSubjectReview',
      metadata: {},
    });
    expect(self).toMatchObject({ status: 201, object: { status: { userInfo: { username } } } });
    const bad = await client.create('/apis/authentication.k8s.io/v1/tokenreviews', {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenReview',
      metadata: {},
      spec: { token: 'nothing' },
    });
    expect(at(bad.object, 'status', 'authenticated') ?? false).toBe(false);
  });

  test('a revision of a template is returned byte for byte; otherwise controllers would create new ones endlessly', async () => {
    const revisions = '/apis/apps/v1/namespaces/default/controllerrevisions';
    const sent =
      '{"spec":{"template":{"$patch":"replace","spec":{"containers":[{"args":["a\\u003cb \\u0026"],"name":"c"}],"nodeSelector":{"10":"x","9":"y"},"terminationGracePeriodSeconds":9223372036854775807}}}}';
    const data = keepText(readJson(sent) as JsonObject, sent);
    const made = await client.create(revisions, {
      apiVersion: 'apps/v1',
      kind: 'ControllerRevision',
      metadata: { name: name('template'), namespace: 'default' },
      data,
      revision: 1,
    });
    expect([made.status, textOf(made.object['data'])]).toEqual([201, sent]);
    const labelled = await client.patch(`${revisions}/${name('template')}`, 'strategic-merge-patch', {
      metadata: { labels: { a: 'b' } },
    });
    expect([labelled.status, textOf(labelled.object['data'])]).toEqual([200, sent]);
    const moved = await client.update(`${revisions}/${name('template')}`, { ...labelled.object, revision: 2 });
    expect([moved.status, textOf(moved.object['data'])]).toEqual([200, sent]);
    const listed = await client.get(revisions);
    expect(
      itemsOf(listed.object)
        .filter((item) => nameOf(item) === name('template'))
        .map((item) => textOf(item['data'])),
    ).toEqual([sent]);
  });

  test('access reviews', async () => {
    const review = (group: string, user: string): Promise<{ readonly object: JsonObject }> =>
      client.create('/apis/authorization.k8s.io/v1/subjectaccessreviews', {
        apiVersion: 'authorization.k8s.io/v1',
        kind: 'SubjectAccessReview',
        metadata: {},
        spec: { user, groups: [group], resourceAttributes: { verb: 'list', version: 'v1', resource: 'pods' } },
      });
    expect(await review('system:masters', 'root')).toMatchObject({
      status: 201,
      object: { kind: 'SubjectAccessReview', status: { allowed: true } },
    });
    expect((await review('', 'system:kube-scheduler')).object).toMatchObject({ status: { allowed: true } });
    expect((await review('', 'nobody')).object).toMatchObject({ status: { allowed: false } });
    const path = await client.create('/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectAccessReview',
      metadata: {},
      spec: { nonResourceAttributes: { path: '/metrics', verb: 'get' } },
    });
    expect(path.object).toMatchObject({ status: { allowed: true } });
  });

  test('a certificate is requested, approved, signed and retrieved', async () => {
    const requests = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
    const { csrPem } = await createSigningRequest({
      commonName: 'system:node:w1-k8s',
      organizations: ['system:nodes'],
    });
    const request = Buffer.from(csrPem).toString('base64');
    const made = await client.create(requests, {
      apiVersion: 'certificates.k8s.io/v1',
      kind: 'CertificateSigningRequest',
      metadata: { generateName: `${encoding}-csr-` },
      spec: {
        request,
        signerName: 'kubernetes.io/kube-apiserver-client-kubelet',
        usages: ['digital signature', 'client auth'],
      },
    });
    expect(made).toMatchObject({ status: 201, object: { spec: { request, username: expect.any(String) as unknown } } });
    const path = `${requests}/${nameOf(made.object)}`;
    const condition = { type: 'Approved', status: 'True', reason: 'AutoApproved', message: 'known' };
    const approved = await client.update(`${path}/approval`, { ...made.object, status: { conditions: [condition] } });
    expect(approved).toMatchObject({
      status: 200,
      object: { status: { conditions: [{ ...condition, lastUpdateTime: expect.any(String) as unknown }] } },
    });
    const { caFile, caKeyFile } = server.credentials;
    const authority = { certPem: readFileSync(caFile, 'utf8'), keyPem: readFileSync(caKeyFile, 'utf8') };
    const pem = await signRequest(authority, csrPem, {
      usages: ['client auth'],
      notBeforeMs: clock.nowMs(),
      notAfterMs: clock.nowMs() + 3_600_000,
    });
    const certificate = Buffer.from(pem).toString('base64');
    const signed = await client.update(`${path}/status`, {
      ...approved.object,
      status: { ...(approved.object['status'] as JsonObject), certificate },
    });
    expect(signed).toMatchObject({ status: 200, object: { status: { certificate } } });
    const watch = await client.watch(
      `${requests}?watch=true&fieldSelector=metadata.name%3D${nameOf(made.object)}&resourceVersion=${versionOf(approved.object)}`,
    );
    expect(await watch.next()).toMatchObject({ type: 'MODIFIED', object: { status: { certificate } } });
    watch.close();
  });

  test('scale through the subresource', async () => {
    const deployments = '/apis/apps/v1/namespaces/default/deployments';
    const labels = { app: name('scaled') };
    const made = await client.create(deployments, {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: name('scaled') },
      spec: {
        replicas: 1,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } },
      },
    });
    expect(made.status).toBe(201);
    const scale = await client.get(`${deployments}/${name('scaled')}/scale`);
    expect(scale).toMatchObject({
      status: 200,
      object: {
        kind: 'Scale',
        apiVersion: 'autoscaling/v1',
        spec: { replicas: 1 },
        status: { selector: `app=${name('scaled')}` },
      },
    });
    expect(
      await client.update(`${deployments}/${name('scaled')}/scale`, { ...scale.object, spec: { replicas: 3 } }),
    ).toMatchObject({ status: 200, object: { spec: { replicas: 3 } } });
    const after = (await client.get(`${deployments}/${name('scaled')}`)).object;
    expect(after).toMatchObject({ metadata: { generation: 2 }, spec: { replicas: 3 } });
    // The deployment controller updates the status; other changes in the same request are ignored.
    const status = await client.update(`${deployments}/${name('scaled')}/status`, {
      ...after,
      spec: { ...(after['spec'] as JsonObject), replicas: 9 },
      status: { observedGeneration: 2, replicas: 3 },
    });
    expect(status.object).toMatchObject({
      metadata: { generation: 2 },
      spec: { replicas: 3 },
      status: { observedGeneration: 2, replicas: 3 },
    });
    expect(await client.update(`${deployments}/${name('scaled')}/status`, after)).toMatchObject({ status: 409 });
  });

  test('deletion with preconditions, and by label selector', async () => {
    const maps = '/api/v1/namespaces/default/configmaps';
    const made = await client.create(maps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: name('victim') } });
    const options = (preconditions: JsonObject): JsonObject => ({
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      preconditions,
    });
    expect(
      await client.remove(`${maps}/${name('victim')}`, options({ uid: '00000000-0000-0000-0000-000000000000' })),
    ).toMatchObject({ status: 409, object: { reason: 'Conflict' } });
    expect(await client.remove(`${maps}/${name('victim')}`, options({ resourceVersion: '1' }))).toMatchObject({
      status: 409,
    });
    const uid = at(made.object, 'metadata', 'uid') ?? '';
    expect(
      await client.remove(`${maps}/${name('victim')}`, options({ uid, resourceVersion: versionOf(made.object) })),
    ).toMatchObject({ status: 200, object: { kind: 'Status', status: 'Success', details: { uid } } });
    for (let i = 0; i < 5; i++)
      await client.create(maps, {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: name(`bulk-${i}`), labels: { bulk: i < 4 ? encoding : 'other' } },
      });
    const removed = await client.remove(`${maps}?labelSelector=bulk%3D${encoding}`, {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      propagationPolicy: 'Background',
    });
    expect(removed).toMatchObject({ status: 200, object: { kind: 'ConfigMapList' } });
    expect(itemsOf(removed.object)).toHaveLength(4);
    expect(itemsOf((await client.get(`${maps}?labelSelector=bulk`)).object).map(nameOf)).toContain(name('bulk-4'));
  });

  test('foreground deletion with the requests of the garbage collector', async () => {
    const maps = '/api/v1/namespaces/default/configmaps';
    const owner = await client.create(maps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: name('owner') } });
    const reference = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      name: name('owner'),
      uid: at(owner.object, 'metadata', 'uid') ?? '',
      blockOwnerDeletion: true,
    };
    const owned = await client.create(maps, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: name('owned'), ownerReferences: [reference] },
    });
    const held = await client.remove(`${maps}/${name('owner')}`, {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      propagationPolicy: 'Foreground',
    });
    expect(held).toMatchObject({
      status: 200,
      object: {
        kind: 'ConfigMap',
        metadata: { finalizers: ['foregroundDeletion'], deletionTimestamp: expect.any(String) as unknown },
      },
    });
    const freed = await client.patch(`${maps}/${name('owned')}`, 'strategic-merge-patch', {
      metadata: {
        uid: at(owned.object, 'metadata', 'uid'),
        ownerReferences: [{ $patch: 'delete', uid: reference.uid }],
      },
    });
    expect(at(freed.object, 'metadata', 'ownerReferences')).toBeUndefined();
    expect(
      (
        await client.patch(`${maps}/${name('owner')}`, 'merge-patch', {
          metadata: { finalizers: null, resourceVersion: versionOf(held.object) },
        })
      ).status,
    ).toBe(200);
    expect((await client.get(`${maps}/${name('owner')}`)).status).toBe(404);
  });

  test('errors are returned in the requested encoding', async () => {
    const reply = await client.create('/api/v1/namespaces/default/configmaps', {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'Not_A_Name' },
    });
    expect(reply.headers['content-type']).toBe(encoding === 'json' ? 'application/json' : protobufType);
    expect(reply).toMatchObject({
      status: 422,
      object: {
        kind: 'Status',
        apiVersion: 'v1',
        status: 'Failure',
        reason: 'Invalid',
        details: { causes: [{ field: 'metadata.name' }] },
      },
    });
  });
});

describe('discovery', () => {
  const aggregated =
    'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList,application/json';

  test.each(['/api', '/apis'])('%s returns aggregated discovery on request, with an ETag', async (path) => {
    const client = server.client('json');
    const reply = await client.get(path, { accept: aggregated });
    expect(reply.headers['content-type']).toBe('application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList');
    expect(reply.object).toMatchObject({ kind: 'APIGroupDiscoveryList', apiVersion: 'apidiscovery.k8s.io/v2' });
    expect(itemsOf(reply.object).length).toBeGreaterThan(0);
    expect(reply.headers['etag']).toMatch(/^"[0-9A-F]{128}"$/i);
    expect(await client.get(path)).toMatchObject({
      object: { kind: path === '/api' ? 'APIVersions' : 'APIGroupList' },
    });
  });

  test('the same in protobuf', async () => {
    const client = server.client('protobuf');
    expect((await client.get('/apis')).object).toMatchObject({ kind: 'APIGroupList' });
    expect((await client.get('/api/v1')).object).toMatchObject({ kind: 'APIResourceList', groupVersion: 'v1' });
    expect((await client.get('/apis/apps/v1')).object).toMatchObject({
      kind: 'APIResourceList',
      groupVersion: 'apps/v1',
    });
  });

  test('the OpenAPI v2 document is available as protobuf', async () => {
    const client = server.client('json');
    const reply = await client.get('/openapi/v2', {
      accept: 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf',
    });
    expect(reply.status).toBe(200);
    expect(reply.headers['content-type']).toBe('application/com.github.proto-openapi.spec.v2.v1.0+protobuf');
    // Field 1 of the document: swagger "2.0".
    expect(reply.bytes.subarray(0, 5)).toEqual(Buffer.from([0x0a, 0x03, 0x32, 0x2e, 0x30]));
    const json = await client.get('/openapi/v2');
    expect(json.object).toMatchObject({ swagger: '2.0' });
    expect(String(json.headers['etag'] ?? '').replaceAll('"', '')).toMatch(/^[0-9A-F]{128}$/i);
  });
});
