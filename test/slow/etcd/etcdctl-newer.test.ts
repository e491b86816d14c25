import { readFileSync } from 'node:fs';
import path from 'node:path';
import { spawn, spawnSync } from 'node:child_process';
import { describeWith, hostFeature } from '../../../pkg/base/testing/host-features.ts';
import { everyFormatSteps } from '../../integration/etcd/etcdctl-newer-scenario.ts';
import { differencesOf, normalize, runEtcdctl } from '../../integration/etcd/etcdctl-run.ts';
import { eventually } from '../../integration/etcd/test-cluster.ts';
import { TestServer } from '../../integration/etcd/test-servers.ts';
import { tools35 } from '../../integration/etcd/test-tools.ts';

/*
 * Compares the outputs of etcdctl 3.5 for our etcd and for upstream's, beyond etcdctl-compare.test.ts.
 * `check perf` and `check datascale` are not run: they load a server for more than a minute, and print measurements.
 */
describeWith(hostFeature('etcd 3.5', tools35.present))('etcdctl 3.5, in every format', () => {
  let real: TestServer;
  let ours: TestServer;
  const both = <T>(request: (server: TestServer) => Promise<T>): Promise<T[]> => Promise.all([real, ours].map(request));
  const say = async (server: TestServer, ...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await runEtcdctl(tools35, server, args);
    return `${stdout.toString()}${stderr
      .split('\n')
      .filter((line) => !line.startsWith('{"level"'))
      .join('\n')}exit ${code}`;
  };
  beforeAll(async () => {
    [real, ours] = await Promise.all([
      TestServer.start('real', [], 'http', tools35),
      TestServer.start('ours', ['--bcrypt-cost', '6']),
    ]);
    // The command line cannot choose the id of a lease; the steps before use 4d (77) on both servers.
    await both((server) =>
      fetch(`http://${server.endpoint}/v3/lease/grant`, { method: 'POST', body: '{"TTL":500,"ID":77}' }),
    );
  });
  afterAll(async () => {
    await Promise.all([real, ours].map((server) => server?.destroy()));
  });

  test('each kind of response', async () => {
    expect((await differencesOf(tools35, real, ours, everyFormatSteps)).join('\n\n')).toBe('');
  });

  test('adds a learner, tries to promote it, updates its address and removes it', async () => {
    const printed = await both(async (server) => {
      const lines: string[] = [await say(server, 'member', 'add', 'l1', '--learner', '--peer-urls=http://127.0.0.1:1')];
      // Upstream's environment for the new member lists the members by their ids, which are random.
      lines[0] = (lines[0] ?? '').replace(
        /ETCD_INITIAL_CLUSTER="([^"]*)"/,
        (_, list: string) => `ETCD_INITIAL_CLUSTER="${list.split(',').sort().join(',')}"`,
      );
      const id = /[0-9a-f]{12,16}/.exec(lines[0])?.[0] ?? '';
      const list = async (): Promise<string> =>
        (await say(server, 'member', 'list'))
          .replace(/^[0-9a-f]{12,16}/gm, 'ID')
          .split('\n')
          .sort()
          .join('\n');
      lines.push(
        await list(),
        await say(server, 'member', 'add', 'l2', '--learner', '--peer-urls=http://127.0.0.1:2'),
        await say(server, 'member', 'add', 'l3', '--peer-urls=http://127.0.0.1:1'),
        await say(server, 'member', 'promote', id),
        await say(server, 'move-leader', id),
        await say(server, 'member', 'update', id, '--peer-urls=http://127.0.0.1:3'),
        // After an update of its address, etcd 3.5 wrongly lists a learner as a voter; ours still lists a learner.
        (await list()).replace(/http:\/\/127.0.0.1:3, , (true|false)/, 'http://127.0.0.1:3, , learner'),
        await say(server, 'member', 'remove', id),
        await say(server, 'member', 'remove', id),
        await list(),
      );
      // The error depends on whether this happens within the same second.
      lines[3] = (lines[3] ?? '').replace(/member ID already exist$|Peer URLs already exists$/m, 'exists');
      return lines.map((line) => normalize(line, server).replace(/\b[0-9a-f]{12,16}\b/g, 'ID')).join('\n');
    });
    expect(printed[1]).toBe(printed[0]);
  });

  test.each([
    [
      'three kinds of interactive watches',
      ['watch', '-i'],
      'watch w1 --rev=FROM\nwatch w --prefix --prev-kv --rev=FROM\n',
      ['w1', 'two', 'progress'],
      20,
    ],
    [
      'from a revision, with previous values',
      ['watch', 'w', '--prefix', '--prev-kv', '--rev=FROM'],
      '',
      ['DELETE'],
      18,
    ],
    ['as JSON', ['watch', 'w', '--prefix', '--prev-kv', '--rev=FROM', '-w', 'json'], '', ['prev_kv'], 1],
    ['fields', ['watch', 'w', '--prefix', '--prev-kv', '--rev=FROM', '-w', 'fields'], '', ['DELETE'], 1],
    [
      'a command for each event',
      ['watch', 'w1', '--rev=FROM', '--', 'sh', '-c', 'echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE'],
      '',
      ['"DELETE"'],
      1,
    ],
    ['a range', ['watch', 'w1', 'w3', '--rev=FROM'], '', ['DELETE'], 1],
  ] as const)('watch: %s', async (_, args, input, marks, linesMin) => {
    // etcdctl writes an event in several pieces, so the outputs are known to be complete only when they agree.
    const watches = await both(async (server) => {
      const started = await runEtcdctl(tools35, server, ['put', 'w0', 'begin', '-w', 'json']);
      const from =
        Number((JSON.parse(started.stdout.toString()) as { header: { revision: number } }).header.revision) + 1;
      for (const words of [
        ['put', 'w1', 'one'],
        ['put', 'w1', 'two'],
        ['put', 'w2', 'x'],
        ['del', 'w', '--prefix'],
      ])
        await runEtcdctl(tools35, server, words);
      const child = spawn(
        tools35.etcdctl,
        ['--endpoints', server.endpoint, ...args.map((arg) => arg.replace('FROM', String(from)))],
        { stdio: ['pipe', 'pipe', 'ignore'], env: { ...process.env, ETCDCTL_API: '3' } },
      );
      let seen = '';
      child.stdout.on('data', (chunk: Buffer) => {
        seen += chunk.toString();
      });
      child.stdin.write(input.replaceAll('FROM', String(from)));
      return {
        child,
        said: (): string => {
          const text = normalize(seen, server).replace(
            /"(\w*revision)":\d+|"(\w*Revision)" : \d+|(progress notify: )\d+/g,
            (_all, ...names: (string | undefined)[]) => names.slice(0, 3).find((name) => name !== undefined) ?? '',
          );
          return args[1] === '-i' ? [...new Set(text.split('\n'))].sort().join('\n') : text;
        },
        isBehind: (): boolean => !marks.every((mark) => seen.includes(mark)) || seen.split('\n').length < linesMin,
      };
    });
    try {
      await eventually(async () => {
        // Upstream's etcd ignores a progress request that arrives too early.
        if (args[1] === '-i') for (const { child } of watches) child.stdin.write('progress\n');
        const [real, ours] = watches.map((watch) => watch.said());
        expect(ours).toBe(real);
        expect(watches.map((watch) => watch.isBehind())).toEqual([false, false]);
      });
    } finally {
      for (const { child } of watches) child.kill();
    }
  });

  test('saves a snapshot and prints its status', async () => {
    const printed = await both(async (server) => {
      const file = path.join(server.directory, 'saved.db');
      const saved = (await say(server, 'snapshot', 'save', file)).replace(file, 'FILE');
      const bytes = readFileSync(file);
      const { stdout, status } = spawnSync(tools35.etcdutl ?? '', ['snapshot', 'status', file, '-w', 'json'], {
        encoding: 'utf8',
      });
      const { revision } = JSON.parse(stdout) as { revision: number };
      // The number of keys in all buckets and the size of the file differ by implementation.
      return {
        saved,
        status,
        wholePages: bytes.length % 512,
        behind:
          revision -
          Number(
            (
              JSON.parse((await runEtcdctl(tools35, server, ['get', 'none', '-w', 'json'])).stdout.toString()) as {
                header: { revision: number };
              }
            ).header.revision,
          ),
      };
    });
    expect(printed[1]).toEqual(printed[0]);
    expect(printed[1]).toMatchObject({ status: 0, behind: 0 });
  });
});
