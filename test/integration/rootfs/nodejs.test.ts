import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { release, version } from 'node:os';
import path from 'node:path';
import { buildSync } from 'esbuild';
import { installed, namespacesDriver, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { Toolbox } from '../../../pkg/host/toolbox.ts';
import { provideNodeCommands } from '../../../pkg/rootfs/bundle-files.ts';
import { pinnedGroup } from '../../../pkg/rootfs/package-list.ts';
import { linkTestRootfs } from '../../../pkg/rootfs/rootfs.fixture.ts';
import { asDefaultSnapshot } from '../../../pkg/rootfs/startup-snapshot.ts';

const test = testWith(namespacesDriver, installed('xz'));

const repository = path.resolve(__dirname, '../../..');
const directory = temporaryDirectory('nodejs-');
const cache = path.join(directory, 'cache');
beforeAll(() => linkTestRootfs(directory), 300_000);

function run(snapshot: string, ...args: readonly string[]): Promise<string> {
  const flags = [`--snapshot-blob=/usr/lib/coxswain/js/${snapshot}`, '--max-semi-space-size=1'];
  return new Toolbox(directory).mustRun(['env', '--chdir=/usr', 'NAME=value', 'node', ...flags, ...args]);
}

test.each(['main.blob', 'threads.blob'])(
  'the pinned Node.js starts from %s with its own state',
  async (snapshot) => {
    const script = path.join(directory, 'state.cjs');
    writeFileSync(
      script,
      `new (require('worker_threads').Worker)('require("worker_threads").parentPort.postMessage(1)', { eval: true })
      .once('message', async (worker) => console.log(JSON.stringify({
        random: Math.random(),
        version: process.versions.node,
        state: [process.cwd(), process.env.NAME, process.argv[2], worker, [2, 1].toSorted(), (1e6).toLocaleString('de')],
        zone: new Intl.DateTimeFormat('en-US', { timeZone: 'Asia/Kolkata', timeZoneName: 'longOffset' }).format(0),
        sorted: ['b10', 'B9', '\u00e4'].sort(new Intl.Collator('en', { numeric: true }).compare).join(),
        decoded: ['utf-16le', 'latin1'].map((name) => new TextDecoder(name).decode(Buffer.from([65, 0]))[0]).join(),
        host: new URL('http://b\u00fccher.example').host,
        fetched: await (await fetch('data:,text')).text(),
      })))`,
    );
    const start = async () => JSON.parse(await run(snapshot, script, 'argument')) as { readonly random: number };
    const { pinned } = pinnedGroup(path.join(repository, 'deploy'), 'rootfs');
    const first = await start();
    expect(first).toMatchObject({
      version: expect.stringContaining(/\/nodejs_(\d+\.)/.exec(pinned.map((file) => file.path).join())?.[1] ?? 'none'),
      state: ['/usr', 'value', 'argument', 1, [1, 2], '1.000.000'],
      zone: '1/1/1970, GMT+05:30',
      sorted: '\u00e4,B9,b10',
      decoded: 'A,A',
      host: 'xn--bcher-kva.example',
      fetched: 'text',
    });
    expect((await start()).random).not.toBe(first.random);
  },
  60_000,
);

test('the added files have nothing of the host that built them', () => {
  const added = path.join(cache, 'rootfs/usr/lib/coxswain/js');
  const names = readdirSync(added);
  expect(names).toEqual(expect.arrayContaining(['0.js', 'main.blob', 'threads.blob']));
  const hostValues = [release(), version(), path.join(repository, '.cache'), `PATH=${process.env['PATH']}`];
  const found = names.flatMap((name) => {
    const content = readFileSync(path.join(added, name));
    return hostValues.filter((value) => content.includes(value)).map((value) => `${name}: ${value}`);
  });
  expect(found).toEqual([]);
});

test.each(['main.blob', 'threads.blob'])('a process that starts from %s sees its own host', async (snapshot) => {
  const script = `const os = require('os');
    console.log(JSON.stringify([os.release(), os.hostname(), os.tmpdir(), new Date(0).getHours(), process.env]))`;
  const environment = { TMPDIR: '/other', TZ: 'Asia/Tokyo' };
  // With --uname-2.6, the kernel reports another version.
  const otherHost = ['unshare', '--uts', 'sh', '-c', 'hostname other && exec setarch --uname-2.6 env -i "$@"', 'sh'];
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  const node = ['/usr/bin/node', `--snapshot-blob=/usr/lib/coxswain/js/${snapshot}`, '--eval', script];
  const output = await new Toolbox(directory).mustRun([...otherHost, ...variables, ...node]);
  expect(JSON.parse(output)).toEqual([expect.stringMatching(/^2\.6\./), 'other', '/other', 9, environment]);
});

test("the nodes' Node.js accepts the code caches that are prepared for it", async () => {
  const dist = path.join(directory, 'dist/coxswain');
  mkdirSync(dist, { recursive: true });
  const entryPoints = ['compile', 'code-cache'].map((name) => path.join(repository, `cmd/coxswain/${name}.ts`));
  buildSync({ entryPoints, bundle: true, platform: 'node', outdir: dist, outExtension: { '.js': '.cjs' } });
  for (const name of ['../coxswain.cjs', 'etcd.cjs', 'what-if.cjs']) writeFileSync(path.join(dist, name), '1');

  const commands = await provideNodeCommands(cache, `${dist}.cjs`);
  const names = commands.files.map((file) => path.basename(file));
  expect(names).toEqual(['code-cache.cjs', 'compile.cjs', 'etcd.cache', 'etcd.cjs']);
  const script = path.join(directory, 'load.cjs');
  writeFileSync(
    script,
    `require('v8').setFlagsFromString('--max-semi-space-size=0');
    console.log(require(process.argv[2]).compileBundle(process.argv[5]).fromCache)`,
  );
  expect(await run('main.blob', script, ...commands.files)).toBe('true\n');

  expect(await provideNodeCommands(cache, `${dist}.cjs`)).toEqual(commands);
  writeFileSync(`${dist}.cjs`, '2');
  expect(readFileSync((await provideNodeCommands(cache, `${dist}.cjs`)).bundle, 'utf8')).toBe('2');
  expect(() => readFileSync(commands.bundle)).toThrow('ENOENT');
}, 60_000);

test('a snapshot of an unknown format is left alone', () => {
  const snapshot = readFileSync(path.join(cache, 'rootfs/usr/lib/coxswain/js/main.blob'));
  expect(asDefaultSnapshot(snapshot.subarray(0, 100_000), () => true)).toBeUndefined();
});
