import { setImmediate as turn } from 'node:timers/promises';
import { VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { until } from '../../../base/testing/until.ts';
import { BlobStores } from '../oci/blob-stores.ts';
import { BuildCollector } from './build-collector.ts';
import { imagePlaces } from '../store/cluster-images.ts';
import type { NodeImage } from '../node-images/node-runtime.ts';
import { digestOf } from '../oci/oci.ts';
import { collectBuilds, keepReplacedBuild, readReplacedBuilds } from './replaced-builds.ts';

const id = digestOf('config');
const pinnedName = `docker.io/library/app@${digestOf('manifest')}`;
const build = { id, digestNames: [pinnedName] };
const userOf = (image: string) => ({ image, object: 'Pod default/a', isActivePod: true });

/** A node that has the build, with further names. */
class FakeNode {
  readonly removed: string[] = [];
  running = new Set<string>();
  readonly #image: NodeImage;
  constructor(tags: readonly string[] = []) {
    this.#image = { id, tags, digestNames: [pinnedName], bytes: 0 };
  }
  images = async () => [this.#image];
  runningImages = async () => this.running;
  removeBuild = async (names: readonly string[], imageId: string | undefined) => {
    this.removed.push(...names, ...(imageId === undefined ? [] : [imageId]));
  };
  [Symbol.dispose] = () => undefined;
}

test.each([
  ['nothing needs it', [], 'app:dev', [pinnedName, id]],
  ['a pod names its digest', [], `app@${digestOf('manifest')}`, []],
  ['a pod names its tag and digest', [], `app:dev@${digestOf('manifest')}`, []],
  ['a pod names the start of its ID', [], id.slice(7, 19), []],
  ['a pod names another digest', [], `app@${digestOf('other')}`, [pinnedName, id]],
  ['its repository has another tag for it', ['docker.io/library/app:1'], 'app:dev', []],
  ['another repository has a tag for it', ['docker.io/library/other:1'], 'app:dev', [pinnedName]],
])('the names that a replaced build loses when %s', async (_, tags, image, removed) => {
  const node = new FakeNode(tags);
  await collectBuilds(imagePlaces(temporaryDirectory('replaced-')), [build], [node], [userOf(image)]);
  expect(node.removed).toEqual(removed);
});

test('a build stays only on the nodes that run it', async () => {
  const [busy, idle] = [new FakeNode(), new FakeNode()];
  busy.running.add(id);
  expect(await collectBuilds(imagePlaces(temporaryDirectory('replaced-')), [build], [busy, idle], [])).toEqual([build]);
  expect(busy.removed).toEqual([]);
  expect(idle.removed).toEqual([pinnedName, id]);
});

test('the collector asks the API server rarely while a build runs, and removes the build when that ends', async () => {
  const places = imagePlaces(temporaryDirectory('replaced-'));
  await keepReplacedBuild(places.replaced, build, new BlobStores([]));
  const node = new FakeNode();
  node.running.add(id);
  const clock = new VirtualClock();
  const listUsers = jest.fn(async () => []);
  const stop = new AbortController();
  const collector = new BuildCollector({ places, connect: () => [node], listUsers }, { clock, logger: silentLogger });
  const running = collector.run(stop.signal);
  const pass = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      await turn();
      clock.advance(1_000);
    }
    await turn();
  };
  await pass(3_600);
  expect(listUsers.mock.calls.length).toBeGreaterThan(50);
  expect(listUsers.mock.calls.length).toBeLessThan(70);
  node.running.clear();
  await pass(2);
  expect(node.removed).toEqual([pinnedName, id]);
  await until('the build is forgotten', () => readReplacedBuilds(places.replaced).length === 0);
  stop.abort();
  await running;
});
