/** Damages the files around a cluster. Each function returns its cases by name. */
import path from 'node:path';
import { clustersDirectory, succeeded, type User } from './user.ts';

export type Cases = ReadonlyMap<string, () => Promise<unknown>>;

const state = `${clustersDirectory}/dev`;

/** Scripts that damage the file or tree $1. They replace files, because other trees have hard links to them. */
const damages = {
  removed: 'rm -rf "$1"',
  emptied: `find "$1" -type f -printf '%m %p\\n' |
    python3 -Sc 'import os, sys
for line in sys.stdin.readlines():
  mode, file = line.rstrip("\\n").split(" ", 1)
  os.unlink(file); os.mknod(file, int(mode, 8)); os.chown(file, 4321, 4321)'`,
  thinned: `find "$1" -type f -printf '%T@ %p\\n' | sort -n > ages
    head -n $((($(wc -l < ages) + 1) / 2)) ages | cut -d ' ' -f 2- | xargs -r -d '\\n' rm`,
  truncated: 'cp -p "$1" "$1.half"; truncate -s $(($(stat -c %s "$1") / 2)) "$1.half"; mv "$1.half" "$1"',
};
type Damage = keyof typeof damages;

async function find(user: User, directory: string, tests: string): Promise<readonly string[]> {
  return (await user.laptop.root(`find ${directory} -mindepth 1 ${tests} -printf '%P\\n' | sort`))
    .split('\n')
    .slice(0, -1);
}

const damageAll = (user: User, kind: Damage, files: readonly string[]): Promise<unknown> =>
  user.laptop.root(`damage() { ${damages[kind]}; }; for file; do damage "$file"; done`, ...files);

/** Returns the entries in batches, one for each pattern. Every other entry is a batch of its own. */
function batchesOf(entries: readonly string[], patterns: readonly RegExp[]): readonly (readonly string[])[] {
  const keyOf = (entry: string): RegExp | string => patterns.find((pattern) => pattern.test(entry)) ?? entry;
  return [...new Set(entries.map(keyOf))].map((key) => entries.filter((entry) => keyOf(entry) === key));
}

/** Names a batch, without the hashes that change with each build. */
const nameOf = (batch: readonly string[]): string => batch.join(', ').replaceAll(/-[0-9a-f]{12}/g, '');

/** The entries that match one of these have separate checks, and the repair of one does not replace another. */
const cacheBatches = [/^(commands-|containerd$|debs$)/, /\.inputs$/, /^(busybox-|coxswain-base\.tar)/];

/** Damages the entries of a cache. `check` runs with the damage. */
async function cacheCases(
  user: User,
  cache: string,
  check: (damage: () => Promise<unknown>) => Promise<void>,
): Promise<Cases> {
  const cases = new Map<string, () => Promise<void>>();
  const add = (entries: readonly string[], ...kinds: readonly Damage[]): void => {
    for (const batch of batchesOf(entries, cacheBatches)) {
      const files = batch.map((entry) => `${cache}/${entry}`);
      for (const kind of kinds) cases.set(`${nameOf(batch)} ${kind}`, () => check(() => damageAll(user, kind, files)));
    }
  };
  await user.restore('quick');
  const trees = await find(user, cache, '-maxdepth 1 -type d');
  add([...trees, 'layout/refs', 'layout/blobs'], 'removed', 'emptied', 'thinned');
  add([...(await find(user, cache, '-maxdepth 1 -type f')), 'layout/index.json'], 'removed', 'emptied');
  add(['rootfs'], 'removed');
  return cases;
}

/** Shows that every built-in image is there. */
async function pullImages(user: User): Promise<void> {
  const script = 'for image in nginx:1.18 nginx:1.22 nginx busybox:1.28; do crictl pull $image || exit; done';
  await user.must('shell', 'm-k8s', '--', 'sh', '-c', script);
  expect(await user.inPod('timeout 1 nc -h 2>&1 | grep -c -- -z')).not.toBe('0');
}

