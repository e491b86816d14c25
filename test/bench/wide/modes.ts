/** Starts the process of a side as root, as an ordinary user, or beside a Docker Engine. */
import { mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { repository } from '../../support/checkout.ts';
import { cacheOfCheckout, MeasuredCluster } from '../startup/measured-cluster.ts';
import { userWithNodes } from '../startup/rootless-cluster.ts';
import { outsideAddress, type SideRequest } from './contracts.ts';
import { run, type Command } from './programs.ts';

/** How to start a side. */
export interface SideLaunch extends Pick<SideRequest, 'checkout' | 'driver'> {
  /** Ends with the side's program, and still lacks its argument. */
  readonly command: Command;
}

/** Prepares a side, which can be started until `cleanups` is disposed. */
export type Mode = (checkout: string, cleanups: AsyncDisposableStack) => Promise<SideLaunch>;

const isolate: Command = [path.join(import.meta.dirname, 'isolate.sh'), outsideAddress];
const inNewNetwork: Command = ['unshare', '--net', ...isolate];
const sideProgram: Command = ['node', path.relative(repository, path.join(import.meta.dirname, 'side.ts'))];

function withCacheOf(checkout: string): Command {
  return ['env', `XDG_CACHE_HOME=${cacheOfCheckout(checkout)}`];
}

/** The sides have no network, so the nodes are built first. */
async function buildNodes(checkout: string): Promise<void> {
  const builder = new MeasuredCluster(checkout, 'create', false);
  await builder.warmCache().finally(() => builder.close());
}

export async function onUpstream(): Promise<SideLaunch> {
  await buildNodes(repository);
  return { command: [...inNewNetwork, ...sideProgram], driver: 'namespaces' };
}

const asRoot: Mode = async (checkout) => {
  await buildNodes(checkout);
  return { command: [...inNewNetwork, ...withCacheOf(checkout), ...sideProgram], checkout, driver: 'namespaces' };
};

const withoutRoot: Mode = async (checkout, cleanups) => {
  const { user, visibleCheckout } = await userWithNodes(checkout);
  cleanups.defer(() => user.remove());
  const cli = ['node', path.join(visibleCheckout, 'dist/coxswain/start.cjs')];
  // A checkout of release 2.5.0 or older has another name for this command.
  await user.run([...cli, 'internal', 'build-images']).catch(() => user.run([...cli, 'cluster', 'images']));
  const command = user.command(['env', `--chdir=${user.checkout}`, ...sideProgram]);
  return { command: [...inNewNetwork, ...command], checkout: visibleCheckout, driver: 'namespaces' };
};

/** The engine runs in an offline sandbox, which is the side's network namespace too. */
const withDocker: Mode = async (checkout, cleanups) => {
  for (const built of new Set([repository, checkout])) await buildNodes(built);
  const programs = path.join(repository, '.cache/containers/docker');
  await run(['node', 'test/support/docker/fetch-node-docker.ts', programs]);
  const searchPath = [`${programs}/usr/sbin`, `${programs}/usr/bin`, process.env['PATH']].join(':');
  const engine = ['env', `PATH=${searchPath}`, path.join(repository, 'test/support/docker/engine.sh')];
  const directory = mkdtempSync('/var/tmp/bench-engine-');
  cleanups.defer(async () => {
    await run([...engine, 'stop', directory]);
    rmSync(directory, { recursive: true, force: true });
  });
  await run([...engine, 'start', directory]);
  const command = [...engine, 'in', directory, ...isolate, ...withCacheOf(checkout), ...sideProgram];
  return { command, checkout, driver: 'docker' };
};

export const modes: Readonly<Record<string, Mode>> = { root: asRoot, rootless: withoutRoot, docker: withDocker };
