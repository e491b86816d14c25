import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { formatAdvice, joinAdvice } from '../../../pkg/base/advice.ts';
import { readStatus } from '../../../pkg/cluster/operations/read-status.ts';
import {
  curl,
  driver,
  eventually,
  kubectl,
  clusterNode,
  readyPods,
  runCluster,
  stateDirectory,
  tryKubectl,
} from './cluster.ts';
import { Writer } from './writer.ts';
import { useCluster } from './use-cluster.ts';
import { openBackend } from '../../../pkg/cluster/drivers/drivers.ts';
import { LocalCluster } from '../../../pkg/cluster/cluster.ts';
import { quietHost } from '../../../pkg/cluster/testing/fake-backend.ts';

useCluster('custom');

/** Set FAILOVERS=10 for a meaningful median. */
const failovers = Number(process.env['FAILOVERS'] ?? 3);
const names = ['m-k8s', 'm2-k8s', 'm3-k8s'];
const pki = '/etc/kubernetes/pki/etcd';

/** Returns the nodes whose etcd member is healthy, as seen from one of them. */
async function voters(on: string): Promise<readonly string[]> {
  const etcdctl = `ETCDCTL_API=3 etcdctl --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key`;
  const { stdout } = await clusterNode(on).exec(['sh', '-c', `${etcdctl} endpoint health --cluster 2>&1`]);
  return names.filter((name) => stdout.includes(`${clusterNode(name).ip}:2379 is healthy`));
}

/** Returns the node that holds the control plane's shared address. */
async function holder(): Promise<string | undefined> {
  for (const name of names.filter((one) => clusterNode(one).isUp)) {
    const { stdout } = await clusterNode(name).exec(['ip', '-o', '-4', 'address', 'show', 'dev', 'eth0']);
    if (stdout.includes(` ${driver.sharedAddress}/`)) return name;
  }
  return undefined;
}

async function healthy(): Promise<void> {
  await eventually(
    'all etcd members, nodes and control plane pods are healthy',
    async () => {
      const nodes = await kubectl('get', 'nodes', '--no-headers');
      const pods = await kubectl('get', 'pods', '-n', 'kube-system', '-l', 'tier=control-plane', '--no-headers');
      return { nodes, pods, voters: await voters('m-k8s') };
    },
    (now) =>
      now.voters.length === 3 &&
      (now.nodes.match(/ Ready /g) ?? []).length === 3 &&
      (now.pods.match(/ 1\/1 +Running /g) ?? []).length === 12,
    240_000,
  );
}

beforeAll(async () => {
  if (driver.nodes().some(({ name }) => name === 'm2-k8s') && process.env['KEEP_CLUSTER'] === '1') return;
  runCluster('down');
  runCluster('up', '--control-planes=3');
  await healthy();
}, 600_000);

afterAll(() => {
  if (process.env['KEEP_CLUSTER'] !== '1') runCluster('down');
});

test('acknowledged writes survive the loss of any one node, and the node recovers', async () => {
  const takenMs: number[] = [];
  const writer = new Writer(`w${Date.now()}`);
  for (let round = 0; round < failovers; round++) {
    await writer.nextMs(120_000);
    const lost = round % 2 === 0 ? ((await holder()) ?? 'm-k8s') : (names[round % 3] as string);
    await clusterNode(lost).powerOff();
    const ms = await writer.nextMs(120_000);
    takenMs.push(ms);
    process.stdout.write(`${lost} lost: the next write was acknowledged after ${(ms / 1000).toFixed(1)} s\n`);
    expect(await holder()).not.toBe(lost);
    await clusterNode(lost).powerOn();
    await healthy();
  }
  await writer.stop();
  expect(writer.count).toBeGreaterThan(failovers);
  expect(await writer.missing()).toEqual([]);
  writer.close();
  const median = [...takenMs].sort((a, b) => a - b)[Math.floor(takenMs.length / 2)] ?? 0;
  process.stdout.write(`median of ${failovers}: ${(median / 1000).toFixed(1)} s; ${writer.count} writes\n`);
}, 1_500_000);

test('with two nodes lost, pods and cached reads keep working, writes fail with a clear error, and the cluster recovers', async () => {
  await kubectl('create', 'deployment', 'steady', '--image=nginx:1.22.1', '--replicas=3');
  await kubectl('expose', 'deployment', 'steady', '--port=80');
  const pods = await readyPods('app=steady', 3);
  const last = 'm3-k8s';
  await Promise.all(names.filter((name) => name !== last).map((name) => clusterNode(name).powerOff()));
  await eventually('the remaining node has the address', holder, (name) => name === last);

  const here = pods.filter(({ spec }) => spec.nodeName === last).map(({ status }) => status.podIP);
  expect(here).not.toEqual([]);
  for (const ip of here) expect((await curl(last, `http://${ip}/`)).stdout).toContain('Welcome to nginx');
  const cached = '/api/v1/namespaces/default/pods?resourceVersion=0';
  const read = await eventually('a read from the cache', () => kubectl('get', '--raw', cached), Boolean);
  expect(read).toContain('steady-');
  const write = await tryKubectl(['create', 'configmap', 'never', '--request-timeout=15s']);
  expect(write.code).not.toBe(0);
  expect(write.stderr).toMatch(/etcdserver: (request timed out|no leader)|timed? ?out/i);
  const cluster = new LocalCluster(stateDirectory, quietHost(openBackend));
  const { warnings } = await readStatus(cluster);
  expect(formatAdvice(joinAdvice(warnings, '\n'))).toContain('it needs 2 of its 3 members, and m-k8s, m2-k8s are down');

  for (const name of names) await clusterNode(name).powerOn();
  await healthy();
  await readyPods('app=steady', 3);
}, 600_000);
