// The sandbox's sockets are ports of the loopback interface here.
import { Resolver } from 'node:dns/promises';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type AddressInfo } from 'node:net';
import path from 'node:path';
import { type Duplex, PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { runDuringTest, VirtualDependencies } from '../../../base/testing/service-rig.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { until } from '../../../base/testing/until.ts';
import { internalHostname } from '../../model/contracts/internal-server.ts';
import { completeSpec } from '../../model/settings/resolve.ts';
import { forwarderFiles, sandboxFiles, sandboxOf, stateFiles } from '../../model/state/layout.ts';
import { openApiSocket } from '../forwarding/api-socket.ts';
import { openPort, type PortRequest } from '../forwarding/forward-listen.ts';
import { nodeResolver } from './node-resolver.ts';
import type { SandboxSockets } from './sandbox-sockets.ts';
import { joinStreams } from '../../../base/join-streams.ts';

let clustersDirectory: string;
let stateDirectory: string;
/** The loopback port that stands for each ADDRESS:PORT/PROTOCOL of the sandbox. */
const ports = new Map<string, number>();
const addresses = new Set<string>();
const closers: (() => Promise<void>)[] = [];

function setLinks(links: readonly string[]): void {
  const record = { version: 4, migration: 0, isComplete: true, spec: completeSpec({ links }) };
  writeFileSync(stateFiles.record.pathIn(stateDirectory), JSON.stringify(record));
}

beforeEach(() => {
  clustersDirectory = temporaryDirectory('clusters-');
  stateDirectory = path.join(clustersDirectory, 'own');
  mkdirSync(stateDirectory);
  setLinks(['all']);
  ports.clear();
  addresses.clear();
});
afterEach(() => Promise.all(closers.splice(0).map((close) => close())));

function fakeSockets(takenProtocol?: string): SandboxSockets {
  const open = async ({ protocol, address, candidates: [port = 0] }: PortRequest) => {
    if (protocol === takenProtocol) return undefined;
    const server = await openPort(protocol, 0);
    ports.set(`${address}:${port}/${protocol}`, (server.address() as AddressInfo).port);
    return { server, port };
  };
  return {
    addAddress: (address) => Promise.resolve(void addresses.add(address)),
    removeAddress: (address) => Promise.resolve(void addresses.delete(address)),
    open: (requests) => Promise.all(requests.map(open)),
  };
}

async function startResolver(): Promise<Resolver> {
  const { logger } = new VirtualDependencies();
  runDuringTest(nodeResolver(fakeSockets(), { stateDirectory, clustersDirectory, isOffline: true, logger }));
  await until('the resolver', () => ports.size === 2);
  const resolver = new Resolver({ tries: 1 });
  resolver.setServers([`127.0.0.1:${ports.get('169.254.53.3:53/UDP')}`]);
  return resolver;
}

/** Its API server responds with the cluster's name. */
async function startCluster(name: string, driver: 'namespaces' | 'docker' = 'namespaces'): Promise<void> {
  const stateDirectory = path.join(clustersDirectory, name);
  const socket =
    driver === 'docker'
      ? forwarderFiles.apiSocket.pathIn(stateDirectory)
      : sandboxFiles.apiSocket.pathIn(sandboxOf(stateDirectory));
  mkdirSync(path.dirname(socket), { recursive: true });
  const connectToApi = (): Duplex =>
    joinStreams(Readable.from([name], { objectMode: false }), new PassThrough().resume());
  closers.push(await openApiSocket(socket, connectToApi));
}

async function request(resolver: Resolver, hostname: string): Promise<string> {
  const [address] = await resolver.resolve4(hostname);
  return text(connect(ports.get(`${address}:6443/TCP`) ?? 0, '127.0.0.1').end('hello'));
}

test('each name leads to its cluster, also if that starts later', async () => {
  await startCluster('a-b');
  const resolver = await startResolver();
  await expect(request(resolver, internalHostname('a.b'))).rejects.toThrow('ENOTFOUND');
  await startCluster('a.b', 'docker');
  expect(await request(resolver, 'a-b.api.coxswain.internal')).toBe('a-b');
  expect(await request(resolver, internalHostname('a.b'))).toBe('a.b');
  expect(await request(resolver, 'a.b-control-plane')).toBe('a.b');
  await expect(resolver.resolve6('a-b-control-plane')).rejects.toThrow('ENODATA');
});

test('a cluster reaches only itself and its links, also at an address that a pod has remembered', async () => {
  for (const name of ['own', 'source', 'spoke']) await startCluster(name);
  setLinks(['spoke']);
  const resolver = await startResolver();
  expect(await request(resolver, internalHostname('own'))).toBe('own');
  expect(await request(resolver, internalHostname('spoke'))).toBe('spoke');
  await expect(request(resolver, internalHostname('source'))).rejects.toThrow('ENOTFOUND');
  await expect(request(resolver, 'source-control-plane')).rejects.toThrow('ESERVFAIL');

  const [address] = await resolver.resolve4(internalHostname('spoke'));
  setLinks([]);
  const connection = connect(ports.get(`${address}:6443/TCP`) ?? 0, '127.0.0.1').end('hello');
  await expect(text(connection)).rejects.toThrow(/ECONNRESET|EPIPE/);
});

test('a stopped cluster resets connections, and an offline one resolves nothing else', async () => {
  mkdirSync(path.join(clustersDirectory, 'stopped'));
  const resolver = await startResolver();
  await expect(request(resolver, 'stopped-control-plane')).rejects.toThrow(/ECONNRESET|EPIPE/);
  await expect(resolver.resolve4('other-control-plane')).rejects.toThrow('ESERVFAIL');
  await expect(resolver.resolve4('example.org')).rejects.toThrow('ESERVFAIL');
});

test('the addresses outlast any number of temporary clusters', async () => {
  await startCluster('kept');
  const resolver = await startResolver();
  const [address] = await resolver.resolve4('kept-control-plane');
  for (let number = 0; number < 300; number++) {
    mkdirSync(path.join(clustersDirectory, `t${number}`));
    await resolver.resolve4(`t${number}-control-plane`);
    rmSync(path.join(clustersDirectory, `t${number}`), { recursive: true });
    expect(await resolver.resolve4('kept-control-plane')).toEqual([address]);
  }
  await startCluster('last');
  expect(await request(resolver, 'last-control-plane')).toBe('last');
  expect(addresses.size).toBe(255);
});

test('the resolver takes its address only if it can listen on both protocols', async () => {
  const { logger, logged } = new VirtualDependencies();
  runDuringTest(nodeResolver(fakeSockets('UDP'), { stateDirectory, clustersDirectory, isOffline: false, logger }));
  await until('the warning', () => logged.length === 1);
  expect(addresses.size).toBe(0);
});
