import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { readJson } from '../../api/decode/json-text.ts';
import { jsonText } from '../../base/json-text.ts';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import { startLiveServer, type LiveServer } from './testdata/live-server.ts';

interface Review {
  readonly apiVersion: string;
  readonly request: { readonly uid: string; readonly desiredAPIVersion: string; readonly objects: readonly Thing[] };
}

interface Thing {
  readonly apiVersion: string;
  readonly metadata: Record<string, unknown>;
  readonly spec?: { readonly color?: string; readonly colour?: string; readonly count?: number };
}

type Responder = (review: Review) => object;

const group = 'convert.example.com';
const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const v1 = `/apis/${group}/v1/namespaces/n/things`;
const v2 = `/apis/${group}/v2/namespaces/n/things`;

/** v1 has spec.color, v2 spec.colour. */
const rename: Responder = ({ apiVersion, request }) => ({
  kind: 'ConversionReview',
  apiVersion,
  response: {
    uid: request.uid,
    result: { status: 'Success' },
    convertedObjects: request.objects.map((object) => {
      const { color, colour, ...rest } = object.spec ?? {};
      const value = color ?? colour;
      const key = request.desiredAPIVersion.endsWith('v2') ? 'colour' : 'color';
      return {
        ...object,
        apiVersion: request.desiredAPIVersion,
        ...(object.spec === undefined ? {} : { spec: { ...rest, ...(value === undefined ? {} : { [key]: value }) } }),
      };
    }),
  },
});

let server: LiveServer;
let webhook: Server;
let result: Responder = rename;
const calls: { readonly count: number; readonly to: string; readonly version: string }[] = [];

beforeAll(async () => {
  const nowMs = Date.now();
  const life = { notBeforeMs: nowMs - 60_000, notAfterMs: nowMs + 3_600_000 };
  const ca = await createCa('webhooks', life.notBeforeMs, life.notAfterMs);
  const certificate = await createCertificate(ca, {
    commonName: 'converter',
    ipAddresses: ['127.0.0.1'],
    usages: ['server auth'],
    ...life,
  });
  webhook = createServer({ cert: certificate.certPem, key: certificate.keyPem }, (request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const review = readJson(Buffer.concat(chunks).toString()) as unknown as Review;
      calls.push({
        count: review.request.objects.length,
        to: review.request.desiredAPIVersion,
        version: review.apiVersion,
      });
      response.end(jsonText(result(review)));
    });
  });
  await new Promise<void>((resolve) => {
    webhook.listen(0, '127.0.0.1', resolve);
  });
  server = await startLiveServer();
  await server.send('POST', '/api/v1/namespaces', { body: { metadata: { name: 'n' } } });
  const version = (name: string, member: string, storage: boolean): object => ({
    name,
    served: true,
    storage,
    schema: {
      openAPIV3Schema: {
        type: 'object',
        properties: {
          spec: {
            type: 'object',
            properties: { [member]: { type: 'string', maxLength: 10 }, count: { type: 'integer' } },
          },
        },
      },
    },
    selectableFields: [{ jsonPath: `.spec.${member}` }],
  });
  const made = await server.send('POST', crds, {
    body: {
      metadata: { name: `things.${group}` },
      spec: {
        group,
        scope: 'Namespaced',
        names: { plural: 'things', kind: 'Thing' },
        versions: [version('v1', 'color', true), version('v2', 'colour', false)],
        conversion: {
          strategy: 'Webhook',
          webhook: {
            conversionReviewVersions: ['v9', 'v1'],
            clientConfig: {
              url: `https://127.0.0.1:${(webhook.address() as AddressInfo).port}/convert`,
              caBundle: Buffer.from(ca.certPem).toString('base64'),
            },
          },
        },
      },
    },
  });
  expect(made.status).toBe(201);
  await server.until(`${crds}/things.${group}`, ({ text }) => text.includes('InitialNamesAccepted'));
});

afterAll(async () => {
  await server.stop();
  webhook.closeAllConnections();
  await new Promise((resolve) => {
    webhook.close(resolve);
  });
});

beforeEach(() => {
  result = rename;
  calls.length = 0;
});

test('an integer beyond 2^53 passes through the webhook exactly', async () => {
  const spec = { colour: 'red', count: 9223372036854775807n };
  expect(
    (
      await server.send('POST', v2, {
        body: { apiVersion: `${group}/v2`, kind: 'Thing', metadata: { name: 'exact' }, spec },
      })
    ).status,
  ).toBe(201);
  expect((await server.send('GET', `${v1}/exact`)).body['spec']).toEqual({ color: 'red', count: 9223372036854775807n });
  expect((await server.send('DELETE', `${v1}/exact`)).status).toBe(200);
});

const thing = (name: string, version: string, spec: object): object => ({
  apiVersion: `${group}/${version}`,
  kind: 'Thing',
  metadata: { name },
  spec,
});
const merge = { 'content-type': 'application/merge-patch+json' };

