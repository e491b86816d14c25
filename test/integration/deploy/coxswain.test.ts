import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { launch } from '../../support/control-plane/launcher.ts';

let folder = '';
let bundle = '';
beforeEach(() => {
  folder = temporaryDirectory('start-script-');
  bundle = path.join(folder, 'coxswain.cjs');
  const tell =
    'console.log(JSON.stringify([__filename, process.argv.slice(2), process.env.LD_PRELOAD ?? "", process.execArgv]))';
  writeFileSync(bundle, tell);
});

type Started = readonly [file: string, args: readonly string[], preload: string, flags: readonly string[]];

function start(name: string): Started {
  const [program = '', ...args] = launch(bundle, name, ['--flag=a b']);
  const { stdout } = spawnSync(program, args, { encoding: 'utf8' });
  return JSON.parse(stdout) as Started;
}

test('a command starts through start.cjs, or from the combined bundle if that is missing', () => {
  expect(start('etcd').slice(0, 3)).toEqual([bundle, ['etcd', '--flag=a b'], '']);
  mkdirSync(path.join(folder, 'coxswain'));
  copyFileSync(bundle, path.join(folder, 'coxswain/start.cjs'));
  expect(start('etcd').slice(0, 2)).toEqual([path.join(folder, 'coxswain/start.cjs'), ['etcd', '--flag=a b']]);
});

test('kube-apiserver has an allocator that returns memory', () => {
  const { stdout: machine } = spawnSync('uname', ['-m'], { encoding: 'utf8' });
  const library = `/usr/lib/${machine.trim()}-linux-gnu/libjemalloc.so.2`;
  if (!existsSync(library)) throw new Error(`${library} is missing: run "make deps"`);
  expect(start('kube-apiserver')[2]).toBe(library);
});

test('only components that may need the built-in CAs of Node.js load them', () => {
  const rows = ['etcd', 'kube-scheduler', 'kube-apiserver', 'cluster-dns'].map((name) => [
    name,
    start(name)[3].includes('--use-openssl-ca'),
  ]);
  expect(Object.fromEntries(rows)).toEqual({
    etcd: true,
    'kube-scheduler': true,
    'kube-apiserver': false,
    'cluster-dns': false,
  });
});

/** Returns the heap flag that a component gets on a host with 16 GiB, with these files in /proc/self and /sys/fs. */
function heapFlag(name: string, files: Readonly<Record<string, string>>, env: NodeJS.ProcessEnv = {}): string {
  const all = { 'proc/meminfo': 'MemTotal:       16777216 kB\n', 'proc/self/cgroup': '0::/\n', ...files };
  for (const [file, text] of Object.entries(all)) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  }
  const [shell = '', flag = '', script = '', ...args] = launch(bundle, name, []);
  const redirected = script.replace(/\/(proc|sys)\//g, `${folder}$&`).replace(/^exec \S+/m, 'echo');
  const { stdout, stderr } = spawnSync(shell, [flag, redirected, ...args], {
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], ...env },
  });
  expect(stderr).toBe('');
  return /--max-old-space-size=(\S*)/.exec(stdout)?.[1] ?? 'none';
}

const gibibyte = `${2 ** 30}\n`;

test.each<[string, string, Record<string, string>, NodeJS.ProcessEnv, string]>([
  ["half of the host's memory", 'kube-apiserver', { 'sys/fs/cgroup/memory.max': 'max\n' }, {}, '8192'],
  ["three quarters of the container's limit", 'cluster-dns', { 'sys/fs/cgroup/memory.max': gibibyte }, {}, '768'],
  [
    "half of an ancestor's limit with cgroup v2",
    'etcd',
    {
      'proc/self/cgroup': '0::/pod/app\n',
      'sys/fs/cgroup/pod/memory.max': gibibyte,
      'sys/fs/cgroup/pod/app/memory.max': 'max\n',
    },
    {},
    '512',
  ],
  [
    "half of an ancestor's limit with cgroup v1",
    'etcd',
    {
      'proc/self/cgroup': '5:cpu:/other\n4:memory:/pod/app\n0::/\n',
      'sys/fs/cgroup/memory/memory.limit_in_bytes': '9223372036854771712\n',
      'sys/fs/cgroup/memory/memory.stat': `rss 5\nhierarchical_memory_limit ${gibibyte}total_rss 5\n`,
    },
    {},
    '512',
  ],
  ['COXSWAIN_HEAP_MB', 'etcd', {}, { COXSWAIN_HEAP_MB: '100' }, '100'],
  ['left to NODE_OPTIONS', 'etcd', {}, { NODE_OPTIONS: '--max_old_space_size=100' }, 'none'],
])('the heap limit is %s', (_title, name, files, env, megabytes) => {
  expect(heapFlag(name, files, env)).toBe(megabytes);
});
