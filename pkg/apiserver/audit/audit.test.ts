import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import { nodeOutgoing } from '../outgoing/node-outgoing.ts';
import { HttpsPeer } from '../testdata/https-peer.ts';
import { buildAudit, type AuditConfig, type Auditor } from './audit.ts';
import { auditBufferBytesMax, BatchSink } from './batch.ts';
import type { AuditEvent } from './event.ts';
import { nodeDisk } from './node-disk.ts';
import { readPolicy } from './policy.ts';
import type { AuditRecord } from './record.ts';
import type { AuditDisk } from './rotating-file.ts';

const startMs = Date.parse('2026-03-01T12:00:00Z');
const policyOf = (rules: readonly object[], more: object = {}): object => ({
  kind: 'Policy',
  apiVersion: 'audit.k8s.io/v1',
  rules,
  ...more,
});
const attributes = (more: Partial<RequestAttributes> = {}): RequestAttributes => ({
  user: { name: 'alice', uid: '', groups: ['dev'], extra: {} },
  verb: 'get',
  resourceRequest: true,
  path: '/api/v1/namespaces/ns/pods/p',
  group: '',
  version: 'v1',
  resource: 'pods',
  subresource: '',
  namespace: 'ns',
  name: 'p',
  ...more,
});
const page = (url: string, more: Partial<RequestAttributes> = {}): RequestAttributes =>
  attributes({ resourceRequest: false, path: url, resource: '', namespace: '', name: '', version: '', ...more });
const batch = { bufferMax: 10, batchMax: 2, waitMs: 0 };

describe('the policy', () => {
  const level = (rules: readonly object[], requested: RequestAttributes): string =>
    readPolicy(policyOf(rules)).coverageOf(requested).level;
  test.each([
    [
      'the first rule that matches decides',
      [{ level: 'None', verbs: ['get'] }, { level: 'Request' }],
      attributes(),
      'None',
    ],
    ['no rule, no record', [{ level: 'Request', users: ['bob'] }], attributes(), 'None'],
    ['groups', [{ level: 'Request', userGroups: ['ops', 'dev'] }], attributes(), 'Request'],
    [
      'a namespace',
      [
        { level: 'Request', namespaces: ['other'] },
        { level: 'Metadata', namespaces: ['ns'] },
      ],
      attributes(),
      'Metadata',
    ],
    [
      'cluster scope is the empty namespace',
      [{ level: 'Request', namespaces: [''] }],
      attributes({ namespace: '', resource: 'nodes' }),
      'Request',
    ],
    [
      'a resource of a group',
      [
        { level: 'Request', resources: [{ group: 'apps' }] },
        { level: 'Metadata', resources: [{ group: '', resources: ['pods'] }] },
      ],
      attributes(),
      'Metadata',
    ],
    [
      'a resource is not its subresource',
      [{ level: 'Request', resources: [{ group: '', resources: ['pods'] }] }],
      attributes({ subresource: 'log' }),
      'None',
    ],
    [
      'all subresources',
      [{ level: 'Request', resources: [{ group: '', resources: ['pods/*'] }] }],
      attributes({ subresource: 'log' }),
      'Request',
    ],
    [
      'a resource with all its subresources',
      [{ level: 'Request', resources: [{ group: '', resources: ['pods/*'] }] }],
      attributes(),
      'Request',
    ],
    [
      'a resource of any group',
      [{ level: 'Request', resources: [{ group: '*', resources: ['pods'] }] }],
      attributes({ group: 'metrics.k8s.io' }),
      'Request',
    ],
    [
      'one subresource of all',
      [{ level: 'Request', resources: [{ group: '', resources: ['*/log'] }] }],
      attributes({ subresource: 'log' }),
      'Request',
    ],
    [
      'a name',
      [{ level: 'Request', resources: [{ group: '', resources: ['pods'], resourceNames: ['q'] }] }],
      attributes(),
      'None',
    ],
    ['a URL', [{ level: 'Request', nonResourceURLs: ['/healthz*'] }], page('/healthz/ping'), 'Request'],
    ['a URL is no resource', [{ level: 'Request', nonResourceURLs: ['*'] }], attributes(), 'None'],
  ])('%s', (_, rules, requested, want) => {
    expect(level(rules, requested)).toBe(want);
  });

  test.each([
    [{}, 'must hold a Policy'],
    [policyOf([]), '0 rules'],
    [policyOf([{ level: 'Loud' }]), 'rules[0].level: Unsupported value: "Loud"'],
    [policyOf([{ level: 'None', nonResourceURLs: ['healthz'] }]), 'must begin with a'],
    [policyOf([{ level: 'None', nonResourceURLs: ['/x'], namespaces: ['a'] }]), 'cannot apply to both'],
    [policyOf([{ level: 'None', omitStages: ['Late'] }]), 'Invalid value: "Late"'],
    [policyOf([{ level: 'None', users: 'alice' }]), 'rules[0].users: must be a list, not a string'],
    [policyOf([{ level: 'None', resources: ['events'] }]), 'rules[0].resources[0]: must be an object, not a string'],
    [policyOf([{ level: 'None', resources: { group: '' } }]), 'rules[0].resources: must be a list'],
    [policyOf([{ level: 'None', resources: [null] }]), 'rules[0].resources[0]: must be an object'],
    [policyOf([{ level: 'None' }], { omitManagedFields: 'true' }), 'omitManagedFields: must be a boolean'],
    [policyOf([{ level: 'None', resources: [{ group: 'apps/v1' }] }]), 'rules[0].resources[0].group: Invalid value'],
    [policyOf([{ level: 'None', resources: [{ resourceNames: ['a'] }] }]), 'requires at least one resource'],
  ])('rejects an invalid policy: %#', (policy, cause) => {
    expect(() => readPolicy(policy)).toThrow(cause);
  });

  test('an unknown field is ignored, with a warning', () => {
    const warnings: string[] = [];
    readPolicy(policyOf([{ level: 'None', verb: ['get'] }]), (text) => warnings.push(text));
    expect(warnings).toEqual([expect.stringContaining('rules[0].verb: unknown field')]);
  });
});

