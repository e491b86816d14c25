/**
 * Measures rollbacks and resets beside those of another built checkout. Both have a quick cluster, and take turns.
 * Release 2.5.0 restarts pods only with --restart-pods, so both get that flag.
 */
import { createRequire } from 'node:module';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import type * as library from '../../../pkg/libraries/start-cluster/library.ts';
import { provideShopInputs, shopPaths } from '../../e2e/shop/shop-inputs.ts';
import { applyManifests, connectToKubeconfig } from '../../robustness/rollback/tested-cluster.ts';
import { median } from '../../support/median.ts';
import { MeasuredCluster } from '../startup/measured-cluster.ts';
import { report, timeOf } from './rollbacks.ts';
import { installShop } from './shop-release.ts';

const rounds = Number(process.env['BENCH_RUNS'] ?? 0) || 10;
/** Work that a rollback leaves for later ends during this pause. */
const pauseMs = 1_000;

interface Contender {
  /** Stands for a test, and is not measured. */
  runTest(): Promise<unknown>;
  cleanUp(): Promise<unknown>;
}

/** It passes the function that removes its cluster to `onEnd`. */
type Scenario = (checkout: string, onEnd: (close: () => Promise<unknown>) => void) => Promise<Contender>;

/** A cache holds one build, and the other checkout may be read-only. */
function cacheOf(checkout: string): string {
  return path.resolve(checkout === '.' ? '.cache' : `.cache/beside-${path.basename(checkout)}`);
}

function createConfigMap(client: ApiClient): Promise<unknown> {
  return applyManifests(client, '{apiVersion: v1, kind: ConfigMap, metadata: {namespace: default, name: test}}');
}

function rollbackScenario(
  install: (cluster: MeasuredCluster) => Promise<unknown>,
  runTest: (client: ApiClient) => Promise<unknown>,
): Scenario {
  return async (checkout, onEnd) => {
    const cluster = new MeasuredCluster(checkout, 'create', false, cacheOf(checkout));
    onEnd(() => cluster.close());
    const client = await cluster.create(['--offline', '--quick', `--api-port=${await freePort()}`]);
    onEnd(async () => client.close());
    await install(cluster);
    await cluster.run(['checkpoint', 'bench', '--restart-pods']);
    return { runTest: () => runTest(client), cleanUp: () => cluster.run(['rollback', 'bench']) };
  };
}

async function addNginx(cluster: MeasuredCluster): Promise<void> {
  await cluster.run(['kubectl', 'create', 'deployment', 'web', '--image=nginx']);
  await cluster.run(['kubectl', 'rollout', 'status', 'deployment/web']);
}

async function addShop(cluster: MeasuredCluster): Promise<void> {
  await provideShopInputs();
  await cluster.run(['load', path.resolve(shopPaths.image)], { COXSWAIN_CLUSTER: 'bench' });
  await installShop(cluster.kubeconfig);
}

function placeOrder(client: ApiClient): Promise<unknown> {
  return client.raw('POST', '/api/v1/namespaces/default/services/web:80/proxy/orders', { product: 'tea' });
}

const resetScenario: Scenario = async (checkout, onEnd) => {
  process.env['XDG_CACHE_HOME'] = cacheOf(checkout);
  const { startCluster } = createRequire(import.meta.filename)(
    path.resolve(checkout, 'dist/index.cjs'),
  ) as typeof library;
  const cluster = await startCluster({ temporary: true, quick: true, offline: true });
  const client = connectToKubeconfig(cluster.kubeconfig);
  onEnd(() => cluster.stop());
  onEnd(async () => client.close());
  return { runTest: () => createConfigMap(client), cleanUp: () => cluster.reset() };
};

const scenarios = new Map([
  ['nginx', rollbackScenario(addNginx, createConfigMap)],
  ['chart', rollbackScenario(addShop, placeOrder)],
  ['reset', resetScenario],
]);

async function compare(name: string, scenario: Scenario, other: string): Promise<void> {
  const closers: (() => Promise<unknown>)[] = [];
  try {
    const contenders: (Contender & { readonly times: number[] })[] = [];
    for (const checkout of ['.', other]) {
      contenders.push({ ...(await scenario(checkout, (close) => closers.unshift(close))), times: [] });
    }
    for (let round = 0; round < rounds; round++) {
      for (const { runTest, cleanUp, times } of round % 2 === 0 ? contenders : contenders.toReversed()) {
        await runTest();
        await delay(pauseMs);
        times.push(await timeOf(cleanUp));
      }
    }
    const [ownMs = 0, otherMs = 0] = contenders.map(({ times }) => Math.round(median(times)));
    report(`${name}, over ${path.basename(other)}`, `${ownMs} ms over ${otherMs} ms: ${(ownMs / otherMs).toFixed(2)}`);
  } finally {
    for (const close of closers) await close();
  }
}

export async function measureBeside(other: string, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const scenario = scenarios.get(name);
    if (scenario === undefined)
      throw new Error(`ONLY has "${name}"; use ${[...scenarios.keys()].join(', ')} or series`);
    await compare(name, scenario, other);
  }
}
