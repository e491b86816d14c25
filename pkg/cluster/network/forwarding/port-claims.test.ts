// Runs the forwarders of several clusters on one simulated host.
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { VirtualDependencies } from '../../../base/testing/service-rig.ts';
import { stub } from '../../../base/testing/stub.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { ForwardedPort } from '../../model/contracts/node.ts';
import { completeSpec } from '../../model/settings/resolve.ts';
import { writeRecord } from '../../model/state/cluster-record.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { HostListener, PortRequest } from './forward-listen.ts';
import { ServiceForwarder } from './forward-services.ts';

let clustersDirectory: string;
/** The name of the cluster that listens on each port. */
let listening: Map<number, string>;

beforeEach(() => {
  clustersDirectory = temporaryDirectory('claims-');
  listening = new Map();
});

/** For "any free port", it picks the lowest, so that a closed port is the first to be used again. */
function listen(cluster: string, { candidates }: PortRequest): HostListener {
  let port = candidates.find((candidate) => !listening.has(candidate)) || 40_000;
  while (listening.has(port)) port++;
  listening.set(port, cluster);
  return { port, server: stub({ close: () => listening.delete(port) }) };
}

function stop(cluster: string): void {
  listening = new Map([...listening].filter(([, name]) => name !== cluster));
}

/** Returns a function that gives the cluster these Services, each with endpoints unless it is idle. */
async function start(
  cluster: string,
  { isTemporary = false, isIdle = false } = {},
): Promise<(...services: Service[]) => Promise<ForwardedPort[]>> {
  const stateDirectory = path.join(clustersDirectory, cluster);
  const stateFile = path.join(stateDirectory, 'ports.json');
  mkdirSync(stateDirectory, { recursive: true });
  const owner = isTemporary ? { owner: { process: '1', scope: '' } } : {};
  await writeRecord(stateDirectory, { version: 4, migration: 0, spec: completeSpec({}), isComplete: true, ...owner });
  const forwarder = new ServiceForwarder(
    {
      kubeconfig: '',
      stateFile,
      stateDirectory,
      clustersDirectory,
      nodes: ['192.0.2.10'],
      open: async (requests) => requests.map((request) => listen(cluster, request)),
      pass: () => undefined,
    },
    new VirtualDependencies(),
  );
  return async (...services) => {
    const names = services.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
    await forwarder.sync(services, [], [], new Set(isIdle ? [] : names));
    return JSON.parse(readFileSync(stateFile, 'utf8')) as ForwardedPort[];
  };
}

function loadBalancer(namespace: string, name: string, port: number): Service {
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
  const spec = { type: 'LoadBalancer' as const, ports: [{ port }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { namespace, name }, spec, status };
}

function withNodePort(nodePort: number): Service {
  return { ...web, spec: { type: 'NodePort', ports: [{ port: 80, nodePort }] } };
}

const web = loadBalancer('default', 'web', 8888);
const ingress = loadBalancer('kube-system', 'ingress', 80);

test('a temporary cluster takes no well-known port', async () => {
  const publish = await start('test', { isTemporary: true });
  const ports = await publish(withNodePort(30_080), ingress);
  expect(ports).toMatchObject([
    { kind: 'NodePort', wanted: 0, port: 40_000 },
    { kind: 'LoadBalancer', wanted: 0, port: 40_001 },
  ]);
});

test("a Service that a rollback restores has its former port, which another test's Service has not taken", async () => {
  const publishFirst = await start('first', { isTemporary: true });
  const publishSecond = await start('second', { isTemporary: true });
  await publishFirst(ingress, web);
  await publishFirst();
  expect(await publishSecond(web)).toMatchObject([{ port: 40_002 }]);
  expect(await publishFirst(web)).toMatchObject([{ port: 40_000 }]);
  expect(await publishFirst(ingress)).toMatchObject([{ port: 40_001 }]);
  expect([...listening.keys()].sort()).toEqual([40_001, 40_002]);
});

test('the port of a deleted Service stays with its cluster, until that is deleted', async () => {
  const publishDev = await start('dev');
  await publishDev(web);
  await publishDev();
  const publishOther = await start('other');
  expect(await publishOther(web)).toMatchObject([{ port: 16_888, usedBy: { 8888: 'the cluster "dev"' } }]);

  rmSync(path.join(clustersDirectory, 'dev'), { recursive: true });
  expect(await publishOther(web)).toMatchObject([{ port: 16_888 }]);
  expect(await (await start('third'))(web)).toMatchObject([{ port: 8888 }]);
});

test('clusters keep their ports when they start again in another order', async () => {
  const names = ['first', 'second', 'third'];
  for (const name of names) await (await start(name))(web);
  const before = new Map(listening);
  for (const name of names) stop(name);
  for (const name of names.toReversed()) await (await start(name))(web);
  expect(listening).toEqual(before);
});

test('a stopped cluster keeps the port of its ingress controller only if it has used it', async () => {
  await (await start('idle', { isIdle: true }))(ingress);
  stop('idle');
  expect(await (await start('used'))(ingress)).toMatchObject([{ port: 80 }]);
  stop('used');
  expect(await (await start('third'))(ingress)).toMatchObject([{ port: 8080 }]);
});

test('a Service that gets another node port is published there', async () => {
  const publish = await start('dev');
  await publish(withNodePort(30_001));
  expect(await publish(withNodePort(30_002))).toMatchObject([{ port: 30_002 }]);
});
