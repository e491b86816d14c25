import { createServer, connect } from 'node:net';
import { PassThrough } from 'node:stream';
import type * as ClientNode from '@kubernetes/client-node';
import type { V1ConfigMap } from '@kubernetes/client-node';

/**
 * Runs the scenario with the official JavaScript client, whose entry file is the argument. Needs KUBECONFIG,
 * FORWARD_PORT and WALK, the namespace to use.
 */
async function walk(): Promise<void> {
  const client = (await import(process.argv[2] ?? '')) as typeof ClientNode;
  const namespace = process.env['WALK'] ?? '';
  const config = new client.KubeConfig();
  config.loadFromDefault();
  const core = config.makeApiClient(client.CoreV1Api);
  const say = (...words: readonly unknown[]): void => {
    process.stdout.write(`${words.join(' ')}\n`);
  };

  const { items } = await core.listNamespacedConfigMap({ namespace: 'large' });
  say(
    'list',
    items.length,
    items.reduce((sum, { data }) => sum + (data?.['text'] ?? '').length, 0),
  );

  const pages: number[] = [];
  let next: string | undefined;
  do {
    const page = await core.listNamespacedConfigMap({
      namespace: 'large',
      limit: 100,
      ...(next === undefined ? {} : { _continue: next }),
    });
    pages.push(page.items.length);
    next = page.metadata?._continue;
  } while (next !== undefined && next !== '');
  say('pages', ...pages);

  const { metadata } = await core.listNamespacedConfigMap({ namespace });
  const events: string[] = [];
  let wake = (): void => undefined;
  const watching = await new client.Watch(config).watch(
    `/api/v1/namespaces/${namespace}/configmaps`,
    { resourceVersion: metadata?.resourceVersion ?? '' },
    (type) => {
      events.push(type);
      wake();
    },
    () => undefined,
  );
  let seen = 0;
  const follow = async (): Promise<void> => {
    seen++;
    while (events.length < seen)
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
  };
  const name = 'a';
  const first = await core.createNamespacedConfigMap({ namespace, body: { metadata: { name }, data: { text: '1' } } });
  await follow();
  let patched: V1ConfigMap = first;
  for (const [type, body] of [
    [client.PatchStrategy.MergePatch, { data: { merge: '1' } }],
    [client.PatchStrategy.StrategicMergePatch, { data: { strategic: '1' } }],
    [client.PatchStrategy.JsonPatch, [{ op: 'add', path: '/data/json', value: '1' }]],
    [client.PatchStrategy.ServerSideApply, { apiVersion: 'v1', kind: 'ConfigMap', data: { apply: '1' } }],
  ] as const) {
    const fieldManager = type === client.PatchStrategy.ServerSideApply ? { fieldManager: 'walk' } : {};
    patched = await core.patchNamespacedConfigMap(
      { namespace, name, body, ...fieldManager },
      client.setHeaderOptions('Content-Type', type),
    );
    await follow();
  }
  say('patched', ...Object.keys(patched.data ?? {}).sort());

  const failure = async (call: Promise<unknown>): Promise<string> => {
    try {
      await call;
      return 'no error';
    } catch (err) {
      if (!(err instanceof client.ApiException)) throw err;
      return `${err.code} ${(JSON.parse(String(err.body)) as { readonly reason: string }).reason}`;
    }
  };
  say('conflict', await failure(core.replaceNamespacedConfigMap({ namespace, name, body: first })));
  await core.deleteNamespacedConfigMap({ namespace, name });
  await follow();
  say('watch', ...events);
  watching.abort();
  say('absent', await failure(core.readNamespacedConfigMap({ namespace, name })));

  const output = new PassThrough();
  const status = await new Promise<ClientNode.V1Status>((resolve, reject) => {
    const command = ['sh', '-c', 'read word; echo $word; exit 3'];
    const input = new PassThrough();
    input.end('hello\n');
    new client.Exec(config).exec('default', 'shell', 'c', command, output, output, input, false, resolve).catch(reject);
  });
  say('exec', String(output.read()).trim(), status.details?.causes?.[0]?.message);

  const port = Number(process.env['FORWARD_PORT']);
  const forward = new client.PortForward(config);
  const server = createServer((socket) => {
    void forward.portForward('default', 'shell', [port], socket, null, socket);
  }).listen(0, '127.0.0.1', () => {
    const address = server.address();
    const socket = connect({ host: '127.0.0.1', port: typeof address === 'object' ? (address?.port ?? 0) : 0 });
    socket.write('ping\n');
    socket.once('data', (data) => {
      say('forward', data.toString().trim());
      process.exit();
    });
  });
}

void walk();
