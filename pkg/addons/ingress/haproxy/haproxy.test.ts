import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { advanceSeconds } from '../../../client/testing/virtual-time.ts';
import type { Frontend, ProxyModel, Route, Server } from '../model.ts';
import { FakeProxyProcess } from '../testing/fake-proxy-process.ts';
import { backendRules } from './backend-rules.ts';
import { Proxy } from './proxy.ts';
import { coversHost, routeTable } from './route-table.ts';
import { assignSlots, slotCommands, type Slot } from './server-slots.ts';
import { line, word } from './quoting.ts';
import { ConfigFiles } from './config-files.ts';

const server = (port: number): Server => ({ address: '10.0.0.1', port });
const portsOf = (slots: readonly Slot[]): readonly (number | undefined)[] => slots.map((slot) => slot.server?.port);

describe('server slots', () => {
  test('servers keep their slots, a freed slot is reused last, and spare slots exist', () => {
    const first = assignSlots([], [server(1), server(2)]);
    expect(portsOf(first)).toEqual([1, 2, undefined, undefined]);
    const second = assignSlots(first, [server(2), server(3)]);
    expect(portsOf(second)).toEqual([undefined, 2, 3, undefined]);
    expect(slotCommands('b', first, second)).toEqual([
      'set server b/s3 addr 10.0.0.1 port 3',
      'set server b/s3 state ready',
      'set server b/s1 state maint',
    ]);
    const many = [1, 2, 3, 4, 5, 6].map(server);
    expect(portsOf(assignSlots(second, many))).toHaveLength(9);
    expect(
      portsOf(assignSlots(second, many))
        .filter((port) => port !== undefined)
        .sort(),
    ).toEqual([1, 2, 3, 4, 5, 6]);
  });
});

describe('route table', () => {
  const route = (hostname: string, value: string, name: string, more: object = {}): Route => ({
    hostname,
    match: { path: { kind: 'prefix', value }, ...more },
    targets: [{ weight: 1, backend: { service: { namespace: 'x', name, port: 80 } } }],
    order: ['', name, 0],
  });
  const table = (...routes: readonly Route[]): ReturnType<typeof routeTable> => {
    const frontend: Frontend = {
      name: 'f',
      ports: [],
      wildcardLabels: 'one',
      kind: 'ingress',
      sections: [{ hostname: '', routes }],
    };
    return routeTable(frontend, ({ backend }) => backend.service?.name ?? '');
  };

  test('plain routes need no conditions, and hosts fall back to less specific ones', () => {
    const { hosts, wildcards, anyHost, prefixes, groups } = table(
      route('', '/', 'any'),
      route('*.a.com', '/', 'wild'),
      route('w.a.com', '/x', 'exact'),
    );
    expect([hosts, wildcards, anyHost, groups]).toEqual([[['w.a.com', 'h0']], [['.a.com', 'h1']], 'h2', []]);
    expect(prefixes).toEqual([
      ['h0|/x/', 'exact'],
      ['h0|/', 'wild'],
      ['h1|/', 'wild'],
      ['h2|/', 'any'],
    ]);
  });

  test('a condition falls through to the next route that covers the path', () => {
    const { prefixes, groups } = table(route('', '/', 'rest'), route('', '/x', 'posts', { method: 'POST' }));
    expect(prefixes).toEqual([
      ['h0|/x/', 'f-0'],
      ['h0|/', 'rest'],
    ]);
    expect(groups[0]?.choices.map(({ match }) => match)).toEqual([{ method: 'POST' }, {}]);
  });

  test('a wildcard matches one label in an Ingress, and any number in the Gateway API', () => {
    expect(coversHost('*.a.com', 'x.a.com', 'one')).toBe(true);
    expect(coversHost('*.a.com', 'y.x.a.com', 'one')).toBe(false);
    expect(coversHost('*.a.com', 'y.x.a.com', 'many')).toBe(true);
    expect(coversHost('*.a.com', 'a.com', 'many')).toBe(false);
    expect(coversHost('*.a.com', '', 'many')).toBe(false);
  });
});

test('user input cannot inject a directive', () => {
  expect(word("it's\n  server evil 1.2.3.4")).toBe(`'it'"'"'s  server evil 1.2.3.4'`);
  expect(line('say "$HOME"\\')).toBe('"say \\"\\$HOME\\"\\\\\\n"');
});

