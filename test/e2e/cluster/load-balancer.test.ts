import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { ForwardedPort } from '../../../pkg/cluster/model/contracts/node.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import {
  apply,
  clusterNode,
  createNamespace,
  curl,
  eventually,
  kubectl,
  readyPods,
  stateDirectory,
  tryKubectl,
} from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const namespace = 'balanced';
const port = 8093;

const service = (name: string, spec: object): Promise<string> =>
  apply(
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, namespace },
      spec: { type: 'LoadBalancer', selector: { app: 'web' }, ports: [{ port, targetPort: 80 }], ...spec },
    }),
  );

const addressOf = (name: string): Promise<string> =>
  eventually(
    `${name} has an address`,
    () => kubectl('get', 'service', name, '-n', namespace, '-o', 'jsonpath={.status.loadBalancer.ingress[0].ip}'),
    (ip) => ip !== '',
  );

/** Returns the node whose interface has the address. */
const ownerOf = (address: string): Promise<string> =>
  eventually(
    `a node has ${address}`,
    async () => {
      const names = ['m-k8s', 'w1-k8s', 'w2-k8s'];
      const answers = await Promise.all(
        names.map((name) =>
          clusterNode(name).isUp ? clusterNode(name).exec(['ip', '-o', 'addr', 'show']) : undefined,
        ),
      );
      return names.find((_, index) => answers[index]?.stdout.includes(` ${address}/32 `) === true) ?? '';
    },
    (name) => name !== '',
  );

const forwarded = (name: string): ForwardedPort | undefined =>
  (JSON.parse(readFileSync(path.join(stateDirectory, 'sandbox/ports.json'), 'utf8')) as readonly ForwardedPort[]).find(
    (row) => row.service === `${namespace}/${name}` && row.kind === 'LoadBalancer',
  );

beforeAll(async () => {
  await createNamespace(namespace);
  await kubectl('create', 'deployment', 'web', '--image=nginx', '--replicas=2', '-n', namespace);
  await readyPods('app=web', 2, namespace);
});

afterAll(async () => {
  await tryKubectl(['delete', 'namespace', namespace, '--wait=false']);
});

test("a Service responds at an address from the pool, and at the host's 127.0.0.1", async () => {
  await service('web', {});
  const address = await addressOf('web');
  expect(address).toMatch(/^192\.168\.1\.2[0-5]\d$/);
  const owner = await ownerOf(address);
  const client = owner === 'm-k8s' ? 'w1-k8s' : 'm-k8s';
  await eventually(
    'it responds',
    () => curl(client, `http://${address}:${port}/`),
    ({ stdout }) => stdout.includes('nginx'),
  );
  const row = await eventually(
    'the host has a port',
    () => Promise.resolve(forwarded('web')),
    (found) => found?.port !== undefined,
  );
  const page = await runCommand('curl', ['-sS', '--max-time', '5', `http://127.0.0.1:${row?.port}/`]);
  expect(page.stdout).toContain('nginx');
  await kubectl('delete', 'service', 'web', '-n', namespace, '--timeout=30s');
  await eventually(
    'the host has no port',
    () => Promise.resolve(forwarded('web')),
    (found) => found === undefined,
  );
});

test('loadBalancerIP, source ranges and another class are respected', async () => {
  await service('asked', { loadBalancerIP: '192.168.1.242', loadBalancerSourceRanges: ['192.168.1.101/32'] });
  await service('other', { loadBalancerClass: 'example.org/metal' });
  expect(await addressOf('asked')).toBe('192.168.1.242');
  const owner = await ownerOf('192.168.1.242');
  if (owner !== 'w1-k8s')
    await eventually(
      'the source may',
      () => curl('w1-k8s', `http://192.168.1.242:${port}/`),
      ({ code }) => code === 0,
    );
  const other = ['m-k8s', 'w2-k8s'].find((name) => name !== owner) ?? '';
  expect((await curl(other, `http://192.168.1.242:${port}/`)).code).not.toBe(0);
  expect(await kubectl('get', 'service', 'other', '-n', namespace, '-o', 'jsonpath={.status.loadBalancer}')).toBe('{}');
  await kubectl('delete', 'service', 'asked', 'other', '-n', namespace, '--timeout=30s');
});

test('the address moves to another node when its node loses power', async () => {
  await service('moving', {});
  const address = await addressOf('moving');
  let owner = await ownerOf(address);
  if (owner === 'm-k8s') {
    // Service traffic does not need the API server, but this test does.
    await kubectl('label', 'node', 'm-k8s', 'node.kubernetes.io/exclude-from-external-load-balancers=');
    owner = await eventually(
      'it has moved',
      () => ownerOf(address),
      (name) => name !== 'm-k8s',
    );
  }
  await eventually(
    'it responds',
    () => curl('m-k8s', `http://${address}:${port}/`),
    ({ code }) => code === 0,
  );
  await clusterNode(owner).powerOff();
  const next = await ownerOf(address);
  expect(next).not.toBe(owner);
  // kube-proxy still sends half of the connections to the pod that was on the lost node.
  for (const count of [1, 2, 3])
    await eventually(
      `response ${count} from the address`,
      () => curl('m-k8s', `http://${address}:${port}/`, '--max-time', '1'),
      ({ code }) => code === 0,
    );
  await clusterNode(owner).powerOn();
  await tryKubectl(['label', 'node', 'm-k8s', 'node.kubernetes.io/exclude-from-external-load-balancers-']);
  await eventually(
    'the node is Ready again',
    () => kubectl('wait', '--for=condition=Ready', `node/${owner}`, '--timeout=5s'),
    () => true,
    120_000,
  );
}, 300_000);
