import { Client, credentials } from '@grpc/grpc-js';
import { describeWith, hostFeature } from '../../../pkg/base/testing/host-features.ts';
import { withoutPorts } from './etcdctl-run.ts';
import { httpRequests, absentMetrics, type HttpStep } from './http-scenario.ts';
import { TestServer } from './test-servers.ts';
import { tools35 } from './test-tools.ts';

const differences = (
  pairs: readonly { readonly requested: string; readonly real: string; readonly ours: string }[],
): string =>
  pairs
    .filter(({ real, ours }) => real !== ours)
    .map(({ requested, real, ours }) => `${requested}\n--- real\n${real}\n--- ours\n${ours}`)
    .join('\n\n');

/** Removes differences in the order of fields, in whitespace and in ids. */
function canonical(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(canonical);
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(
    Object.entries(value)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, one]) => [
        name,
        /^(cluster_id|member_id|raft_term|ID|leader|token)$/.test(name) ? name : canonical(one),
      ]),
  );
}

function comparable(text: string, server: TestServer): string {
  const lines = text
    .trim()
    .split('\n')
    .map((line) => {
      try {
        return JSON.stringify(canonical(JSON.parse(line) as unknown));
      } catch {
        return line;
      }
    });
  return withoutPorts(lines.join('\n'), server);
}

/** Compares with Debian's etcd 3.5. */
describeWith(hostFeature('etcd 3.5', tools35.present))('the HTTP gateway compared with that of etcd 3.5', () => {
  let real: TestServer;
  let ours: TestServer;
  let tokens: Map<TestServer, string>;
  const both = <T>(request: (server: TestServer) => Promise<T>): Promise<[T, T]> =>
    Promise.all([request(real), request(ours)]);
  beforeAll(async () => {
    [real, ours] = await Promise.all([
      TestServer.start('real', [], 'http', tools35),
      TestServer.start('ours', ['--bcrypt-cost', '6']),
    ]);
    tokens = new Map();
  });
  afterAll(async () => {
    await Promise.all([real, ours].map((server) => server?.destroy()));
  });

  async function request(server: TestServer, step: HttpStep): Promise<string> {
    const headers =
      step.token === undefined ? {} : { authorization: step.token === 'own' ? (tokens.get(server) ?? '') : step.token };
    const body =
      step.body === undefined ? {} : { body: typeof step.body === 'string' ? step.body : JSON.stringify(step.body) };
    const response = await fetch(`http://${server.endpoint}${step.path}`, {
      method: step.method ?? (step.body === undefined ? 'GET' : 'POST'),
      headers,
      ...body,
    });
    const text = await response.text();
    const token = /"token":\s*"([^"]+)"/.exec(text)?.[1];
    if (token !== undefined) tokens.set(server, token);
    const head = `${response.status} ${response.headers.get('content-type')} ${response.headers.get('www-authenticate') ?? ''} ${response.headers.get('grpc-metadata-content-type') ?? ''}`;
    return step.compare === 'status' ? head : `${head}\n${comparable(text, server)}`;
  }

  test('unary requests', async () => {
    const pairs = [];
    for (const step of httpRequests) {
      const [reported, printed] = await both((server) => request(server, step));
      pairs.push({ requested: `${step.path} ${JSON.stringify(step.body)}`, real: reported, ours: printed });
    }
    expect(differences(pairs)).toBe('');
  });

  test('a watch', async () => {
    const [reported, printed] = await both(async (server) => {
      const over = new AbortController();
      const body = [
        '{"create_request":{"key":"dw==","range_end":"eA==","prev_kv":true,"watch_id":"5"}}',
        '{"create_request":{"key":"dw==","watch_id":"5"}}',
      ].join('\n');
      const response = await fetch(`http://${server.endpoint}/v3/watch`, { method: 'POST', body, signal: over.signal });
      const lines: string[] = [];
      let wrote = false;
      const put = (value: string): Promise<unknown> =>
        fetch(`http://${server.endpoint}/v3/kv/put`, { method: 'POST', body: `{"key":"dw==","value":"${value}"}` });
      try {
        let text = '';
        for await (const chunk of response.body as unknown as AsyncIterable<Uint8Array>) {
          text += Buffer.from(chunk).toString();
          lines.splice(0, lines.length, ...text.split('\n').filter((line) => line !== ''));
          if (!wrote && lines.length >= 2) {
            wrote = true;
            await put('MQ==');
            await put('Mg==');
          }
          if (text.includes('"Mg=="')) break;
        }
      } finally {
        over.abort();
      }
      return `${response.status} ${response.headers.get('content-type')}\n${comparable(lines.join('\n'), server)}`;
    });
    expect(printed).toBe(reported);
  });

  test('gRPC health checks', async () => {
    const [reported, printed] = await both(async (server) => {
      const client = new Client(server.endpoint, credentials.createInsecure());
      const request = (method: string, name: string): Promise<string> =>
        new Promise((resolve) => {
          const [path, encode, decode] = [
            `/grpc.health.v1.Health/${method}`,
            (text: string) => Buffer.from(text === '' ? '' : `\n${String.fromCharCode(text.length)}${text}`),
            (bytes: Buffer) => bytes.toString('hex'),
          ] as const;
          if (method === 'Check')
            client.makeUnaryRequest(path, encode, decode, name, (err, status) => resolve(err?.message ?? status ?? ''));
          else {
            const stream = client.makeServerStreamRequest(path, encode, decode, name).on('error', () => undefined);
            stream.once('data', (status: string) => {
              resolve(status);
              stream.cancel();
            });
          }
        });
      const responses = await Promise.all(
        ['Check', 'Watch'].flatMap((method) => ['', 'nobody'].map((name) => request(method, name))),
      );
      client.close();
      return responses;
    });
    expect(printed).toEqual(reported);
    expect(printed).toEqual(['0801', '5 NOT_FOUND: unknown service', '0801', '0803']);
  });

  test("has every metric of upstream's etcd, or a reason for its absence", async () => {
    const [theirs, own] = await both(async (server) => {
      await fetch(`http://${server.endpoint}/v3/kv/put`, { method: 'POST', body: '{"key":"bQ=="}' });
      const text = await (await fetch(`http://${server.endpoint}/metrics`)).text();
      return new Map([...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name = '', type = '']) => [name, type]));
    });
    const reasons = absentMetrics.map(([pattern]) => pattern);
    expect(
      [...theirs.keys()].filter((name) => !own.has(name) && !reasons.some((pattern) => pattern.test(name))),
    ).toEqual([]);
    // The list contains no metric that exists.
    expect(
      [...own.keys()].filter((name) => name.startsWith('etcd_') && reasons.some((pattern) => pattern.test(name))),
    ).toEqual([]);
    expect([...theirs].filter(([name, type]) => own.has(name) && own.get(name) !== type)).toEqual([]);
  });
});
