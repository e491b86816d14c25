/**
 * Measures how long a load takes and how much disk space it needs, the first time and after a change of 1 MB. Needs
 * root. CHECKOUT names another built checkout, which is measured in turn with this one. With DOCKER_HOST, it also loads
 * from that engine. The parts `edit`, `cache` and `prune` measure the builds of a Node.js application.
 */
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { median } from '../../support/median.ts';
import { MeasuredCluster } from '../startup/measured-cluster.ts';
import { print, printFigures, type Figures } from '../startup/report.ts';
import { measurePrune, measureSecondCluster, storesDirectory } from './build-cache.ts';
import { measureEdits } from './edit-loop.ts';
import { appName, SampleApp } from './sample-app.ts';

const { CHECKOUT, DOCKER_HOST, WORKERS = '2', IMAGE_MB = '400', REBUILDS = '50', BENCH_ROUNDS = '3' } = process.env;
const parts = (process.env['ONLY'] ?? 'load,rebuilds,edit,cache,prune').split(',');
const directory = mkdtempSync('/var/tmp/bench-images-');

/** The disk first writes what the preparation has left, which would otherwise count. */
async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  await mustRun('sync', ['--file-system', directory]);
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1000;
}

/** Returns the median time of `load` after each of several changes. */
async function secondsAfterChange(prepare: () => Promise<unknown>, load: () => Promise<unknown>): Promise<number> {
  const seconds: number[] = [];
  for (let round = 0; round < Number(BENCH_ROUNDS); round++) {
    await prepare();
    seconds.push(await secondsOf(load));
  }
  return median(seconds);
}

type Part = (cluster: MeasuredCluster) => Promise<Figures>;

async function withCluster(checkout: string, measure: Part, flag = `--workers=${WORKERS}`): Promise<Figures> {
  const cluster = new MeasuredCluster(checkout, 'create', false);
  try {
    await cluster.warmCache();
    rmSync(storesDirectory(cluster), { recursive: true, force: true });
    (await cluster.create(['--offline', flag])).close();
    // The cluster installs its last add-ons after the command has returned.
    if (flag !== '--quick') {
      await cluster.run(['kubectl', 'wait', '--for=condition=Ready', 'pods', '--all', '-A', '--timeout=120s']);
    }
    return await measure(cluster);
  } finally {
    await cluster.close();
  }
}

/** Measures the first delivery of the archive, and those after a change. */
async function measureArchive(
  cluster: MeasuredCluster,
  app: SampleApp,
  deliver: () => Promise<unknown>,
): Promise<Figures> {
  const rebuild = (): Promise<void> => app.rebuild().then(() => app.writeArchive('oci'));
  await rebuild();
  const emptyMegabytes = await cluster.diskSpace();
  const first = await secondsOf(deliver);
  const megabytes = (await cluster.diskSpace()) - emptyMegabytes;
  return {
    'first load, s': first,
    'disk space, times the image': (megabytes * 1e6) / app.bytes,
    'changed archive, s': await secondsAfterChange(rebuild, deliver),
  };
}

async function measureEngine(cluster: MeasuredCluster, app: SampleApp): Promise<Figures> {
  const rebuild = async (): Promise<void> => {
    await app.rebuild();
    await app.writeArchive('docker');
    await mustRun('docker', ['load', '--quiet', '--input', app.archive]);
  };
  const exportOnly = (): Promise<string> => mustRun('sh', ['-c', `docker save ${appName} | cat > /dev/null`]);
  const figures = {
    'changed in Docker, s': await secondsAfterChange(rebuild, () => cluster.run(['load', appName])),
    "Docker's own export, s": await secondsAfterChange(rebuild, exportOnly),
  };
  await mustRun('docker', ['rmi', appName]);
  return figures;
}

async function measureLoads(cluster: MeasuredCluster, app: SampleApp): Promise<Figures> {
  const memoryFile = path.join(directory, 'memory');
  const hook = path.join(import.meta.dirname, 'report-memory.cjs');
  let peakMegabytes = 0;
  const loadArchive = async (): Promise<void> => {
    await cluster.run(['load', app.archive], { NODE_OPTIONS: `--require=${hook}`, BENCH_MEMORY_FILE: memoryFile });
    peakMegabytes = Math.max(peakMegabytes, Number(readFileSync(memoryFile, 'utf8')));
  };
  const loadLayout = (): Promise<void> => cluster.run(['load', app.layout.directory]);
  return {
    ...(await measureArchive(cluster, app, loadArchive)),
    'changed layout, s': await secondsAfterChange(() => app.rebuild(), loadLayout),
    ...(DOCKER_HOST === undefined ? {} : await measureEngine(cluster, app)),
    'memory of the command, MB': peakMegabytes,
  };
}

async function measureRebuilds(cluster: MeasuredCluster, app: SampleApp): Promise<Figures> {
  const snapshot = path.join(directory, 'snapshot.tar');
  const emptyMegabytes = await cluster.diskSpace();
  const sizesAfter = async (count: number): Promise<{ readonly disk: number; readonly saved: number }> => {
    for (let build = 0; build < count; build++) {
      await app.rebuild();
      await cluster.run(['load', app.layout.directory]);
    }
    await cluster.save(snapshot);
    return { disk: (await cluster.diskSpace()) - emptyMegabytes, saved: statSync(snapshot).size / 1e6 };
  };
  const first = await sizesAfter(1);
  const last = await sizesAfter(Number(REBUILDS));
  return {
    'disk after one build, MB': first.disk,
    [`disk after ${REBUILDS} more, MB`]: last.disk,
    'snapshot after one build, MB': first.saved,
    [`snapshot after ${REBUILDS} more, MB`]: last.saved,
  };
}

async function main(): Promise<void> {
  let app: Promise<SampleApp> | undefined;
  const withApp =
    (part: typeof measureLoads): Part =>
    async (cluster) => {
      app ??= SampleApp.create(directory, Number(IMAGE_MB), '.coxswain/cache/rootfs/usr/bin/busybox');
      return part(cluster, await app);
    };
  const measure = async (title: string, checkout: string, part: Part, flag?: string): Promise<readonly Figures[]> => {
    print(`Measuring ${title}`);
    return [await withCluster(checkout, part, flag)];
  };
  const compare = async (title: string, part: Part, flag?: string): Promise<void> => {
    const results = new Map<string, readonly Figures[]>();
    for (const checkout of ['.', ...(CHECKOUT === undefined ? [] : [CHECKOUT])]) {
      results.set(checkout, await measure(`${title} of ${checkout}`, checkout, part, flag));
    }
    printFigures(results);
  };
  if (parts.includes('load')) {
    await compare('the loads', withApp(measureLoads));
  }
  if (parts.includes('rebuilds')) {
    printFigures(new Map([['.', await measure('repeated builds', '.', withApp(measureRebuilds))]]));
  }
  if (parts.includes('edit')) {
    await compare('the builds', (cluster) => measureEdits(cluster, Number(BENCH_ROUNDS)));
  }
  if (parts.includes('cache')) {
    await compare('the build cache', measureSecondCluster, '--quick');
  }
  if (parts.includes('prune')) {
    const count = Number(process.env['REBUILDS'] ?? 100);
    printFigures(new Map([['.', await measure('a prune', '.', (cluster) => measurePrune(cluster, count))]]));
  }
}

main()
  .catch((err: unknown) => {
    process.stderr.write(`${errorMessage(err)}\n`);
    process.exitCode = 1;
  })
  .finally(() => rmSync(directory, { recursive: true }));
