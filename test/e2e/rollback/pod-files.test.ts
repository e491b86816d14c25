/** A checkpoint loses no file, and a rollback restores every file that a pod can write, or says why it cannot. */
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { TestCluster } from '../../support/test-cluster.ts';

jest.setTimeout(600_000);

const cluster = new TestCluster();
const hostDirectory = path.join(cluster.home, 'project');
const idle = 'trap exit TERM; sleep 1d & wait';

const inPod = (name: string, script: string) => cluster.kubectl('exec', name, '--', 'sh', '-ec', script);
const onNode = (script: string) => cluster.coxswain(['shell', '--', 'sh', '-ec', script]);
const checkpoint = (...flags: string[]) => cluster.coxswain(['checkpoint', ...flags]);
const rollback = (...flags: string[]) => cluster.coxswain(['rollback', ...flags]);

interface PodOptions {
  readonly volume?: object;
  readonly spec?: object;
  readonly container?: object;
  readonly labels?: Record<string, string>;
}

async function run(name: string, script: string, { volume, spec, container, labels }: PodOptions = {}) {
  const volumeMounts = volume && [{ name: 'volume', mountPath: '/volume' }];
  const containers = [{ name, image: 'busybox:1.37', command: ['sh', '-c', script], volumeMounts, ...container }];
  const volumes = volume && [{ name: 'volume', ...volume }];
  const metadata = { name, labels };
  await cluster.apply(
    JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers, volumes, ...spec } }),
  );
  await cluster.kubectl('wait', '--for=condition=Ready', '--timeout=200s', `pod/${name}`);
}

const restartCount = (name: string) =>
  cluster.kubectl('get', 'pod', name, '--output=jsonpath={.status.containerStatuses[0].restartCount}');

beforeAll(async () => {
  mkdirSync(hostDirectory);
  await cluster.create('--quick', '--offline', `--mount=${hostDirectory}:/project`);
  await checkpoint('--as=empty');
});
afterEach(async () => {
  await cluster.kubectl('delete', 'pods', '--all', '--force');
});
afterAll(() => cluster.remove());

describe.each([
  ['repeatable', 'mkdir -p /www && httpd -f -h /www', {}],
  ['not repeatable', 'mkdir /www && httpd -f -h /www', {}],
  ['not repeatable, and never restarted', 'mkdir /www && httpd -f -h /www', { restartPolicy: 'Never' }],
  ['not repeatable in a memory volume', 'mkdir /volume/once && mkdir -p /www && httpd -f -h /www', {}],
])('a container whose command is %s', (_, script, spec) => {
  const seed = `echo seeded | tee /www/index.html /volume/file /dev/shm/file; chown 7:8 /www/index.html; chmod 640 /volume/file
    rm /bin/yes; mkdir /new; cp -a /bin /new; rm -r /bin; /new/bin/cp -a /new/bin /; rm -r /new /etc/group; echo 192.0.2.1 seeded >> /etc/hosts`;
  const describeFiles = `wget -qO- localhost; cat /volume/file /dev/shm/file; stat -c %u:%g:%a /www/index.html /volume/file
    ls /www /bin /etc; tail -1 /etc/hosts`;

  test('has its files after the checkpoint, and after each rollback', async () => {
    await run('web', script, { spec, volume: { emptyDir: { medium: 'Memory' } } });
    await inPod('web', seed);
    const seeded = await inPod('web', describeFiles);
    await checkpoint();
    expect(await inPod('web', describeFiles)).toBe(seeded);
    await inPod('web', 'echo test | tee /www/index.html /www/new /volume/file /dev/shm/file /etc/hosts');
    await rollback();
    expect(await inPod('web', describeFiles)).toBe(seeded);
    await cluster.kubectl('delete', 'pod', 'web', '--force');
    await rollback();
    expect(await inPod('web', describeFiles)).toBe(seeded);
    expect(await restartCount('web')).toBe('0');
  });
});

test('a container that restarts after a rollback has fresh files', async () => {
  await run('app', idle);
  await inPod('app', 'touch /seed');
  await checkpoint();
  await inPod('app', 'ls /seed; kill 1');
  await cluster.kubectl('wait', '--for=jsonpath={.status.containerStatuses[0].restartCount}=1', 'pod/app');
  await cluster.kubectl('wait', '--for=condition=Ready', 'pod/app');
  await expect(inPod('app', 'ls /seed')).rejects.toThrow('No such file');
});

