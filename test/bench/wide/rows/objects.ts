/** Requests to the API server, and the clients that send many of them. */
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { assert } from '../../../../pkg/base/assert.ts';
import { configMaps } from '../../../../pkg/client/resources.ts';
import { inParallel } from '../../../../pkg/cluster/host/in-parallel.ts';
import { helm, numbers, repeat, run, untilSuccess } from '../programs.ts';
import type { Rig } from '../rig.ts';
import { crdGroup, sampleConfigMap, writeCrds } from '../sample-files.ts';

const discard = { outputFile: '/dev/null' };

const configMapsPath = (namespace: string): string => `/api/v1/namespaces/${namespace}/configmaps`;

export async function measureKubectl(rig: Rig): Promise<void> {
  const commands = {
    version: ['version', '--client'],
    get: ['get', 'pods'],
    exec: ['exec', 'client', '--', 'true'],
    describe: ['describe', 'nodes'],
  };
  for (const [name, args] of Object.entries(commands)) {
    await rig.withBothKubectls(`kubectl/${name}`, `${args.join(' ')}, 10 times`, (kubectl) =>
      repeat(10, () => run([...kubectl, ...args])),
    );
  }
  const count = rig.recorder.sized(200);
  const items = numbers(count).map((index) => sampleConfigMap(`applied-${index}`));
  await writeFile('list.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await rig.withBothKubectls('kubectl/apply', `apply of ${count} new objects`, async (kubectl, tag) => {
    await rig.client.raw('POST', '/api/v1/namespaces', { metadata: { name: `apply-${tag}` } });
    await run([...kubectl, 'apply', `--namespace=apply-${tag}`, '--filename=list.json']);
  });
}

/** Changes one object `changes` times, and resolves when all watchers have seen the last change. */
async function fanOut({ client }: Rig, watchers: number, changes: number): Promise<void> {
  const key = { namespace: 'objects', name: 'object-0' };
  const { resourceVersion } = (await client.get(configMaps, key)).metadata;
  const watch = async (): Promise<void> => {
    for await (const { object } of client.watch(configMaps, { namespace: key.namespace, resourceVersion })) {
      if (object.data?.['change'] === `${changes - 1}`) return;
    }
    throw new Error('a watch has ended early');
  };
  const change = (index: number): Promise<unknown> =>
    client.patch(configMaps, key, { type: 'merge', body: { data: { change: `${index}` } } });
  await Promise.all([...numbers(watchers).map(watch), repeat(changes, change)]);
}

export async function measureObjects(rig: Rig): Promise<void> {
  const { recorder, client } = rig;
  const count = recorder.sized(2000);
  const inTurn = recorder.sized(300);
  const keyOf = (index: number): { namespace: string; name: string } => ({
    namespace: 'objects',
    name: `object-${index}`,
  });
  await rig.kubectl('create', 'namespace', 'objects');
  await recorder.step('objects/create', `${count} creates, 16 at once`, () =>
    inParallel(numbers(count), 16, (index) =>
      client.raw('POST', configMapsPath('objects'), sampleConfigMap(`object-${index}`)),
    ),
  );
  await recorder.row('objects/get', `${count} gets, 16 at once`, () =>
    inParallel(numbers(count), 16, (index) => client.get(configMaps, keyOf(index))),
  );
  await recorder.row('objects/patch', `${inTurn} patches in turn`, () =>
    repeat(inTurn, (index) =>
      client.patch(configMaps, keyOf(index), { type: 'strategic', body: { data: { b: 'c' } } }),
    ),
  );
  await recorder.row('objects/watch', `${inTurn} changes for 50 watchers`, () => fanOut(rig, 50, inTurn));
  const formats = { table: [], json: ['--output=json'], yaml: ['--output=yaml'], sorted: ['--sort-by=.metadata.name'] };
  for (const [name, flags] of Object.entries(formats)) {
    await rig.withBothKubectls(`objects/list-${name}`, [`get of ${count} objects`, ...flags].join(' '), (kubectl) =>
      run([...kubectl, 'get', 'configmaps', '--namespace=objects', ...flags], discard),
    );
  }
  await recorder.step('objects/namespace', `the deletion of a namespace with ${count} objects`, () =>
    rig.kubectl('delete', 'namespace', 'objects'),
  );
}

