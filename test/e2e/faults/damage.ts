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

/** Damages each entry of a cache in turn. `check` runs with the damage. */
async function cacheCases(
  user: User,
  cache: string,
  check: (damage: () => Promise<unknown>) => Promise<void>,
): Promise<Cases> {
  const cases = new Map<string, () => Promise<void>>();
  const add = (entries: readonly string[], ...kinds: readonly Damage[]): void => {
    for (const entry of entries)
      for (const kind of kinds)
        cases.set(`${entry} ${kind}`, () => check(() => user.laptop.root(damages[kind], `${cache}/${entry}`)));
  };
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

/** There is no network, so the packages that a rebuild needs are in the user's store of downloads. */
async function storeDownloads(user: User): Promise<void> {
  await user.laptop.root(`cd home/.cache/coxswain; [ ! -e downloads ] || exit 0; install -d -o 4321 downloads
    find images/debs -type f ! -name '.*' -exec sha256sum {} + | while read -r sum file; do ln -f "$file" downloads/$sum; done`);
}

export async function userCache(user: User): Promise<Cases> {
  await storeDownloads(user);
  await user.provide('quick');
  return cacheCases(user, 'home/.cache/coxswain/images', async (damage) => {
    await user.wipe();
    await damage();
    await user.provide('quick');
    await pullImages(user);
  });
}

export async function clusterCache(user: User): Promise<Cases> {
  await storeDownloads(user);
  await user.provide('quick');
  return cacheCases(user, `${state}/cache`, async (damage) => {
    await user.provide('quick');
    await damage();
    await user.startWithData();
    await pullImages(user);
    await user.must('save', 'dev', 'new.tar');
  });
}

/** Returns the same cases, with the node archive installed. */
export const withNodeArchive =
  (casesOf: (user: User) => Promise<Cases>) =>
  async (user: User): Promise<Cases> => {
    await user.laptop.root(`[ -e node-archive ] || { mkdir node-archive
        archive=$("$repository"/{node_modules/.bin/tsx,deploy/package/build-node-package.ts} \\
          "$repository"/{.coxswain/cache,dist/coxswain.cjs} built --fast)
        tar -xf "$archive" --strip-components=1 -C node-archive; }
      mkdir -p node_modules; ln -sfn ../node-archive node_modules/coxswain-node-linux-${process.arch}`);
    await user.wipe();
    const cases = [...(await casesOf(user))];
    // The archive replaces the inputs of a build.
    return new Map(cases.filter(([name]) => !/^(debs|busybox|state|(?!package).*\.inputs)/.test(name)));
  };

/** `list`, `stop --force` and `delete` work with any one file damaged, and `start` works or names that file. */
export async function stateFiles(user: User): Promise<Cases> {
  await user.provide('quick');
  const patterns = [
    '[^/]+',
    'lab/[^/]+',
    'lab/nodes/m-k8s/[^/]+',
    'bin/coxswain(.cjs)?',
    'bin/scripts/(join|launch).sh',
  ];
  const files = await find(
    user,
    state,
    `-maxdepth 4 -type f -regextype egrep -regex '${state}/(${patterns.join('|')})'`,
  );
  const cases = new Map<string, () => Promise<void>>();
  for (const name of [...files.filter((file) => !file.endsWith('.log')), 'cache/rootfs/usr/bin/rm'])
    for (const kind of ['removed', 'emptied', 'truncated'] as const) {
      const file = `${state}/${name}`;
      const damage = async (): Promise<void> => {
        await user.laptop.root(`cp -p "$1" intact; ${damages[kind]}`, file);
        expect(await user.must('list')).toContain('dev');
      };
      cases.set(`${name} ${kind}, then delete`, async () => {
        await user.provide('quick');
        user.kind = undefined;
        await user.inPod('mkdir /data/own; touch /data/own/file; chown -R 1000 /data/own');
        await damage();
        await user.must('delete', 'dev');
        await user.expectDeleted();
      });
      if (name.startsWith('cache/')) continue;
      cases.set(`${name} ${kind}, then stop`, async () => {
        await user.provide('quick');
        await damage();
        await user.must('stop', 'dev', '--force');
        expect((await user.laptop.run(['pgrep', 'tini-static'])).output).toBe('');
        const { code, output } = await user.laptop.coxswain(['start', 'dev']);
        if (code !== 0) {
          expect(output).toMatch(new RegExp(`failed: .*${path.basename(name)}.*\nfix: `));
          await user.laptop.root('cp -p intact "$1"', file);
        }
        await user.startWithData();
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
    (await laptop.run(['pgrep', '-f', `^[^ ]*(${program}) .*cluster ${command} `])).output.split('\n');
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
      await laptop.root(`rm ${state}/lab/nodes/m-k8s/pid`);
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