test('a container starts from the image that it had, although its tag has moved', async () => {
  await cluster.coxswain(['image', 'tag', 'busybox:1.37', 'app:moving']);
  await run('app', idle, { container: { image: 'app:moving' } });
  await cluster.coxswain(['image', 'tag', 'nginx', 'app:moving']);
  await checkpoint();
  await rollback();
  await inPod('app', 'test ! -e /usr/sbin/nginx');
});

test('a checkpoint names a program that can have its state neither before nor after its start', async () => {
  await run('db', `mkdir /data && head -c 9 /dev/zero > /data/table && exec 3<> /data/table && { ${idle}; } || exit 1`);
  await inPod('db', 'echo row >> /data/table');
  await expect(checkpoint()).rejects.toThrow(/pod default\/db: .* cannot get \/data\/table/);
});

test('a hostPath file and an empty emptyDir keep their owners and modes', async () => {
  await run('file', idle, { volume: { hostPath: { path: '/mnt/app.db', type: 'FileOrCreate' } } });
  await run('empty', idle, { volume: { emptyDir: {} } });
  for (const name of ['file', 'empty']) await inPod(name, 'chown 9:9 /volume; chmod 700 /volume');
  await checkpoint();
  await inPod('file', 'echo test > /volume');
  for (const name of ['file', 'empty']) await inPod(name, 'chown 1:1 /volume; chmod 777 /volume');
  await rollback();
  expect(await inPod('file', 'stat -c %u:%a:%s /volume')).toBe('9:700:0\n');
  expect(await inPod('empty', 'stat -c %u:%a /volume')).toBe('9:700\n');
});

test('an empty /dev/shm and the network files keep their owners and modes', async () => {
  const files = '/dev/shm /etc/hosts /etc/resolv.conf';
  const describeFiles = () => inPod('app', `stat -c %u:%g:%a ${files}`);
  await run('app', idle);
  const fresh = await describeFiles();
  await checkpoint('--as=fresh');
  await inPod('app', `chown 7:8 ${files}; chmod 750 ${files}`);
  await checkpoint();
  await cluster.kubectl('delete', 'pod', 'app', '--force');
  await rollback();
  expect(await describeFiles()).toBe('7:8:750\n'.repeat(3));
  await rollback('--to=fresh');
  expect(await describeFiles()).toBe(fresh);
});

test.each(['/mnt', '/tmp', '/var/log', '/etc/ssl', '/run/application', '/var/lib'])(
  'a test that mounts %s leaves nothing in it, and the node keeps working',
  async (directory) => {
    await onNode(`mkdir -p ${directory}; echo fixture > ${directory}/fixture`);
    await checkpoint();
    await run('test', idle, { volume: { hostPath: { path: directory } } });
    await inPod('test', 'echo test | tee /volume/fixture /volume/new');
    await cluster.kubectl('delete', 'pod', 'test', '--force');
    await onNode('echo mine > /root/notes');
    await rollback();
    expect(await onNode(`cat ${directory}/fixture /root/notes; test ! -e ${directory}/new`)).toBe('fixture\nmine\n');
    await run('next', idle);
  },
);

test('a checkpoint refuses a pod that can write to a mount of the host, unless it has the label', async () => {
  await run('editor', idle, { volume: { hostPath: { path: '/project' } } });
  await expect(checkpoint()).rejects.toThrow(/pod default\/editor, because \/project/);
  await cluster.kubectl('label', 'pod', 'editor', 'coxswain.io/keep-running=true');
  await checkpoint();
  await inPod('editor', 'echo kept > /volume/file');
  await rollback();
  expect(readFileSync(path.join(hostDirectory, 'file'), 'utf8')).toBe('kept\n');
});

test.each([
  ['/project', '/volume/written', '/project/written'],
  ['/', '/volume/usr/bin/written', '/usr/bin/written'],
])('a rollback accepts a test that reads %s, and fails once a test has written', async (directory, file, onTheNode) => {
  const volume = { hostPath: { path: directory } };
  await checkpoint();
  await run('reader', idle, { volume });
  await rollback();
  await run('writer', idle, { volume });
  await inPod('writer', `touch ${file}`);
  await cluster.kubectl('delete', 'pod', 'writer', '--force');
  await expect(rollback()).rejects.toThrow(`${onTheNode} on m-k8s has changed`);
  await checkpoint();
  await rollback();
  await expect(rollback('--to=empty')).rejects.toThrow(onTheNode);
});