export async function measureWebhooks(rig: Rig): Promise<void> {
  const { recorder, client } = rig;
  const count = recorder.sized(300);
  const create = (name: string): Promise<{ readonly metadata: { readonly annotations?: object } }> =>
    client.raw('POST', configMapsPath('hooked'), sampleConfigMap(name));
  await rig.kubectl('create', 'namespace', 'hooked');
  await recorder.row('webhooks/none', `${count} creates in turn`, () =>
    repeat(count, (index) => create(`plain-${index}`)),
  );

  const urlPaths = { validatingwebhookconfigurations: '/validate', mutatingwebhookconfigurations: '/mutate' };
  for (const [resource, urlPath] of Object.entries(urlPaths)) {
    const webhook = {
      name: 'bench.example.com',
      clientConfig: {
        service: { namespace: 'default', name: 'server', path: urlPath },
        caBundle: await rig.serverCaBundle(),
      },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'hooked' } },
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
    };
    const configuration = { metadata: { name: 'bench' }, webhooks: [webhook] };
    await client.raw('POST', `/apis/admissionregistration.k8s.io/v1/${resource}`, configuration);
  }
  let attempts = 0;
  await untilSuccess(async () => {
    assert((await create(`probe-${attempts++}`)).metadata.annotations !== undefined, 'the webhook is called');
  });
  await recorder.row('webhooks/two', `${count} creates in turn, with two webhooks`, () =>
    repeat(count, (index) => create(`hooked-${index}`)),
  );
  await rig.kubectl('delete', Object.keys(urlPaths).join(','), 'bench');
}

export async function measureHelm({ recorder }: Rig): Promise<void> {
  const components = recorder.sized(30);
  const release = ['bench', '--namespace=chart'];
  const chart = [path.join(import.meta.dirname, '../chart'), `--set=components=${components}`];
  await recorder.step('helm/install', `helm install of ${3 * components} objects`, () =>
    run([helm, 'install', ...release, ...chart, '--create-namespace']),
  );
  await recorder.row('helm/upgrade', 'helm upgrade of them', () => run([helm, 'upgrade', ...release, ...chart]));
  await recorder.step('helm/uninstall', 'helm uninstall of them', () => run([helm, 'uninstall', ...release]));
}

async function readOpenApiV3({ client }: Rig): Promise<void> {
  // The index is JSON, but is served as plain text.
  const indexText = await client.raw<string>('GET', '/openapi/v3');
  const index = JSON.parse(indexText) as { paths: Record<string, { serverRelativeURL: string }> };
  for (const [name, { serverRelativeURL }] of Object.entries(index.paths)) {
    // Only Coxswain's side has this add-on.
    if (!name.includes('metrics.k8s.io'))
      await client.raw('GET', serverRelativeURL, undefined, { deadlineMs: 300_000 });
  }
}

export async function measureCrds(rig: Rig): Promise<void> {
  const { recorder } = rig;
  const count = recorder.sized(80);
  const last = `kind${count - 1}s.${crdGroup}`;
  const apply = ['apply', '--server-side', '--filename=crds'];
  await writeCrds('crds', count);
  await recorder.step('crds/create', `apply --server-side of ${count} CRDs, until they are established`, async () => {
    await rig.kubectl(...apply);
    // kubectl fails while the conditions of a new CRD are still null.
    await untilSuccess(() => rig.kubectl('wait', '--for=condition=Established', `crd/${last}`, '--timeout=5m'));
  });
  await recorder.row('crds/openapi-v2', 'OpenAPI v2 after that', () => rig.kubectl('get', '--raw=/openapi/v2'));
  await recorder.row('crds/openapi-v3', 'all OpenAPI v3 documents after that', () => readOpenApiV3(rig));
  await rig.withBothKubectls('crds/unchanged', `apply --server-side of ${count} unchanged CRDs`, (kubectl) =>
    run([...kubectl, ...apply]),
  );
  await rig.withBothKubectls('crds/discovery', 'api-resources', (kubectl) => run([...kubectl, 'api-resources']));
  await rig.withBothKubectls('crds/explain', 'explain --recursive', (kubectl) =>
    run([...kubectl, 'explain', '--recursive', last]),
  );
  await rig.withBothKubectls('crds/list', 'get crds', (kubectl) => run([...kubectl, 'get', 'crds']));
  await rig.withBothKubectls('crds/get-pods', `get pods beside ${count} CRDs, 10 times`, (kubectl) =>
    repeat(10, () => run([...kubectl, 'get', 'pods'])),
  );
}