export function userCache(user: User): Promise<Cases> {
  return cacheCases(user, 'home/.cache/coxswain/images', async (damage) => {
    await user.restore('no cluster');
    // A CI system restores only this directory.
    await user.laptop.root('rm -r home/.cache/coxswain/releases home/.local/share/coxswain');
    await damage();
    await user.boot('create', 'dev', '--quick');
    await user.addData();
    await pullImages(user);
  });
}

/** Damages the trees to which the user's clusters refer, as a cleaner does while a cluster is stopped. */
export function sharedTrees(user: User): Promise<Cases> {
  const store = 'home/.local/share/coxswain/trees';
  const patterns = {
    'root filesystem': 'rootfs-*',
    commands: 'commands-*',
    template: 'shared-*',
    layers: `${'?'.repeat(64)}-*`,
    all: '*',
  };
  const cases = new Map<string, () => Promise<void>>();
  for (const [name, pattern] of Object.entries(patterns)) {
    for (const kind of ['removed', 'emptied', 'thinned'] as const) {
      const damage = async (): Promise<void> => {
        const entries = await find(user, store, `-maxdepth 1 -type d -name '${pattern}'`);
        await damageAll(
          user,
          kind,
          entries.map((entry) => `${store}/${entry}`),
        );
        await user.laptop.root(`touch --no-create --date='2 days ago' ${store}/.verified`);
      };
      cases.set(`${name} ${kind}, then create`, async () => {
        await user.restore('no cluster');
        await damage();
        await user.boot('create', 'dev', '--quick');
        await user.addData();
        await pullImages(user);
      });
      cases.set(`${name} ${kind}, then start`, async () => {
        await user.restore('restored');
        await damage();
        await user.startWithData();
        await pullImages(user);
      });
    }
  }
  return Promise.resolve(cases);
}

export function clusterCache(user: User): Promise<Cases> {
  return cacheCases(user, `${state}/cache`, async (damage) => {
    await user.provide('quick');
    await damage();
    await user.startWithData();
    await pullImages(user);
    await user.must('save', 'dev', 'new.tar');
  });
}

/** A start writes these again, and none of them says which cluster this is or which processes it has. */
const stateBatch = /^(?!coxswain-cluster|cache|sandbox\/(nodes\.json|quick|host-port|cgroup)|.*\bpid$)/;

/** `list`, `stop --force` and `delete` work with any one file damaged, and `start` works or names that file. */
export async function stateFiles(user: User): Promise<Cases> {
  await user.provide('quick');
  const patterns = [
    '[^/]+',
    'sandbox/[^/]+',
    'sandbox/nodes/m-k8s/[^/]+',
    'bin/coxswain(.cjs)?',
    'bin/scripts/(join|launch).sh',
  ];
  const found = await find(
    user,
    state,
    `-maxdepth 4 -type f ! -name '*.log' -regextype egrep -regex '${state}/(${patterns.join('|')})'`,
  );
  const cases = new Map<string, () => Promise<void>>();
  for (const batch of batchesOf([...found, 'cache/rootfs/usr/bin/rm'], [stateBatch]))
    for (const kind of ['removed', 'emptied', 'truncated'] as const) {
      const files = batch.map((name) => `${state}/${name}`);
      const damage = async (): Promise<void> => {
        await user.laptop.root('mkdir -p intact; cp -p --parents "$@" intact', ...files);
        await damageAll(user, kind, files);
        expect(await user.must('list')).toContain('dev');
      };
      /** Restores the file that the error names. */
      const start = async (damaged: readonly string[]): Promise<void> => {
        const { code, output } = await user.laptop.coxswain(['start', 'dev']);
        if (code === 0) return user.expectData();
        const named = damaged.find((file) => new RegExp(`failed: .*/${path.basename(file)} .*\nfix: `).test(output));
        if (named === undefined) throw new Error(`start names no damaged file:\n${output}`);
        await user.laptop.root('cp -p "intact/$1" "$1"', named);
        await start(damaged.filter((file) => file !== named));
      };
      cases.set(`${nameOf(batch)} ${kind}, then delete`, async () => {
        await user.provide('quick');
        user.kind = undefined;
        await user.inPod('mkdir /data/own; touch /data/own/file; chown -R 1000 /data/own');
        await damage();
        await user.must('delete', 'dev');
        await user.expectDeleted();
      });
      if (batch[0]?.startsWith('cache/') === true) continue;
      cases.set(`${nameOf(batch)} ${kind}, then stop`, async () => {
        await user.provide('quick');
        await damage();
        await user.must('stop', 'dev', '--force');
        expect((await user.laptop.run(['pgrep', 'tini-static'])).output).toBe('');
        await start(files);
        // A start does not write every file again, and the next case damages only its own.
        await user.laptop.root('for file; do [ -s "$file" ] || cp -p "intact/$file" "$file"; done', ...files);
      });
    }
  return cases;
}

