import { setTimeout as delay } from 'node:timers/promises';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { ApiConnection } from './api.ts';
import { podText, protobufAccept, tableAccept, type Target } from './workloads.ts';

const clients = 16;
const triesMax = 10;
/** BENCH_SHARE: the part of the full load to run, 1 for all of it. */
const share = Number(process.env['BENCH_SHARE'] ?? 1);
const counts = {
  namespaces: 50 * share,
  definitions: 60 * share,
  pods: 1000 * share,
  largeMaps: 100 * share,
  events: 20_000 * share,
};
const metadataAccept = `${protobufAccept};as=PartialObjectMetadata;g=meta.k8s.io;v=v1`;

type RequestOptions = (method: string, path: string, body?: JsonObject | string, type?: string) => Promise<number>;

/**
 * Puts a load on an API server that resembles a test suite, for about a minute, and removes all objects it created.
 * Calls `done` after each part.
 */
export async function runLoad(target: Target, done: (name: string) => void): Promise<void> {
  const connection = new ApiConnection(target.port, target.caFile, target.token);
  const request: RequestOptions = async (method, path, body, type = 'application/json') => {
    for (let tries = 1; ; tries++) {
      const { status, text } = await connection.request({
        method,
        path,
        type,
        keep: true,
        ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
      });
      if (status < 300 || status === 404 || (status === 409 && tries > 1)) return status;
      // Retries when etcd is slow, so that the load stays the same.
      if (status < 500 || tries === triesMax)
        throw new Error(`${method} ${path} returned status ${status}: ${text.slice(0, 300)}`);
      await delay(1000);
    }
  };
  const watches = new ApiConnection(target.port, target.caFile, target.token);
  for (const path of ['/api/v1/pods', '/api/v1/configmaps', '/api/v1/events']) {
    for (const accept of ['application/json', protobufAccept, tableAccept, metadataAccept])
      await watches.watch(`${path}?watch=1&allowWatchBookmarks=true`, () => undefined, accept);
  }
  const parts: Readonly<Record<string, () => Promise<void>>> = {
    namespaces: () =>
      many(counts.namespaces, (i) => request('POST', '/api/v1/namespaces', { metadata: { name: `load-${i}` } })),
    'custom kinds': () => many(counts.definitions, (i) => customKind(request, i)),
    pods: () => many(counts.pods, (i) => pod(request, i)),
    'large ConfigMaps': () => many(counts.largeMaps, (i) => largeMap(request, i)),
    events: () => many(counts.events, (i) => event(request, i)),
    'all removed': () => remove(request),
  };
  for (const [name, run] of Object.entries(parts)) {
    await run();
    done(name);
  }
  watches.close();
  connection.close();
}

async function many(count: number, one: (i: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  await Promise.all(
    Array.from({ length: clients }, async () => {
      while (next < count) await one(next++);
    }),
  );
}

/** Creates a CRD, uses it, reads it in both OpenAPI documents, and deletes it. */
async function customKind(request: RequestOptions, i: number): Promise<void> {
  const [group, plural, kind] = [`g${i}.load.example`, `things${i}`, `Thing${i}`];
  const fields = Object.fromEntries(
    Array.from({ length: 100 }, (_, n) => [
      `field${n}`,
      { type: 'string', description: `The field ${n} of ${kind}.`, pattern: `^[a-z]{1,${n + 1}}$` },
    ]),
  );
  const definition = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  await request('POST', definition, {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural, kind, singular: plural.slice(0, -1), listKind: `${kind}List` },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          schema: {
            openAPIV3Schema: {
              type: 'object',
              properties: {
                spec: {
                  type: 'object',
                  properties: fields,
                  'x-kubernetes-validations': [{ rule: '!has(self.field1) || self.field1 != self.field2' }],
                },
              },
            },
          },
        },
      ],
    },
  });
  const objects = `/apis/${group}/v1/namespaces/load-${i % counts.namespaces}/${plural}`;
  while ((await request('GET', objects)) === 404) await delay(20);
  await request('POST', objects, {
    apiVersion: `${group}/v1`,
    kind,
    metadata: { name: 'one' },
    spec: { field1: 'a', field2: 'b' },
  });
  await request('GET', `/openapi/v3/apis/${group}/v1`);
  if (i % 10 === 0) await request('GET', '/openapi/v2');
  await request('DELETE', `${definition}/${plural}.${group}`);
}

async function pod(request: RequestOptions, i: number): Promise<void> {
  const pods = `/api/v1/namespaces/load-${i % counts.namespaces}/pods`;
  await request('POST', pods, podText(`p${i}`).replace('"namespace":"default",', ''));
  for (const phase of ['Pending', 'Running', 'Succeeded']) {
    await request(
      'PATCH',
      `${pods}/p${i}/status`,
      {
        status: {
          phase,
          conditions: [
            {
              type: 'Ready',
              status: phase === 'Running' ? 'True' : 'False',
              lastTransitionTime: '2026-01-01T00:00:00Z',
            },
          ],
        },
      },
      'application/strategic-merge-patch+json',
    );
  }
  await request('DELETE', `${pods}/p${i}`, { kind: 'DeleteOptions', apiVersion: 'v1', gracePeriodSeconds: 0 });
}

async function largeMap(request: RequestOptions, i: number): Promise<void> {
  const map = `/api/v1/namespaces/load-${i % counts.namespaces}/configmaps`;
  await request('POST', map, { metadata: { name: `large-${i}` }, data: { text: 'x'.repeat(500_000) } });
  for (const word of ['a', 'b'])
    await request('PATCH', `${map}/large-${i}`, { data: { word } }, 'application/merge-patch+json');
  await request('DELETE', `${map}/large-${i}`);
}

function event(request: RequestOptions, i: number): Promise<number> {
  const namespace = `load-${i % counts.namespaces}`;
  return request('POST', `/api/v1/namespaces/${namespace}/events`, {
    metadata: { name: `e${i}` },
    involvedObject: { kind: 'Pod', namespace, name: `p${i % counts.pods}`, apiVersion: 'v1' },
    reason: 'Pulled',
    type: 'Normal',
    count: 1,
    message: `Container image "nginx:1.22.1" already present on machine, for the ${i}th time`,
    source: { component: 'kubelet', host: 'w1-k8s' },
    firstTimestamp: '2026-01-01T00:00:00Z',
    lastTimestamp: '2026-01-01T00:00:00Z',
  });
}

async function remove(request: RequestOptions): Promise<void> {
  await many(counts.namespaces, async (i) => {
    const namespace = `/api/v1/namespaces/load-${i}`;
    for (const plural of ['events', 'configmaps', 'pods']) await request('DELETE', `${namespace}/${plural}`);
    await request('DELETE', namespace);
    // No controller is running that would finalize the namespace.
    await request('PUT', `${namespace}/finalize`, {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: `load-${i}` },
      spec: { finalizers: [] },
    });
  });
}