async function auditor(
  rules: readonly object[],
  more: Omit<AuditConfig, 'policyFile'>,
  { disk = nodeDisk, files = {} as Record<string, string>, clock = new VirtualClock(startMs) } = {},
): Promise<Auditor> {
  return buildAudit(
    { policyFile: 'policy', ...more },
    {
      clock,
      logger: silentLogger,
      outgoing: nodeOutgoing(),
      disk,
      readText: (name) => Promise.resolve(name === 'policy' ? JSON.stringify(policyOf(rules)) : (files[name] ?? '')),
    },
  );
}

function begin(one: Auditor, requested: RequestAttributes = attributes()): AuditRecord {
  return one.begin({
    auditId: 'id-1',
    attributes: requested,
    uri: '/api/v1/namespaces/ns/pods/p?x=1',
    headers: { 'user-agent': 'kubectl', 'x-forwarded-for': '192.0.2.1, nonsense' },
    remoteAddress: '::ffff:127.0.0.1',
    receivedAtMs: startMs,
  }) as AuditRecord;
}

const logOf = (file: string, more: object = {}): NonNullable<AuditConfig['log']> => ({
  mode: 'blocking',
  format: 'json',
  batch,
  rotation: { file, bytesMax: 0, backupsMax: 0, ageMsMax: 0, compress: false },
  ...more,
});