test('objects written in one version can be read in the other, and are stored in the storage version', async () => {
  expect((await server.send('POST', v2, { body: thing('a', 'v2', { colour: 'red' }) })).body).toMatchObject({
    apiVersion: `${group}/v2`,
    spec: { colour: 'red' },
  });
  expect((await server.send('GET', `${v1}/a`)).body).toMatchObject({
    apiVersion: `${group}/v1`,
    spec: { color: 'red' },
  });
  expect(
    (
      await server.send('PATCH', `${v2}/a`, {
        body: { spec: { colour: 'blue' }, metadata: { labels: { l: '1' } } },
        headers: merge,
      })
    ).body,
  ).toMatchObject({ metadata: { generation: 2, labels: { l: '1' } }, spec: { colour: 'blue' } });
  expect(
    (await server.send('PATCH', `${v2}/a`, { body: { spec: { colour: 'much too long' } }, headers: merge })).body[
      'message'
    ],
  ).toContain('spec.colour: Too long');
  await server.send('POST', v1, { body: thing('b', 'v1', { color: 'green' }) });
  calls.length = 0;
  const list = await server.send('GET', `${v2}?fieldSelector=spec.colour%3Dgreen`);
  expect(
    (list.body['items'] as readonly { readonly metadata: { readonly name: string } }[]).map(
      ({ metadata }) => metadata.name,
    ),
  ).toEqual(['b']);
  expect(calls.every(({ version }) => version === 'apiextensions.k8s.io/v1')).toBe(true);
  calls.length = 0;
  await server.send('GET', v2);
  expect(calls).toEqual([]);
});

describe('managers of different versions', () => {
  const apply = (path: string, query: string, body: object): ReturnType<LiveServer['send']> =>
    server.send('PATCH', `${path}?${query}`, { body, headers: { 'content-type': 'application/apply-patch+yaml' } });

  test('conflict over a field that the webhook renames', async () => {
    await apply(`${v1}/owned`, 'fieldManager=old', thing('owned', 'v1', { color: 'red' }));
    const conflict = await apply(`${v2}/owned`, 'fieldManager=new', thing('owned', 'v2', { colour: 'blue' }));
    expect(conflict.body['message']).toBe('Apply failed with 1 conflict: conflict with "old": .spec.color');
    const forced = await apply(`${v2}/owned`, 'fieldManager=new&force=true', thing('owned', 'v2', { colour: 'blue' }));
    expect(forced.body['metadata']).toMatchObject({ managedFields: [{ manager: 'new' }] });
  });

  test('an apply removes the field that its manager applied under the former name', async () => {
    await apply(`${v1}/moved`, 'fieldManager=a', thing('moved', 'v1', { color: 'red', count: 1 }));
    const reply = await apply(`${v2}/moved`, 'fieldManager=a', thing('moved', 'v2', { count: 1 }));
    expect(reply.body['spec']).toEqual({ count: 1 });
  });

  test("an apply fails if a field does not fit another manager's version", async () => {
    await apply(`${v1}/unfit`, 'fieldManager=old', thing('unfit', 'v1', { count: 1 }));
    result = (review) => {
      const { request, apiVersion } = review;
      const convertedObjects = request.objects.map((object) => ({ ...object, apiVersion: request.desiredAPIVersion }));
      const response = { uid: request.uid, result: { status: 'Success' }, convertedObjects };
      return { kind: 'ConversionReview', apiVersion, response };
    };
    const reply = await apply(`${v2}/unfit`, 'fieldManager=new', thing('unfit', 'v2', { colour: 'blue' }));
    expect(reply.status).toBe(500);
    expect(reply.body['message']).toBe('failed to convert new object: .spec.colour: field not declared in schema');
  });
});

test('an invalid response is reported with its cause', async () => {
  await server.send('POST', v1, { body: thing('c', 'v1', { color: 'red' }) });
  const failing = async (next: Responder, name: string): Promise<unknown> => {
    await server.send('POST', v1, { body: thing(name, 'v1', { color: 'red' }) });
    result = next;
    const reply = await server.send('GET', `${v2}/${name}`);
    result = rename;
    return [reply.status, reply.body['message']];
  };
  const kind = `${group}/v1, Kind=Thing`;
  expect(
    await failing(
      ({ apiVersion, request }) => ({
        kind: 'ConversionReview',
        apiVersion,
        response: { uid: request.uid, result: { status: 'Failure', message: 'no colours today' } },
      }),
      'd',
    ),
  ).toEqual([500, `conversion webhook for ${kind} failed: no colours today`]);
  expect(
    await failing(
      ({ apiVersion }) => ({
        kind: 'ConversionReview',
        apiVersion,
        response: { uid: 'other', result: { status: 'Success' } },
      }),
      'e',
    ),
  ).toEqual([500, expect.stringContaining(`conversion webhook for ${kind} failed: expected response.uid=`)]);
  expect(
    await failing(
      ({ apiVersion, request }) => ({
        kind: 'ConversionReview',
        apiVersion,
        response: { uid: request.uid, result: { status: 'Success' }, convertedObjects: [] },
      }),
      'f',
    ),
  ).toEqual([500, `conversion webhook for ${kind} returned 0 objects, expected 1`]);
  expect(
    await failing((review) => {
      const done = rename(review) as { readonly response: { readonly convertedObjects: readonly Thing[] } };
      return {
        ...done,
        response: {
          ...done.response,
          convertedObjects: done.response.convertedObjects.map((object) => ({
            ...object,
            metadata: { ...object.metadata, uid: 'forged' },
          })),
        },
      };
    }, 'g'),
  ).toEqual([500, expect.stringContaining('metadata.uid must not change')]);
});

test('an unreachable webhook is reported with the cause', async () => {
  await server.send('PATCH', `${crds}/things.${group}`, {
    headers: { 'content-type': 'application/json-patch+json' },
    body: [
      {
        op: 'replace',
        path: '/spec/conversion/webhook/clientConfig',
        value: { service: { namespace: 'n', name: 'converter', path: '/convert' } },
      },
    ],
  });
  const reply = await server.until(`${v2}/a`, ({ status }) => status === 500);
  expect(reply.body['message']).toBe(
    `conversion webhook for ${group}/v1, Kind=Thing failed: Post "https://converter.n.svc:443/convert?timeout=30s": service "converter" not found`,
  );
  expect((await server.send('GET', `${v1}/a`)).status).toBe(200);
});
