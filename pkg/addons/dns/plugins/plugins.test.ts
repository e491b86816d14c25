import { describe, expect, test } from '@jest/globals';
import { decode, encode } from 'dns-packet';
import { VirtualClock } from '../../../base/clock.ts';
import { SeededRandom } from '../../../base/random.ts';
import { readBlocks } from '../corefile/blocks.ts';
import { serverConfigs, type ServerConfig } from '../corefile/server-config.ts';
import { failedReply, type DnsRecord, type Query, type Reply } from '../message.ts';
import { cachePlugin } from './cache.ts';
import { Forwarder, type QueryUpstream } from './forward.ts';
import { hostsPlugin, HostsTable } from './hosts.ts';
import { LoopCheck } from './loop.ts';
import { rewritePlugin } from './rewrite.ts';

function config(lines: string): ServerConfig {
  const [row] = serverConfigs(
    readBlocks({ file: 'Corefile', text: `. {\n${lines}\n}` }, { environment: {}, importFiles: () => [] }),
    { defaultPort: 53, readNameservers: (file) => (file === '/offline' ? [] : undefined) },
  );
  return row as ServerConfig;
}

function query(name: string, type = 'A'): Query {
  return {
    question: { name, type, class: 'IN' },
    name: name.toLowerCase(),
    transport: 'udp',
    client: '',
    recursionDesired: true,
    checkingDisabled: false,
    dnssecOk: false,
  };
}

function found(name: string, ttl: number, data = '192.0.2.1'): Reply {
  return {
    rcode: 'NOERROR',
    authoritative: false,
    answers: [{ type: 'A', name, ttl, data }],
    authorities: [],
    additionals: [],
  };
}

describe('cache', () => {
  const clock = new VirtualClock();
  const metrics = { count: () => undefined, followSize: () => undefined };

  test('caches an answer for its TTL, reduces the TTL, and reports how long the bytes can be reused', () => {
    let requested = 0;
    const resolve = cachePlugin(
      config('cache 30').cache as never,
      clock,
      metrics,
    )((row) => {
      requested++;
      return found(row.question.name, 60);
    });
    void resolve(query('a.example'));
    clock.advance(10_500);
    const reply = resolve(query('A.example')) as Reply;
    expect(reply.answers).toMatchObject([{ name: 'A.example', ttl: 20 }]);
    expect((reply.freshness?.untilMs ?? 0) - clock.monotonicMs()).toBe(500);
    expect(requested).toBe(1);
    clock.advance(20_000);
    void resolve(query('a.example'));
    expect(requested).toBe(2);
  });

  test('does not cache answers with invalidation tokens or of disabled zones', () => {
    let requested = 0;
    const live = cachePlugin(
      config('cache').cache as never,
      clock,
      metrics,
    )((row) => {
      requested++;
      return { ...found(row.question.name, 60), freshness: { tokens: [{ valid: true }], untilMs: Infinity } };
    });
    void live(query('web'));
    void live(query('web'));
    const off = cachePlugin(
      config('cache {\ndisable success example\n}').cache as never,
      clock,
      metrics,
    )((row) => {
      requested++;
      return found(row.question.name, 60);
    });
    void off(query('a.example'));
    void off(query('a.example'));
    expect(requested).toBe(4);
  });

  test('serves a stale answer when the refresh fails', () => {
    let responses: Reply = found('a.example', 5);
    const resolve = cachePlugin(
      config('cache {\nserve_stale 1h verify\nservfail 0\n}').cache as never,
      clock,
      metrics,
    )(() => responses);
    void resolve(query('a.example'));
    responses = failedReply('SERVFAIL');
    clock.advance(60_000);
    expect(resolve(query('a.example'))).toMatchObject({ rcode: 'NOERROR', answers: [{ ttl: 0 }] });
    clock.advance(3_600_000);
    expect(resolve(query('a.example'))).toMatchObject({ rcode: 'SERVFAIL' });
  });

  test('limits the wait for a refresh, gives the stale answer its TTL, and pauses after a failure', async () => {
    const pending = Promise.withResolvers<Reply>();
    let requested = 0;
    const plugin = cachePlugin(config('cache {\nserve_stale 1h verify 100ms 30s 1m\n}').cache as never, clock, metrics);
    const resolve = plugin(() => (requested++ === 0 ? found('a.example', 5) : pending.promise));
    void resolve(query('a.example'));
    clock.advance(10_000);
    const reply = resolve(query('a.example'));
    clock.advance(100);
    expect(await reply).toMatchObject({ rcode: 'NOERROR', answers: [{ ttl: 30 }] });
    pending.resolve(failedReply('SERVFAIL'));
    await clock.advanceAsync(30_000);
    await resolve(query('a.example'));
    expect(requested).toBe(2);
    clock.advance(30_000);
    await resolve(query('a.example'));
    expect(requested).toBe(3);
  });
});

