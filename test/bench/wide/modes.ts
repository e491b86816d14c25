/** Starts the process of a side as root, as an ordinary user, or beside a Docker Engine. */
import { mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { repository } from '../../support/checkout.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { outsideAddress, type SideRequest } from './contracts.ts';
import { run, type Command } from './programs.ts';

/** Runs a command line that ends with the side's program, and still lacks its argument. */
type Measure<T> = (command: Command, side: Pick<SideRequest, 'checkout' | 'driver'>) => Promise<T>;

export type Mode = <T>(checkout: string, measure: Measure<T>) => Promise<T>;

const isolate: Command = [path.join(import.meta.dirname, 'isolate.sh'), outsideAddress];
const inNewNetwork: Command = ['unshare', '--net', ...isolate];
const sideProgram: Command = ['node', path.relative(repository, path.join(import.meta.dirname, 'side.ts'))];

/** Each checkout has its own cache, because a cache holds only one build. */
function withCacheOf(checkout: string): Command {
  return ['env', `XDG_CACHE_HOME=${path.join(checkout, '.cache')}`];
}

/** The sides have no network, so the nodes are built first. */
async function buildNodes(checkout: string): Promise<void> {
  const cli = [...withCacheOf(checkout), 'env', `--chdir=${checkout}`, 'node', 'dist/coxswain/start.cjs'];
  // A checkout of release 2.5.0 or older has another name for this command.
  await run([...cli, 'internal', 'build-images']).catch(() => run([...cli, 'cluster', 'images']));
}

export async function onUpstream<T>(measure: Measure<T>): Promise<T> {
  await buildNodes(repository);
  return measure([...inNewNetwork, ...sideProgram], { driver: 'namespaces' });
}

const asRoot: Mode = async (checkout, measure) => {
  await buildNodes(checkout);
  return measure([...inNewNetwork, ...withCacheOf(checkout), ...sideProgram], { checkout, driver: 'namespaces' });
};

const withoutRoot: Mode = async (checkout, measure) => {
  await buildNodes(checkout);
  const user = new OrdinaryUser();
  // The user sees this checkout at another path, and another checkout only if its directories are readable.
  const visibleCheckout = checkout === repository ? user.checkout : checkout;
  try {
    await user.takeBuild(path.join(checkout, '.coxswain/cache'));
    const cli = ['node', path.join(visibleCheckout, 'dist/coxswain/start.cjs')];
    await user.run([...cli, 'internal', 'build-images']).catch(() => user.run([...cli, 'cluster', 'images']));
    const command = user.command(['env', `--chdir=${user.checkout}`, ...sideProgram]);
    return await measure([...inNewNetwork, ...command], { checkout: visibleCheckout, driver: 'namespaces' });
  } finally {
    user.remove();
  }
};

/** The engine runs in an offline sandbox, which is the side's network namespace too. */
const withDocker: Mode = async (checkout, measure) => {
  for (const built of new Set([repository, checkout])) await buildNodes(built);
  const programs = path.join(repository, '.cache/containers/docker');
  await run(['node', 'test/support/docker/fetch-node-docker.ts', programs]);
  const searchPath = [`${programs}/usr/sbin`, `${programs}/usr/bin`, process.env['PATH']].join(':');
  const engine = ['env', `PATH=${searchPath}`, path.join(repository, 'test/support/docker/engine.sh')];
  const directory = mkdtempSync('/var/tmp/bench-engine-');
  try {
    await run([...engine, 'start', directory]);
    const command = [...engine, 'in', directory, ...isolate, ...withCacheOf(checkout), ...sideProgram];
    return await measure(command, { checkout, driver: 'docker' });
  } finally {
    await run([...engine, 'stop', directory]);
    rmSync(directory, { recursive: true, force: true });
  }
};

export const modes: Readonly<Record<string, Mode>> = { root: asRoot, rootless: withoutRoot, docker: withDocker };