/** A running cluster depends on nothing in the installation, and survives the loss of its other processes. */
export function surroundings(user: User): Promise<Cases> {
  const { laptop } = user;
  const replacePod = async (): Promise<void> => {
    await user.kubectl('delete', 'pod', '-l', 'app=web');
    await user.expectData();
  };
  const processesOf = async (command: string, program: string): Promise<readonly string[]> =>
    (await laptop.run(['pgrep', '-f', `^[^ ]*(${program}) .*internal ${command} `])).output.split('\n');
  const killed = (command: string, name: string) => async (): Promise<void> => {
    await user.provide('quick');
    await user.must('start', 'dev', '--host-loopback-port=18090');
    const kill = async (program: string): Promise<string> =>
      succeeded('kill', await laptop.run(['kill', '-KILL', ...(await processesOf(command, program))]));
    const worker = command === 'forward' ? '^coxswain' : 'node';
    const before = await processesOf(command, worker);
    await kill(worker);
    await replacePod();
    expect(await processesOf(command, worker)).not.toEqual(before);
    expect(await user.summary()).toMatchObject({ status: 'Running' });
    await kill('sh|busybox');
    await kill(worker);
    expect(await user.summary()).toMatchObject({ status: 'Degraded', error: expect.stringContaining(name) as string });
    expect((await laptop.coxswain(['status', 'dev'])).output).toContain(`${name} has exited`);
    await user.startWithData();
    expect(await user.summary()).toMatchObject({ status: 'Running' });
  };
  const cases: Record<string, () => Promise<void>> = {
    async 'package replaced'() {
      await user.provide('quick');
      await laptop.install();
      await replacePod();
      await user.must('shell', 'm-k8s', '--', 'systemctl', 'restart', 'containerd');
      await user.startWithData();
    },
    async 'package removed'() {
      await user.provide('quick');
      await laptop.root('cp -al package spare; rm -r package');
      user.installation = 'spare';
      try {
        await replacePod();
        await user.must('shell', 'm-k8s', '--', 'systemctl', 'restart', 'single-node');
        await user.expectData();
      } finally {
        user.installation = 'package';
        await laptop.root('mv spare package');
      }
    },
    'port forwarder killed': killed('forward', 'the port forwarder'),
    'uplink killed': killed('uplink', 'the uplink process'),
    async "node's PID file lost"() {
      await user.provide('quick');
      await laptop.root(`rm ${state}/sandbox/nodes/m-k8s/pid`);
      await user.startWithData();
      expect((await laptop.run(['pgrep', '-c', 'tini-static'])).output).toBe('2');
    },
    async 'shell suspended'() {
      await user.provide('quick');
      const script = `set -m; "$@" shell m-k8s -- sh -c 'touch /run/started; sleep 600' > /dev/null 2>&1 &
        until "$@" shell m-k8s -- test -e /run/started; do sleep 0.2; done
        kill -TSTP -- -$!; "$@" stop dev; code=$?; kill -CONT -- -$!; exit $code`;
      const cli = ['node', `${laptop.work}/package/dist/coxswain/start.cjs`];
      succeeded('stop', await laptop.run(['bash', '-c', script, 'bash', ...cli]));
      await user.startWithData();
    },
  };
  return Promise.resolve(new Map(Object.entries(cases)));
}