describe('hosts', () => {
  const rows = '192.0.2.10 *.shop.test\n2001:db8::1 *.shop.test\n192.0.2.11 www.shop.test';
  const ask = (lines: string, name: string, type = 'A'): unknown => {
    const options = config(`hosts {\n${rows}\n${lines}\n}`).hosts as NonNullable<ServerConfig['hosts']>;
    const reply = hostsPlugin(options, new HostsTable(options))(() => failedReply('REFUSED'))(
      query(name, type),
    ) as Reply;
    return reply.rcode === 'NOERROR' ? reply.answers.map(({ data }) => data) : reply.rcode;
  };

  test.each([
    ['cart.shop.test', 'A', ['192.0.2.10']],
    ['www.shop.test', 'A', ['192.0.2.11']],
    ['www.shop.test', 'AAAA', ['2001:db8::1']],
    ['cart.shop.test', 'TXT', []],
    ['shop.test', 'A', 'REFUSED'],
    ['a.cart.shop.test', 'A', 'REFUSED'],
    ['10.2.0.192.in-addr.arpa', 'PTR', 'REFUSED'],
  ])('a wildcard stands for one label: %s %s', (name, type, expected) => {
    expect(ask('fallthrough', name, type)).toEqual(expected);
  });

  test('fallthrough_unsupported passes on the other types of a known name', () => {
    expect(ask('fallthrough\nfallthrough_unsupported', 'www.shop.test', 'TXT')).toBe('REFUSED');
    expect(ask('fallthrough\nfallthrough_unsupported', 'www.shop.test')).toEqual(['192.0.2.11']);
    expect(() => ask('fallthrough_unsupported', 'www.shop.test')).toThrow('needs the option fallthrough');
  });
});

describe('rewrite', () => {
  const shown = (
    lines: string,
    requested: string,
    responses: (name: string) => readonly DnsRecord[] = (name) => found(name, 5).answers,
  ): readonly unknown[] => {
    const resolve = rewritePlugin(config(lines).rewrite)((row) => ({
      ...found(row.name, 5),
      answers: responses(row.name),
    }));
    return (resolve(query(requested)) as Reply).answers.map((record) => [record.name, record.data]);
  };

  test('resolves the other name, and answers with the original one', () => {
    expect(shown('rewrite name old.example new.example', 'Old.example')).toEqual([['Old.example', '192.0.2.1']]);
    expect(shown('rewrite name suffix .old.example .new.example', 'a.old.example')).toEqual([
      ['a.new.example', '192.0.2.1'],
    ]);
    expect(shown('rewrite name suffix .old.example .new.example answer auto', 'a.old.example')).toEqual([
      ['a.old.example', '192.0.2.1'],
    ]);
  });

  test('rewrites names and values with regular expressions', () => {
    const pointer = (name: string): readonly DnsRecord[] => [{ type: 'CNAME', name, ttl: 5, data: 'x.inner.example' }];
    expect(
      shown(
        'rewrite name regex (.*)\\.old\\.example {1}.inner.example answer name (.*)\\.inner\\.example {1}.old.example value (.*)\\.inner\\.example {1}.outer.example',
        'a.old.example',
        pointer,
      ),
    ).toEqual([['a.old.example', 'x.outer.example']]);
  });
});

