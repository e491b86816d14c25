import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { isPodReady, isPodTerminal } from '../../../pkg/api/pod.ts';
import { must } from '../../../pkg/base/assert.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { randomInt, SeededRandom } from '../../../pkg/base/random.ts';
import { nodes, pods, services } from '../../../pkg/client/resources.ts';
import { finishSetup } from '../../../pkg/cluster/modes/finish-setup.ts';
import { type Disturbance, disturbances, inWebPod } from './disturbances.ts';
import { type Observation, observeNodes, observeObjects } from './observe.ts';
import { installShop } from './shop.ts';
import { type TestedCluster, waitUntilTrue } from './tested-cluster.ts';

/** What a scenario adds to the shop. */
export interface OtherSoftware {
  readonly disturbances?: Readonly<Record<string, Disturbance>>;
  readonly observe?: () => Promise<Observation>;
}

const seedFiles = 'echo seed > index.html; mkdir stock; seq 1000 > stock/list; ln stock/list link; chown 7:8 stock';
/** This is longer than the kubelet's shortest grace period. */
const aftermathMs = 3_000;

/** Runs random tests against one checkpoint, and checks that each rollback leaves no trace of them. */
export class IsolationCheck {
  readonly #cluster: TestedCluster;
  readonly #other: OtherSoftware;
  #nodeNames: readonly string[] = [];
  #serviceAddress = '';
  #expected: Observation = {};
  constructor(cluster: TestedCluster, other: OtherSoftware = {}) {
    this.#cluster = cluster;
    this.#other = other;
  }

  async #observe(): Promise<Observation> {
    const [onNodes, objects, other] = await Promise.all([
      observeNodes(this.#cluster, this.#nodeNames, this.#serviceAddress),
      observeObjects(this.#cluster.client),
      this.#other.observe?.(),
    ]);
    return { ...onNodes, ...objects, ...other };
  }

  /** Installs the shop, and takes the checkpoint when the cluster has come to rest. */
  async prepare(checkpointFlags: readonly string[] = []): Promise<void> {
    const { client, coxswain } = this.#cluster;
    await installShop(client);
    await inWebPod(seedFiles)(this.#cluster);
    this.#nodeNames = (await client.list(nodes)).items.map(({ metadata }) => metadata.name);
    const service = await client.get(services, { namespace: 'shop', name: 'web' });
    this.#serviceAddress = must(service.spec.clusterIP, 'a Service has an address');
    // In a new cluster, the checkpoint would install the Gateway API after the expected objects have been read.
    await finishSetup(client, { clock: new SystemClock(), signal: AbortSignal.timeout(120_000) });
    await waitUntilTrue('the cluster is at rest', async () => {
      await delay(aftermathMs);
      if (!(await client.list(pods)).items.every((pod) => isPodReady(pod) || isPodTerminal(pod))) return false;
      const before = this.#expected;
      this.#expected = await this.#observe();
      return isDeepStrictEqual(before, this.#expected);
    });
    for (const name of this.#nodeNames) assert.match(String(this.#expected[`node ${name}`]), /^seed,blue,/);
    await coxswain('checkpoint', ...checkpointFlags);
  }

  /** Returns the descriptions of what differs from the checkpoint, each with both values. */
  async differences(): Promise<readonly string[]> {
    const actual = await this.#observe();
    const expected = this.#expected;
    return Object.keys({ ...expected, ...actual })
      .filter((key) => !isDeepStrictEqual(actual[key], expected[key]))
      .map((key) => `${key}\n  was ${JSON.stringify(expected[key])}\n  is  ${JSON.stringify(actual[key])}`);
  }

  /** Returns the names of the disturbances. Successive seeds begin with each of them in turn. */
  async #disturb(seed: number): Promise<readonly string[]> {
    const random = new SeededRandom(seed);
    const others = Object.entries(this.#other.disturbances ?? {});
    const all = [...others, ...Object.entries(disturbances)];
    const names: string[] = [];
    for (let step = 0; step < 4; step++) {
      const choices = step === 1 && others.length > 0 ? others : all;
      const position = step === 0 ? seed : randomInt(random, 0, 1_000_000);
      const [name, disturb] = must(choices[position % choices.length], 'there are disturbances');
      // An earlier disturbance can have removed what this one needs. The first one must work.
      await disturb(this.#cluster).then(
        () => names.push(name),
        (err: unknown) => assert.ok(step > 0, `cannot ${name}: ${String(err)}`),
      );
      await delay(random.next() ** 3 * 2_000);
    }
    return names;
  }

  async #bystanderContainer(): Promise<string | undefined> {
    const pod = await this.#cluster.client.get(pods, { namespace: 'default', name: 'bystander' });
    return pod.status?.containerStatuses?.[0]?.containerID;
  }

  async runTest(seed: number): Promise<void> {
    const bystander = await this.#bystanderContainer();
    const test = `seed ${seed} (${(await this.#disturb(seed)).join(', ')})`;
    await this.#cluster.coxswain('rollback').catch((err: unknown) => assert.fail(`${test}: ${String(err)}`));
    for (const waitMs of [0, aftermathMs]) {
      await delay(waitMs);
      const differences = await this.differences();
      assert.ok(differences.length === 0, `${waitMs} ms after the rollback of ${test}:\n${differences.join('\n')}`);
    }
    assert.equal(await this.#bystanderContainer(), bystander, `an unchanged pod was restarted after ${test}`);
  }
}
