/** Measures what the build cache saves a second cluster, and what is left of many builds after a prune. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import type { MeasuredCluster } from '../startup/measured-cluster.ts';
import type { Figures } from '../startup/report.ts';
import { setResponse, writeNodeImage, writeNodeProject } from './node-app.ts';

const cacheLimitMegabytes = 700;

/** Writes the context `web` and the base image `node` into the cluster's directory, and loads the image. */
async function prepareNodeApp(cluster: MeasuredCluster): Promise<string> {
  const context = path.join(cluster.directory, 'web');
  writeNodeProject(context);
  setResponse(context, 'first');
  await writeNodeImage(path.join(cluster.directory, 'node'));
  await cluster.run(['load', 'node']);
  return context;
}

/** The user's build cache, which is outside the cluster's directory. */
export const storesDirectory = ({ env }: MeasuredCluster): string => `${env['XDG_CACHE_HOME']}/coxswain/builds`;

/** A file that both the cluster and the build cache have counts once. */
export async function megabytesWithCache(cluster: MeasuredCluster): Promise<number> {
  const directories = [cluster.directory, storesDirectory(cluster)].filter((directory) => existsSync(directory));
  const sizes = await mustRun('du', ['-sxc', '--block-size=1MB', ...directories]);
  return Number.parseInt(sizes.trim().split('\n').at(-1) ?? '');
}

async function measureBuild(cluster: MeasuredCluster, title: string, context: string): Promise<Figures> {
  const [program = '', ...args] = cluster.command(['image', 'build', '-t', 'web:test', context]);
  await mustRun('sync', ['--file-system', cluster.directory]);
  const startMs = performance.now();
  const { stderr } = await promisify(execFile)(program, args, { env: cluster.env });
  const seconds = (performance.now() - startMs) / 1000;
  const steps = new Set([...stderr.matchAll(/^(#\d+) \[.*?\] RUN /gm)].map(([, number]) => number));
  return {
    [`${title}, s`]: seconds,
    [`${title}, RUN steps`]: [...steps].filter((number) => !stderr.includes(`${number} CACHED`)).length,
    [`${title}, installs of BuildKit`]: Number(stderr.includes('ok BuildKit')),
  };
}

/** Builds the application in two quick clusters in a row, as two runs of a test file do. */
export async function measureSecondCluster(cluster: MeasuredCluster): Promise<Figures> {
  const context = await prepareNodeApp(cluster);
  const first = await measureBuild(cluster, 'first cluster', context);
  await cluster.delete();
  (await cluster.create(['--offline', '--quick'])).close();
  await cluster.run(['load', 'node']);
  return { ...first, ...(await measureBuild(cluster, 'second cluster', context)) };
}

/** Gives each build a new tag, as Tilt does. A Deployment keeps the last one, and another keeps the base image. */
export async function measurePrune(cluster: MeasuredCluster, count: number): Promise<Figures> {
  const env = { COXSWAIN_BUILD_CACHE_SIZE: `${cacheLimitMegabytes}M` };
  const emptyMegabytes = await megabytesWithCache(cluster);
  const usedMegabytes = async (): Promise<number> => (await megabytesWithCache(cluster)) - emptyMegabytes;
  const context = await prepareNodeApp(cluster);
  const build = (number: number): Promise<void> => {
    writeFileSync(path.join(context, 'bundle'), randomBytes(10_000_000));
    return cluster.run(['image', 'build', '-t', `web:${number}`, context], env);
  };
  await build(0);
  const first = await usedMegabytes();
  for (let number = 1; number <= count; number++) {
    await build(number);
  }
  const last = await usedMegabytes();
  await cluster.run(['kubectl', 'create', 'deployment', 'web', '--replicas=0', `--image=web:${count}`]);
  await cluster.run(['kubectl', 'create', 'deployment', 'base', '--replicas=0', '--image=node:bench']);
  await cluster.run(['image', 'prune'], env);
  return {
    'disk after one build, MB': first,
    [`disk after ${count} more tags, MB`]: last,
    'disk after a prune, MB': await usedMegabytes(),
    'limit of the cache, MB': cacheLimitMegabytes,
  };
}