describe('forward', () => {
  const response = (message: Buffer): Buffer =>
    encode({
      type: 'response',
      id: decode(message).id ?? 0,
      questions: decode(message).questions ?? [],
      answers: [{ type: 'A', name: 'a.example', ttl: 5, data: '192.0.2.1' }],
    });
  const rig = (
    lines: string,
    exchange: QueryUpstream,
  ): {
    readonly lookUp: () => Promise<Reply>;
    readonly clock: VirtualClock;
    readonly stop: AbortController;
    readonly causes: string[];
  } => {
    const clock = new VirtualClock();
    const stop = new AbortController();
    const causes: string[] = [];
    const forwarder = new Forwarder(config(lines).forward[0] as never, {
      exchange,
      clock,
      random: new SeededRandom(1),
      signal: stop.signal,
      reportFailure: (_, cause) => causes.push(cause),
    });
    const resolve = forwarder.plugin(() => failedReply('REFUSED'));
    return { lookUp: async () => resolve(query('a.example')), clock, stop, causes };
  };

  test('without a resolver, only names of other plugins have answers', async () => {
    const { lookUp, causes } = rig('forward . /offline', () => Promise.reject(new Error('nobody to ask')));
    expect((await lookUp()).rcode).toBe('SERVFAIL');
    expect(causes).toEqual(['this host has no name servers to forward to']);
  });

  test('tries the next resolver after a failure, and an unhealthy one last until it recovers', async () => {
    const requested: string[] = [];
    let well = false;
    const { lookUp, clock, stop } = rig(
      'forward . 192.0.2.1 192.0.2.2 {\npolicy sequential\n}',
      ({ address }, message) => {
        requested.push(address);
        return address === '192.0.2.1' && !well
          ? Promise.reject(new Error('down'))
          : Promise.resolve(response(message));
      },
    );
    expect((await lookUp()).answers).toHaveLength(1);
    expect(requested).toEqual(['192.0.2.1', '192.0.2.2']);
    await clock.advanceAsync(1100);
    requested.length = 0;
    await lookUp();
    expect(requested).toEqual(['192.0.2.2']);
    well = true;
    await clock.advanceAsync(600);
    requested.length = 0;
    await lookUp();
    expect(requested).toEqual(['192.0.2.1']);
    stop.abort(new Error('test over'));
  });

  test('an upstream that stays unresponsive is checked four times a minute', async () => {
    let requested = 0;
    const { lookUp, clock, stop } = rig('forward . 192.0.2.1', () => {
      requested++;
      return Promise.reject(new Error('down'));
    });
    await lookUp();
    await clock.advanceAsync(60_000);
    requested = 0;
    await clock.advanceAsync(600_000);
    expect(requested).toBe(40);
    stop.abort(new Error('test over'));
  });

  test('reports why no upstream answered, and refuses queries above the limit', async () => {
    const { lookUp, causes, stop } = rig('forward . 192.0.2.1 {\nmax_concurrent 1\nmax_fails 0\n}', () =>
      Promise.reject(new Error('unreachable')),
    );
    const both = await Promise.all([lookUp(), lookUp()]);
    expect(both.map((reply) => reply.rcode)).toEqual(['SERVFAIL', 'REFUSED']);
    expect(causes).toEqual(['more than 1 concurrent queries (max_concurrent)', '192.0.2.1:53: unreachable']);
    stop.abort(new Error('test over'));
  });
});

test('loop: a forwarded query that comes back is detected', async () => {
  let found = 0;
  const check = new LoopCheck('', new SeededRandom(1), () => {
    found++;
  });
  const resolve = (row: Query): Reply | Promise<Reply> => check.plugin(resolve)(row);
  await check.run(check.plugin(() => failedReply('NXDOMAIN')));
  expect(found).toBe(0);
  const looping = new LoopCheck('example', new SeededRandom(1), () => {
    found++;
  });
  const back = (row: Query): Reply | Promise<Reply> => looping.plugin(back)(row);
  await looping.run(back);
  expect(found).toBe(1);
});
