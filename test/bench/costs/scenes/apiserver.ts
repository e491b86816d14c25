import { connect, type ClientHttp2Session } from 'node:http2';
import type { OpenScene, Scene } from '../scene.ts';
import { Audience } from './audience.ts';

const pods = '/api/v1/namespaces/default/pods';

const podText = (name: string): string =>
  JSON.stringify({
    metadata: { name, labels: { app: 'web' } },
    spec: {
      containers: [
        {
          name: 'web',
          image: 'nginx:1.22.1',
          ports: [{ containerPort: 80 }],
          resources: { requests: { cpu: '100m', memory: '64Mi' }, limits: { memory: '128Mi' } },
          readinessProbe: { httpGet: { path: '/', port: 80 } },
        },
      ],
    },
  });

const eventText = (name: string): string =>
  JSON.stringify({
    metadata: { name },
    involvedObject: { kind: 'Pod', namespace: 'default', name: 'web' },
    reason: 'Started',
    message: 'Container started',
    type: 'Normal',
  });

class Client {
  readonly #session: ClientHttp2Session;
  constructor(port: number, { ca, cert, key }: { readonly ca: string; readonly cert: string; readonly key: string }) {
    this.#session = connect(`https://127.0.0.1:${port}`, { ca, cert, key });
  }
  /** Resolves at the end of the response. Rejects on an error status. */
  send(method: string, path: string, body?: string, type = 'application/json'): Promise<void> {
    return new Promise((resolve, reject) => {
      const stream = this.#session.request({ ':method': method, ':path': path, 'content-type': type });
      let status = 0;
      stream.on('response', (headers) => (status = headers[':status'] ?? 0));
      stream.on('end', () => {
        if (status < 300) resolve();
        else reject(new Error(`${method} ${path} returned status ${status}`));
      });
      stream.on('error', reject);
      stream.resume();
      stream.end(body);
    });
  }
  /** Calls `onEvent` for each event. Resolves when the server has accepted the watch. */
  watch(path: string, onEvent: () => void): Promise<void> {
    return new Promise((resolve, reject) => {
      const stream = this.#session.request({ ':path': path });
      stream.once('response', () => resolve());
      stream.on('data', (chunk: Buffer) => {
        for (const byte of chunk) if (byte === 0x0a) onEvent();
      });
      stream.on('error', reject);
      stream.end();
    });
  }
  close(): void {
    this.#session.destroy();
  }
}

interface OpenServer {
  readonly client: Client;
  /** Uses its own connection, because the server allows 100 streams per connection. */
  readonly writer: Client;
  readonly close: () => Promise<void>;
}

async function openServer(): Promise<OpenServer> {
  const { TestServer } = await import('../../../../pkg/apiserver/testdata/api-server.ts');
  const { QuietClock } = await import('./quiet-clock.ts');
  const server = await new TestServer(undefined, new QuietClock()).start();
  const credentials = { ca: server.ca.certPem, cert: server.admin.certPem, key: server.admin.keyPem };
  const client = new Client(server.port, credentials);
  const writer = new Client(server.port, credentials);
  await client.send('POST', '/api/v1/namespaces', '{"metadata":{"name":"default"}}').catch(() => undefined);
  return {
    client,
    writer,
    close: () => {
      client.close();
      writer.close();
      return server.end();
    },
  };
}

export const apiServer: Scene = {
  program: 'kube-apiserver',
  among: 'pods and events',
  sizes: [50, 500],
  async open(size): Promise<OpenScene> {
    const { client, close } = await openServer();
    const events = '/api/v1/namespaces/default/events';
    for (let i = 0; i < size; i++) {
      await client.send('POST', pods, podText(`there-${i}`));
      await client.send('POST', events, eventText(`there-${i}`));
    }
    const patch = (n: number): string => JSON.stringify({ metadata: { annotations: { n: String(n) } } });
    return {
      close,
      works: [
        { name: 'create a pod', growthMax: 1.05, once: (n) => client.send('POST', pods, podText(`new-${n}`)) },
        { name: 'get a pod', growthMax: 1.05, once: () => client.send('GET', `${pods}/there-7`) },
        {
          name: 'patch a pod',
          growthMax: 1.05,
          once: (n) => client.send('PATCH', `${pods}/there-7`, patch(n), 'application/strategic-merge-patch+json'),
        },
        { name: 'record an event', growthMax: 1.05, once: (n) => client.send('POST', events, eventText(`new-${n}`)) },
        { name: 'list the pods', growthMax: 10, once: () => client.send('GET', `${pods}?resourceVersion=0`) },
        {
          name: 'delete a pod',
          growthMax: 1.05,
          once: (n) => client.send('DELETE', `${pods}/new-${n}?gracePeriodSeconds=0`),
        },
      ],
    };
  },
};

export const apiServerWatchers: Scene = {
  program: 'kube-apiserver',
  among: 'watchers',
  sizes: [10, 100],
  async open(size): Promise<OpenScene> {
    const { client, writer, close } = await openServer();
    const maps = '/api/v1/namespaces/default/configmaps';
    await client.send('POST', maps, '{"metadata":{"name":"map"}}');
    const audience = new Audience(size);
    // A watch starts with the current state of the object.
    const begun = audience.told();
    for (let i = 0; i < size; i++) await client.watch(`${maps}?watch=1&resourceVersion=0`, audience.heard);
    await begun;
    const change = async (n: number): Promise<void> => {
      const told = audience.told();
      const data = JSON.stringify({ data: { n: String(n) } });
      await writer.send('PATCH', `${maps}/map`, data, 'application/merge-patch+json');
      await told;
    };
    return { close, works: [{ name: 'tell all watchers of a change', growthMax: 10, once: change }] };
  },
};
