import { parseOptions } from '../../base/options.ts';
import { splitCrictlArguments } from './command-line.ts';
import { describe as describeStatus } from './inspect.ts';
import { choose, imageNames, cpuPercent } from './lists.ts';
import { globalRows, optionRows } from './options.ts';
import { ago, formatTable, protoJson, shortId, size } from './print.ts';
import { exitCode } from './streams.ts';

const split = (...argv: readonly string[]) =>
  splitCrictlArguments(argv, globalRows, (name) =>
    name === 'exec' ? { rows: optionRows.exec, takesCommand: true } : { rows: optionRows.ps },
  );

test('flags belong to crictl, to its command, or to the command in the container', () => {
  expect(split('-r', 'unix:///x.sock', 'exec', '-it', 'abc', 'ls', '-it')).toEqual({
    global: ['-r', 'unix:///x.sock'],
    name: 'exec',
    rest: ['-it', '--', 'abc', 'ls', '-it'],
  });
  expect(split('ps', '-aq', '--name', 'etcd').rest).toEqual(['-aq', '--name', 'etcd']);
  expect(split('--version')).toEqual({ global: ['--version'], name: '', rest: [] });
});

test('short flags can be joined', () => {
  const options = parseOptions({ name: '', description: '', rows: optionRows.ps }, ['-aq']);
  expect(
    options
      .given()
      .map(({ name }) => name)
      .sort(),
  ).toEqual(['all', 'quiet']);
});

test('arguments after the container are its command, even if they look like flags', () => {
  const { rest } = split('exec', 'abc', 'sh', '-c', 'ls --all');
  expect(
    parseOptions({ name: '', version: '', description: '', rows: optionRows.exec, argumentsMax: Infinity }, rest).args,
  ).toEqual(['abc', 'sh', '-c', 'ls --all']);
});

test('filters containers by name, namespace, state and label, newest first', () => {
  const row = (id: string, name: string, created: number, state = 'SANDBOX_READY' as const) => ({
    id,
    metadata: { name, namespace: 'kube-system' },
    created_at: String(created),
    state,
    labels: { tier: name },
  });
  const pods = [row('a1', 'etcd', 1), row('b2', 'kube-proxy', 3), row('c3', 'etcd-2', 2)];
  const chosen = (...argv: readonly string[]): readonly string[] =>
    choose(
      pods,
      parseOptions({ name: '', version: '', description: '', rows: optionRows.pods }, argv),
      ({ metadata }) => metadata,
    ).map(({ id }) => id);
  expect(chosen()).toEqual(['b2', 'c3', 'a1']);
  expect(chosen('--name', '^etcd')).toEqual(['c3', 'a1']);
  expect(chosen('--name', '^etcd', '--last', '1')).toEqual(['c3']);
  expect(chosen('--label', 'tier=etcd')).toEqual(['a1']);
  expect(chosen('--state', 'notready')).toEqual([]);
  expect(chosen('--namespace', 'default')).toEqual([]);
  expect(chosen('--id', 'b')).toEqual(['b2']);
});

test('JSON output has the field names that scripts expect, and keeps user-defined keys', () => {
  const status = { pod_sandbox_id: 'x', created_at: '1700000000123456789', labels: { my_label: 'a_b' } };
  expect(protoJson([status])).toEqual([
    { podSandboxId: 'x', createdAt: '1700000000123456789', labels: { my_label: 'a_b' } },
  ]);
  expect(describeStatus({ status, info: { info: '{"pid":42}', note: 'plain' } })).toEqual({
    info: { pid: 42 },
    note: 'plain',
    status: { podSandboxId: 'x', createdAt: '2023-11-14T22:13:20.123456789Z', labels: { my_label: 'a_b' } },
  });
});

test('ids, sizes and times are short', () => {
  expect(shortId('sha256:0123456789abcdef')).toBe('0123456789abc');
  expect([0, 999, 53_812_345, 4_000_000_000].map(size)).toEqual(['0B', '999B', '53.8MB', '4GB']);
  const after = (seconds: number): string => ago(0, seconds * 1000);
  expect([0, 1, 59, 61, 600, 3700, 47 * 3600, 3 * 86_400, 40 * 86_400].map(after)).toEqual([
    'Less than a second ago',
    '1 second ago',
    '59 seconds ago',
    'About a minute ago',
    '10 minutes ago',
    'About an hour ago',
    '47 hours ago',
    '3 days ago',
    '5 weeks ago',
  ]);
  expect(formatTable(['A', 'LONG TITLE', 'C'], [['1', '2', '3']])).toBe(
    'A         LONG TITLE   C\n1         2            3\n',
  );
});

test('an image has a row for each name', () => {
  expect(imageNames({ repo_tags: ['localhost:5000/a:1', 'b:2'] })).toEqual([
    ['localhost:5000/a', '1'],
    ['b', '2'],
  ]);
  expect(imageNames({ repo_digests: ['b@sha256:1'] })).toEqual([['b', '<none>']]);
});

test('half a CPU second per second is 50 percent', () => {
  const at = (timestamp: number, used: number) => ({ cpu: { timestamp, usage_core_nano_seconds: { value: used } } });
  expect(cpuPercent(at(0, 0), at(1e9, 5e8))).toBe(50);
  expect(cpuPercent(undefined, at(1e9, 5e8))).toBe(0);
});

test("the command's exit code becomes crictl's", () => {
  expect(exitCode('{"status":"Success"}')).toBe(0);
  expect(exitCode('{"status":"Failure","details":{"causes":[{"reason":"ExitCode","message":"3"}]}}')).toBe(3);
  expect(() => exitCode('{"status":"Failure","message":"no such file"}')).toThrow('no such file');
  expect(() => exitCode('')).toThrow('the runtime ended the stream');
});