describe('the log', () => {
  let directory: string;
  beforeEach(() => {
    directory = temporaryDirectory('audit-');
  });
  const lines = (): string[] => readFileSync(path.join(directory, 'audit.log'), 'utf8').trimEnd().split('\n');

  test('has one line per stage, in the detail of the level', async () => {
    const one = await auditor([{ level: 'RequestResponse', omitManagedFields: true }], {
      log: logOf(path.join(directory, 'audit.log')),
    });
    const record = begin(one, attributes({ verb: 'create', name: '' }));
    await record.received();
    record.annotate('authorization.k8s.io/decision', 'allow');
    record.impersonate({ name: 'bob', uid: '', groups: ['g'], extra: {} });
    record.request({ kind: 'Pod', metadata: { name: 'p', managedFields: [{}] } });
    record.response({ kind: 'Pod', metadata: { name: 'p', uid: 'u', managedFields: [{}] } });
    await record.completed(201);
    const [first, last] = lines().map((line) => JSON.parse(line) as AuditEvent);
    expect(first).toEqual({
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level: 'RequestResponse',
      auditID: 'id-1',
      stage: 'RequestReceived',
      requestURI: '/api/v1/namespaces/ns/pods/p?x=1',
      verb: 'create',
      user: { username: 'alice', groups: ['dev'] },
      sourceIPs: ['192.0.2.1', '127.0.0.1'],
      userAgent: 'kubectl',
      objectRef: { resource: 'pods', namespace: 'ns', apiVersion: 'v1' },
      requestReceivedTimestamp: '2026-03-01T12:00:00.000000Z',
      stageTimestamp: '2026-03-01T12:00:00.000000Z',
    });
    expect(last).toMatchObject({
      stage: 'ResponseComplete',
      impersonatedUser: { username: 'bob', groups: ['g'] },
      objectRef: { resource: 'pods', namespace: 'ns', name: 'p', apiVersion: 'v1' },
      responseStatus: { metadata: {}, code: 201 },
      requestObject: { kind: 'Pod', metadata: { name: 'p' } },
      responseObject: { kind: 'Pod', metadata: { name: 'p', uid: 'u' } },
      annotations: { 'authorization.k8s.io/decision': 'allow' },
    });
    expect(JSON.stringify(last)).not.toContain('managedFields');
    expect(Object.keys(last as object).slice(-4)).toEqual([
      'responseObject',
      'requestReceivedTimestamp',
      'stageTimestamp',
      'annotations',
    ]);
  });

  test('omits bodies at level Metadata, and omitted stages; the legacy format is one line of text', async () => {
    const one = await auditor([{ level: 'Metadata', omitStages: ['RequestReceived'] }], {
      log: logOf(path.join(directory, 'audit.log'), { format: 'legacy' }),
    });
    const record = begin(one);
    await record.received();
    record.request({ metadata: { name: 'p' } });
    await record.completed(200);
    expect(lines()).toEqual([
      '2026-03-01T12:00:00.000000Z AUDIT: id="id-1" stage="ResponseComplete" ip="192.0.2.1" method="get" user="alice" groups="\\"dev\\"" as="<self>" asgroups="<lookup>" user-agent="kubectl" namespace="ns" uri="/api/v1/namespaces/ns/pods/p?x=1" response="200"',
    ]);
  });

  test('is rotated and compressed, and the oldest files are removed', async () => {
    const clock = new VirtualClock(startMs);
    const one = await auditor(
      [{ level: 'Metadata', omitStages: ['RequestReceived'] }],
      {
        log: logOf(path.join(directory, 'audit.log'), {
          rotation: {
            file: path.join(directory, 'audit.log'),
            bytesMax: 700,
            backupsMax: 2,
            ageMsMax: 0,
            compress: true,
          },
        }),
      },
      { clock },
    );
    for (let i = 0; i < 5; i++) {
      await begin(one).completed(200 + i);
      clock.advance(1000);
    }
    const names = readdirSync(directory).sort();
    expect(names).toEqual([
      'audit-2026-03-01T12-00-03.000.log.gz',
      'audit-2026-03-01T12-00-04.000.log.gz',
      'audit.log',
    ]);
    expect(gunzipSync(readFileSync(path.join(directory, names[1] as string))).toString()).toContain('"code":203');
    expect(lines()).toHaveLength(1);
  });

  test('must be writable at startup', async () => {
    await expect(auditor([{ level: 'Metadata' }], { log: logOf(directory) })).rejects.toThrow(
      '--audit-log-path: cannot write',
    );
  });

  test('drops events when the buffered ones reach the limit of bytes', async () => {
    const sent: AuditEvent[] = [];
    const send = (events: readonly AuditEvent[]): Promise<void> => Promise.resolve(void sent.push(...events));
    const sink = new BatchSink(
      send,
      { bufferMax: 10_000, batchMax: 10_000, waitMs: 1000 },
      { clock: new VirtualClock(), logger: silentLogger },
    );
    const event = { requestURI: 'a'.repeat(auditBufferBytesMax / 8) } as AuditEvent;
    for (let count = 0; count < 9; count++) await sink.record(event);
    await sink.close();
    expect(sent).toHaveLength(7);
  });

  test('fails a request only in strict mode, and only before it has started', async () => {
    const disk: AuditDisk = {
      ...nodeDisk,
      append: (_, bytes) => (bytes.length === 0 ? Promise.resolve() : Promise.reject(new Error('disk full'))),
      makeDirectory: () => Promise.resolve(),
    };
    const loose = await auditor([{ level: 'Metadata' }], { log: logOf('x/audit.log') }, { disk });
    await begin(loose).received();
    const strict = await auditor(
      [{ level: 'Metadata' }],
      { log: logOf('x/audit.log', { mode: 'blocking-strict' }) },
      { disk },
    );
    await expect(begin(strict).received()).rejects.toThrow('disk full');
    await begin(strict).completed(200);
  });

  test('records that the client disconnected before the response', async () => {
    const one = await auditor([{ level: 'Metadata' }], { log: logOf(path.join(directory, 'audit.log')) });
    await begin(one).closedEarly(true);
    expect(lines().map((line) => JSON.parse(line) as AuditEvent)).toMatchObject([
      { stage: 'ResponseStarted', responseStatus: { code: 200, message: 'Connection closed early' } },
      { stage: 'ResponseComplete' },
    ]);
  });

  test('records the latency of a slow request', async () => {
    const clock = new VirtualClock(startMs);
    const one = await auditor([{ level: 'Metadata' }], { log: logOf(path.join(directory, 'audit.log')) }, { clock });
    clock.advance(500);
    await begin(one).completed(200);
    clock.advance(1000);
    await begin(one).completed(200);
    expect(lines().map((line) => (JSON.parse(line) as AuditEvent).annotations)).toEqual([
      undefined,
      { 'apiserver.latency.k8s.io/total': '1.5s' },
    ]);
  });

  test('removes the bodies of an event that is too large', async () => {
    const one = await auditor([{ level: 'RequestResponse' }], {
      log: logOf(path.join(directory, 'audit.log'), { truncate: { eventBytesMax: 1000, batchBytesMax: 5000 } }),
    });
    const record = begin(one);
    record.response({ metadata: {}, data: { k: 'x'.repeat(2000) } });
    await record.completed(200);
    expect(JSON.parse(lines()[0] as string)).toMatchObject({ annotations: { 'audit.k8s.io/truncated': 'true' } });
    expect(lines()[0]).not.toContain('responseObject');
  });
});

