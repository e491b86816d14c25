import { Network, type StartedNetwork, type StartedTestContainer } from 'testcontainers';
import { toolContainer } from './node-image.ts';
import { until } from './until.ts';

const debianEtcd = '/usr/bin/etcd';
/** Debian's, on the host and in the containers. The image's own etcdctl comes first in PATH. */
const etcdctl = '/usr/bin/etcdctl';
let network: StartedNetwork;
let ours: StartedTestContainer;
let theirs: StartedTestContainer;

async function etcd(name: string, entrypoint: readonly string[]): Promise<StartedTestContainer> {
  return (await toolContainer())
    .withNetwork(network)
    .withNetworkAliases(name)
    .withExposedPorts(2379)
    .withCopyFilesToContainer([
      { source: debianEtcd, target: '/debian-etcd', mode: 0o755 },
      { source: etcdctl, target: etcdctl, mode: 0o755 },
    ])
    .withEnvironment({ ETCDCTL_API: '3' })
    .withEntrypoint([...entrypoint])
    .withCommand([
      `--name=${name}`,
      '--data-dir=/tmp/data',
      '--listen-client-urls=http://0.0.0.0:2379',
      `--advertise-client-urls=http://${name}:2379`,
    ])
    .start();
}

async function runEtcdctl(container: StartedTestContainer, ...words: readonly string[]): Promise<string> {
  const { exitCode, output } = await container.exec([etcdctl, ...words]);
  expect({ exitCode, output }).toMatchObject({ exitCode: 0 });
  return output;
}

beforeAll(async () => {
  network = await new Network().start();
  [ours, theirs] = await Promise.all([etcd('ours', ['coxswain', 'etcd']), etcd('theirs', ['/debian-etcd'])]);
});
afterAll(async () => {
  await Promise.all([ours?.stop(), theirs?.stop()]);
  await network?.stop();
});

test("etcdctl make-mirror copies every key from this etcd to upstream's, and back", async () => {
  const content = (container: StartedTestContainer, prefix: string): Promise<string> =>
    runEtcdctl(container, 'get', '--prefix', prefix);
  for (const [from, to, prefix] of [
    [ours, 'theirs', '/a/'],
    [theirs, 'ours', '/b/'],
  ] as const) {
    for (let index = 0; index < 20; index++) await runEtcdctl(from, 'put', `${prefix}${index}`, `value ${index}`);
    await runEtcdctl(from, 'del', `${prefix}7`);
    // The mirror runs until its container stops, so an earlier exit is a failure.
    const mirror = from.exec([etcdctl, 'make-mirror', `--prefix=${prefix}`, `${to}:2379`]);
    const exited = mirror.then(({ output }) => Promise.reject(new Error(`make-mirror exited: ${output}`)));
    const mirrored = (isDone: (text: string) => boolean): Promise<unknown> =>
      Promise.race([exited, until(async () => (isDone(await content(target, prefix)) ? true : undefined))]);
    exited.catch(() => undefined);
    const [wanted, target] = [await content(from, prefix), from === ours ? theirs : ours];
    expect(wanted.split('\n').filter((line) => line.startsWith(prefix))).toHaveLength(19);
    await mirrored((text) => text === wanted);
    await runEtcdctl(from, 'put', `${prefix}late`, 'too');
    await mirrored((text) => text.includes(`${prefix}late`));
  }
});
