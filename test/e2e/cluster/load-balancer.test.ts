import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { ForwardedPort } from '../../../pkg/cluster/node.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { apply, curl, eventually, kubectl, machine, readyPods, stateDirectory, tryKubectl } from './cluster.ts';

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
    30_000,
  );

/** The machine whose interface has the address. */
const ownerOf = (address: string): Promise<string> =>
  eventually(
    `a machine has ${address}`,
    async () => {
      const names = ['m-k8s', 'w1-k8s', 'w2-k8s'];
      const answers = await Promise.all(
        names.map((name) => (machine(name).isUp ? machine(name).exec(['ip', '-o', 'addr', 'show']) : undefined)),
      );
      return names.find((_, index) => answers[index]?.stdout.includes(` ${address}/32 `) === true) ?? '';
    },
    (name) => name !== '',
    30_000,
  );

const forwarded = (name: string): ForwardedPort | undefined =>
  (JSON.parse(readFileSync(path.join(stateDirectory, 'lab/ports.json'), 'utf8')) as readonly ForwardedPort[]).find(
    (row) => row.service === `${namespace}/${name}` && row.kind === 'LoadBalancer',
  );

beforeAll(async () => {
  await kubectl('create', 'namespace', namespace);
  await kubectl('create', 'deployment', 'web', '--image=nginx', '--replicas=2', '-n', namespace);
  await readyPods('app=web', 2, namespace);
}, 180_000);

afterAll(async () => {
  await tryKubectl(['delete', 'namespace', namespace, '--wait=false']);
});

test('a Service answers at an address of the pool, and at 127.0.0.1 of the host', async () => {
  await service('web', {});
  const address = await addressOf('web');
  expect(address).toMatch(/^192\.168\.1\.2[0-5]\d$/);
  const owner = await ownerOf(address);
  const client = owner === 'm-k8s' ? 'w1-k8s' : 'm-k8s';
  await eventually(
    'it answers',
    () => curl(client, `http://${address}:${port}/`),
    ({ stdout }) => stdout.includes('nginx'),
    20_000,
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
}, 120_000);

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
      20_000,
    );
  const other = ['m-k8s', 'w2-k8s'].find((name) => name !== owner) ?? '';
  expect((await curl(other, `http://192.168.1.242:${port}/`)).code).not.toBe(0);
  expect(await kubectl('get', 'service', 'other', '-n', namespace, '-o', 'jsonpath={.status.loadBalancer}')).toBe('{}');
  await kubectl('delete', 'service', 'asked', 'other', '-n', namespace, '--timeout=30s');
}, 120_000);

test('the address moves within seconds when its machine loses power', async () => {
  await service('moving', {});
  const address = await addressOf('moving');
  let owner = await ownerOf(address);
  if (owner === 'm-k8s') {
    // Cluster traffic needs the API server for nothing, but this test does.
    await kubectl('label', 'node', 'm-k8s', 'node.kubernetes.io/exclude-from-external-load-balancers=');
    owner = await eventually(
      'it has moved',
      () => ownerOf(address),
      (name) => name !== 'm-k8s',
    );
  }
  await eventually(
    'it answers',
    () => curl('m-k8s', `http://${address}:${port}/`),
    ({ code }) => code === 0,
    20_000,
  );
  await machine(owner).powerOff();
  const off = Date.now();
  const next = await ownerOf(address);
  expect(next).not.toBe(owner);
  let answers = 0;
  // kube-proxy still sends half of the connections to the pod that was on the lost machine.
  while (answers < 3 && Date.now() < off + 60_000) {
    const { code } = await machine('m-k8s').exec([
      'curl',
      '-sS',
      '-o',
      '/dev/null',
      '--max-time',
      '1',
      `http://${address}:${port}/`,
    ]);
    if (code === 0) answers++;
    await delay(100);
  }
  process.stdout.write(`the address answered ${((Date.now() - off) / 1000).toFixed(1)} s after the power failed\n`);
  expect(answers).toBe(3);
  await machine(owner).powerOn();
  await tryKubectl(['label', 'node', 'm-k8s', 'node.kubernetes.io/exclude-from-external-load-balancers-']);
  await eventually(
    'the machine is back',
    () => kubectl('wait', '--for=condition=Ready', `node/${owner}`, '--timeout=5s'),
    () => true,
    120_000,
  );
}, 300_000);
