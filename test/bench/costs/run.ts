import { budgetFault, readBudget, writeRelease } from './budget.ts';
import { Meter, type Cost } from './meter.ts';
import type { Scene, Work } from './scene.ts';
import { apiServer, apiServerWatchers } from './scenes/apiserver.ts';
import { controllers, scheduler } from './scenes/control-plane.ts';
import { etcd, etcdWatchers } from './scenes/etcd.ts';
import { kubelet, kubeProxy } from './scenes/nodes.ts';

/**
 * Counts the code that each component's hot paths execute. Fails if a path executes more than the baseline, or grows
 * too much with ten times as many objects. Unlike times, the counts do not depend on the host's speed or load.
 */

const scenes: readonly Scene[] = [
  apiServer,
  apiServerWatchers,
  etcd,
  etcdWatchers,
  scheduler,
  controllers,
  kubelet,
  kubeProxy,
];
/** Warm-up calls fill the caches and are not counted. */
const warmUps = 5;
const calls = 20;

/** The number of functions to list for each operation. */
const shown = Number(process.env['FUNCTIONS'] ?? 0);

const write = (text: string): void => {
  process.stdout.write(text);
};

/** Returns the cost of running each operation `calls` times. */
async function measure(meter: Meter, scene: Scene, size: number): Promise<ReadonlyMap<Work, Cost>> {
  const costs = new Map<Work, Cost>();
  const { works, close } = await scene.open(size);
  for (const work of works) {
    for (let n = 0; n < warmUps; n++) await work.once(n);
    costs.set(
      work,
      await meter.measure(async () => {
        for (let n = 0; n < calls; n++) await work.once(warmUps + n);
      }),
    );
  }
  await close();
  return costs;
}

async function main(): Promise<void> {
  const isRelease = process.argv.includes('--release');
  const only = isRelease ? '' : (process.env['COST'] ?? '');
  const budget = readBudget();
  const meter = new Meter((url) => url.includes('/pkg/') && !/\/(testing|testdata)\//.test(url));
  const found: Record<string, number> = {};
  const faults: string[] = [];
  write(`${'characters of code run, and kB allocated'.padEnd(66)}thousand     kB  release  amid ten times as many\n`);
  for (const scene of scenes.filter(({ program }) => program.includes(only))) {
    const [few, many] = scene.sizes;
    const amidMany = [...(await measure(meter, scene, many)).values()];
    for (const [i, [{ name, growthMax }, cost]] of [...(await measure(meter, scene, few))].entries()) {
      const title = `${scene.program}: ${name}, amid ${few} ${scene.among}`;
      const code = Math.round(cost.code / calls);
      found[title] = code;
      const change = code / (budget.release[title] ?? NaN);
      const growth = (amidMany[i]?.code ?? NaN) / cost.code;
      const cells = [
        (code / 1000).toFixed(0),
        (cost.bytes / calls / 1000).toFixed(0),
        change.toFixed(2),
        growth.toFixed(2),
      ];
      write(`${title.padEnd(66)}${cells.map((cell) => cell.padStart(8)).join('')}\n`);
      for (const [functionName, part] of cost.functions.slice(0, shown))
        write(`  ${functionName.padEnd(64)}${(part / calls / 1000).toFixed(1).padStart(8)}\n`);
      const fault = budgetFault(budget, title, code);
      if (fault !== undefined) faults.push(fault);
      if (!(growth <= growthMax))
        faults.push(`${title}: runs ${growth.toFixed(2)} times the code amid ${many}; at most ${growthMax}`);
    }
  }
  if (only === '')
    for (const title of Object.keys(budget.release))
      if (!(title in found)) faults.push(`${title}: the last release has this operation, but it was not measured`);
  for (const fault of faults) write(`${fault}\n`);
  if (isRelease && faults.length === 0) writeRelease(found);
  process.exit(faults.length === 0 ? 0 : 1);
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? (err.stack ?? err.message) : String(err)}\n`);
  process.exit(1);
});