test('a number that is too large for HAProxy is clamped', () => {
  const config = new ConfigFiles({ directory: '/', socketDirectory: '/' });
  expect(backendRules({ actions: [{ kind: 'limit-body', bytes: 1e29 }] }, config)).toContain(
    'http-request deny deny_status 413 if { req.hdr_val(content-length) gt 9007199254740991 }',
  );
  expect(backendRules({ serverTimeoutMs: 1e15, connectTimeoutMs: 1e15 }, config)).toEqual([
    'timeout server 86400000ms',
    'timeout connect 86400000ms',
  ]);
});

describe('Proxy', () => {
  let directory: string;
  let running: FakeProxyProcess;
  let clock: VirtualClock;
  let proxy: Proxy;
  beforeEach(() => {
    directory = temporaryDirectory('coxswain-proxy-');
    running = new FakeProxyProcess(directory);
    clock = new VirtualClock(1_000_000);
    proxy = new Proxy(
      { directory, ipv6: false, accessLog: false },
      { clock, logger: silentLogger, runtimeApi: running.runtimeApi, checkConfig: running.checkConfig },
    );
  });

  const model = (path_ = '/'): ProxyModel => ({
    frontends: [
      {
        name: 'f',
        ports: [{ port: 8080 }],
        wildcardLabels: 'one',
        kind: 'ingress',
        sections: [
          {
            hostname: '',
            routes: [
              {
                hostname: '',
                match: { path: { kind: 'prefix', value: path_ } },
                targets: [{ weight: 1, backend: { service: { namespace: 'x', name: 'web', port: 80 } } }],
                order: ['', '', 0],
              },
            ],
          },
        ],
      },
    ],
  });
  const config = (): string => readFileSync(path.join(directory, 'current/haproxy.cfg'), 'utf8');

  test('endpoints change without a reload, and the configuration file is updated', async () => {
    expect(await proxy.apply(model(), () => [server(1)])).toBe('reloaded');
    expect(await proxy.apply(model(), () => [server(1)])).toBe('unchanged');
    expect(await proxy.apply(model(), () => [server(2)])).toBe('endpoints');
    expect(running.reloads).toBe(1);
    expect(running.commands).toHaveLength(3);
    expect(config()).toContain('server s2 10.0.0.1:2\n');
    expect(config()).not.toContain('10.0.0.1:1\n');
    expect(await proxy.apply(model(), () => [1, 2, 3, 4, 5].map(server))).toBe('reloaded');
  });

  test('a path with a space is left out of the path map, whose keys end at a space', async () => {
    const rows = (): string => readFileSync(path.join(directory, 'current/f-prefixes.map'), 'utf8');
    await proxy.apply(model('/a b'), () => [server(1)]);
    expect(rows()).toBe('');
    await proxy.apply(model('/ab'), () => [server(1)]);
    expect(rows()).toMatch(/^h0\|\/ab\/ x_web_80_\w+\n$/);
  });

  test('the running process gets new endpoints while a reload is pending', async () => {
    await proxy.apply(model(), () => [server(1)]);
    expect(await proxy.apply(model('/x'), () => [server(2)])).toBe('reloaded');
    expect(running.commands).toContain('set server x_web_80_44136fa355b3678a/s2 addr 10.0.0.1 port 2');
  });

  test('a rejected configuration leaves the previous one and its files in place', async () => {
    await proxy.apply(model(), () => [server(1)]);
    const before = config();
    running.rejectsConfig = true;
    const rejected = expect(proxy.apply(model('/x'), () => [])).rejects.toThrow('rejected its configuration');
    await advanceSeconds(clock, 1);
    await rejected;
    expect(config()).toBe(before);
    expect(readdirSync(directory).filter((name) => name !== 'current')).toHaveLength(1);
    mkdirSync(`${directory}/notes`);
    running.rejectsConfig = false;
    expect(await proxy.apply(model('/x'), () => [])).toBe('reloaded');
    expect(readdirSync(directory)).toContain('notes');
    expect(readdirSync(directory).filter((name) => name !== 'current' && name !== 'notes')).toHaveLength(1);
  });
});
