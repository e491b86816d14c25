import { LogReader, workloadsMax, type WantedLog } from './log-reader.ts';
import { LogServer } from './testing/log-server.ts';

const workload = 'deployments.apps/default/web';

const wanted = (pod: string, rest: Partial<WantedLog> = {}): WantedLog => ({
  id: `c://${pod}`,
  pod: `pods/default/${pod}`,
  container: 'app',
  previous: false,
  live: true,
  ...rest,
});

const line = (second: number, text: string): string => `2026-12-24T01:00:${String(second).padStart(2, '0')}.5Z ${text}`;

describe('LogReader', () => {
  const server = new LogServer();
  let now = 0;
  let reader: LogReader;
  let wake: () => void = () => undefined;

  /** Waits for updates from the reader until the condition holds or the test times out. */
  async function until(condition: () => boolean): Promise<void> {
    while (!condition())
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
  }

  beforeAll(() => server.listen());
  beforeEach(() => {
    server.logs.clear();
    server.requests.length = 0;
    reader = new LogReader(
      server.transport,
      () => wake(),
      () => now,
    );
  });
  afterEach(() => reader.close());
  afterAll(() => server.close());

  test('merges logs in order, follows them, and keeps them after the pod is deleted', async () => {
    const a = { lines: [line(1, 'a one'), line(3, 'a two')], ended: false };
    server.logs.set('a/app', a).set('b/app', { lines: [line(2, 'b one')] });
    const buffer = reader.open(workload);
    const texts = (): readonly string[] => buffer.lines.map(({ text }) => text);
    reader.follow(workload, [wanted('a'), wanted('b')]);
    await until(() => buffer.lines.length === 3);
    expect(texts()).toEqual(['a one', 'b one', 'a two']);
    a.lines.push(line(4, 'a three'));
    await until(() => buffer.lines.length === 4);
    a.ended = true;
    reader.follow(workload, [wanted('b')]);
    expect(texts()).toEqual(['a one', 'b one', 'a two', 'a three']);
    expect(server.requests).toEqual(['a/app follow tail', 'b/app follow tail']);
  });

  test('resumes after a broken connection without duplicates', async () => {
    const log = { lines: [line(1, 'one'), line(1, 'two')], ended: true };
    server.logs.set('a/app', log);
    const buffer = reader.open(workload);
    reader.follow(workload, [wanted('a')]);
    await until(() => buffer.lines.length === 2);
    log.lines.push(line(2, 'three'));
    while (buffer.lines.length < 3) {
      now += 5000;
      reader.follow(workload, [wanted('a')]);
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(buffer.lines.map(({ text }) => text)).toEqual(['one', 'two', 'three']);
    expect(server.requests.at(-1)).toBe('a/app follow 2026-12-24T01:00:01Z');
  });

  test("reads a previous log once and reports the server's error message", async () => {
    server.logs.set('a/app previous', { lines: [line(1, 'panic')] });
    server.logs.set('b/app', { lines: [], rejection: 'pods "b" is forbidden' });
    const buffer = reader.open(workload);
    const logs = [wanted('a', { previous: true, live: false }), wanted('b')];
    reader.follow(workload, logs);
    await until(() => buffer.lines.length === 1 && reader.problems(workload).length === 1);
    expect(reader.problems(workload)).toEqual([
      { source: { id: 'c://b', pod: 'pods/default/b', container: 'app' }, message: 'pods "b" is forbidden' },
    ]);
    const count = server.requests.length;
    reader.follow(workload, logs);
    expect(server.requests).toHaveLength(count);
  });

  test('evicts the least recently opened workload', () => {
    const names = Array.from({ length: workloadsMax + 2 }, (_, i) => `deployments.apps/default/w${i}`);
    const first = reader.open(names[0] ?? '');
    for (const name of names.slice(1, workloadsMax)) reader.open(name);
    expect(reader.open(names[0] ?? '')).toBe(first);
    for (const name of names.slice(workloadsMax)) reader.open(name);
    expect(reader.workloads).toEqual([names[3], names[0], names[4], names[5]]);
  });
});