describe('batches', () => {
  const event = (id: number): AuditEvent => ({ auditID: String(id) }) as unknown as AuditEvent;

  test('are sent when full or after a wait; events beyond the buffer are dropped', async () => {
    const clock = new VirtualClock();
    const sent: string[][] = [];
    const sink = new BatchSink(
      (events) => {
        sent.push(events.map(({ auditID }) => auditID));
        return Promise.resolve();
      },
      { bufferMax: 4, batchMax: 3, waitMs: 1000 },
      { clock, logger: silentLogger },
    );
    for (let i = 1; i <= 6; i++) await sink.record(event(i));
    await clock.advanceAsync(0);
    expect(sent[0]).toEqual(['1', '2', '3']);
    const before = sent.flat().length;
    await sink.record(event(7));
    await clock.advanceAsync(1000);
    expect(sent.flat().length).toBeGreaterThan(before);
    await sink.record(event(8));
    await sink.close();
    expect(sent.flat()).toContain('8');
  });

  test('are sent at a limited rate', async () => {
    const clock = new VirtualClock();
    const times: number[] = [];
    const sink = new BatchSink(
      () => {
        times.push(clock.nowMs());
        return Promise.resolve();
      },
      { bufferMax: 100, batchMax: 1, waitMs: 0, throttle: { perSecond: 10, burst: 2 } },
      { clock, logger: silentLogger },
    );
    for (let i = 0; i < 4; i++) await sink.record(event(i));
    await clock.advanceAsync(1000);
    expect(times).toEqual([0, 0, 100, 200]);
  });
});

test('batches can be sent at the same time', async () => {
  const clock = new VirtualClock();
  const sent: string[] = [];
  let response = (): void => undefined;
  const sink = new BatchSink(
    (events) => {
      sent.push(events[0]?.auditID ?? '');
      return new Promise((resolve) => {
        response = resolve;
      });
    },
    { bufferMax: 9, batchMax: 1, waitMs: 0, parallelMax: 2 },
    { clock, logger: silentLogger },
  );
  for (const auditID of ['1', '2', '3']) await sink.record({ auditID } as AuditEvent);
  await clock.advanceAsync(0);
  expect(sent).toEqual(['1', '2']);
  response();
  await clock.advanceAsync(0);
  expect(sent).toEqual(['1', '2', '3']);
});

test('the webhook gets event lists, with retries until it accepts them', async () => {
  const peer = await HttpsPeer.start();
  try {
    let rejections = 1;
    peer.handle = () => (rejections-- > 0 ? { status: 404, body: {} } : { status: 202, body: {} });
    const clock = new VirtualClock(startMs);
    const one = await auditor(
      [{ level: 'Metadata' }],
      {
        webhook: {
          configFile: 'hook',
          initialBackoffMs: 10_000,
          mode: 'batch',
          batch: { bufferMax: 10, batchMax: 2, waitMs: 30_000 },
        },
      },
      { clock, files: { hook: peer.kubeconfig({ token: 't' }) } },
    );
    const record = begin(one);
    await record.received();
    await record.completed(200);
    while (peer.requests.length < 2) {
      await new Promise<void>((resolve) => {
        setImmediate(resolve);
      });
      if (peer.requests.length === 1) clock.advance(1000);
    }
    expect(peer.requests[1]).toMatchObject({
      method: 'POST',
      headers: { authorization: 'Bearer t' },
      body: {
        kind: 'EventList',
        apiVersion: 'audit.k8s.io/v1',
        metadata: {},
        items: [{ stage: 'RequestReceived' }, { stage: 'ResponseComplete' }],
      },
    });
  } finally {
    await peer.stop();
  }
});
