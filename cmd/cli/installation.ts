/** Commands that report on the host and the installation. */
import { advice, type Advice, coxswain, formatAdvice } from '../../pkg/base/advice.ts';
import { defaultGitVersion } from '../../pkg/base/kubernetes-version.ts';
import { forgetAllDockerEnvs } from '../../pkg/cluster/docker-env-records.ts';
import { pruneBuildCache } from '../../pkg/cluster/builder/prune-cache.ts';
import { StorePool, userStoresDirectory } from '../../pkg/cluster/builder/store/store-pool.ts';
import { clustersDirectory } from '../../pkg/cluster/home-directories.ts';
import { fixCommand, type HostCheck } from '../../pkg/cluster/host/host-check.ts';
import { cacheDirectory } from '../../pkg/cluster/host/host-user.ts';
import { removeLocalCa } from '../../pkg/cluster/local-ca.ts';
import type { CommandLine } from './command-line.ts';
import type { Session } from './session.ts';
import { driverNames } from '../../pkg/cluster/model/contracts/driver-features.ts';
import { automaticDrivers, bestDriver, checkDriverAndLimits, driverTitle } from '../../pkg/cluster/drivers/drivers.ts';
import { coxswainVersion } from '../../pkg/base/coxswain-version.ts';
import { pruneSharedTrees, pruneUserCache } from '../../pkg/cluster/rootfs/shared-cache.ts';

export function version(line: CommandLine, session: Session): void {
  const platform = `${process.platform}/${process.arch}`;
  const parts = { coxswain: coxswainVersion, kubernetes: defaultGitVersion, node: process.version, platform };
  session.print(
    line.choice('output', ['json']) === 'json'
      ? JSON.stringify(parts, undefined, 2)
      : `coxswain ${coxswainVersion} (Kubernetes ${defaultGitVersion}, Node.js ${process.version}, ${platform})`,
  );
}

function checkLines({ name, status, detail, fix }: HostCheck): string {
  return `  ${status.padEnd(8)}${name}: ${detail}\n${fix === undefined || status === 'ok' ? '' : `          fix: ${formatAdvice(fix)}\n`}`;
}

export async function doctor(line: CommandLine, session: Session): Promise<void> {
  const format = line.choice('output', ['json']);
  const requested = line.choice('driver', driverNames);
  const names = requested === undefined ? automaticDrivers : [requested];
  const drivers = await Promise.all(
    names.map(async (name) => ({ name, checks: await checkDriverAndLimits(name, clustersDirectory(process.env)) })),
  );
  const best = bestDriver(drivers);
  const chosen = best?.name;
  if (chosen === undefined) process.exitCode = 1;
  if (format === 'json') {
    const withTextFixes = (key: string, value: unknown): unknown =>
      key === 'fix' && value !== undefined ? formatAdvice(value as Advice) : value;
    return session.print(JSON.stringify({ driver: chosen ?? null, drivers }, withTextFixes, 2));
  }
  for (const { name, checks } of drivers)
    session.print(`Driver ${driverTitle(name)}\n${checks.map(checkLines).join('')}`);
  const command = fixCommand(best?.checks ?? []);
  if (command !== undefined) session.print(`This command fixes what a command can:\n  ${command}\n`);
  const create = coxswain('create', ...(requested === undefined ? [] : [`--driver=${requested}`]));
  session.print(
    chosen === undefined
      ? advice`${create} cannot work until you fix the failed checks of one driver.`
      : advice`${create} will use the ${chosen} driver.`,
  );
}

export async function prune(line: CommandLine, session: Session): Promise<void> {
  const host = session.host();
  const clusters = session.clusters();
  for (const name of await clusters.deleteAbandoned()) session.print(`Deleted the cluster "${name}".`);
  for (const name of clusters.names({ leftovers: true }))
    if (line.boolean('all') === true ? await clusters.delete(name) : await clusters.deleteIfIncomplete(name))
      session.print(`Deleted the cluster "${name}".`);
  for (const name of clusters.names()) {
    if (await pruneBuildCache(clusters.open(name).stateDirectory)) {
      session.print(`Removed the build cache of the cluster "${name}".`);
    }
  }
  if (line.boolean('all') === true && (await removeLocalCa(process.env))) {
    session.print('Deleted the local CA. If you have trusted it, remove it from your trust stores.');
  }
  if (line.boolean('all') === true) await forgetAllDockerEnvs(process.env);
  const stores = await new StorePool(userStoresDirectory(process.env)).prune();
  if (stores.inUse > 0) session.print('Kept the build cache that a running build uses.');
  else if (stores.removed > 0) session.print('Removed the build cache that your clusters share.');
  const cache = cacheDirectory(process.env);
  const { removed, treeStores } = await host.progress.phase('cache emptied', async () => ({
    removed: await pruneUserCache(host.bundle, line.boolean('all') === true),
    treeStores: await pruneSharedTrees(),
  }));
  for (const store of treeStores) session.print(`Removed the unused builds in ${store}.`);
  session.print(
    removed.length === 0 ? `Nothing to remove in ${cache}.` : `Removed from ${cache}: ${removed.join(', ')}`,
  );
}
