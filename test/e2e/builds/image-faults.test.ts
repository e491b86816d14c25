// Runs seeded random sequences of image commands, saves, restores and forks as an ordinary user, and compares the cluster
// with a model after each step. See "Faults" in ../README.md.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Header } from 'tar';
import { must } from '../../../pkg/base/assert.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { layerType } from '../../../pkg/cluster/images/oci/oci-layout.ts';
import {
  sampleBlob,
  sampleImage,
  sampleLayoutFiles,
  tarOf,
  type SampleImage,
  type SampleLayer,
} from '../../../pkg/cluster/images/testing/sample-images.ts';
import { busyboxLayers } from '../../support/registries/mock-registries.ts';
import { DiskStore } from '../../robustness/faults/disk-store.ts';
import { unpackedImages, userImages } from '../../robustness/faults/images.ts';
import { Laptop } from '../../robustness/faults/laptop.ts';
import { clustersDirectory, succeeded, User } from '../../robustness/faults/user.ts';

const { SEED = '1', SEEDS = '2', STEPS = '30' } = process.env;
const names = ['app:dev', 'app:1', 'r.test/other:1'];
const below = busyboxLayers(path.resolve(__dirname, '../../../.coxswain/cache/layout'));
const directory = mkdtempSync('/var/tmp/image-sequences-');
const store = new DiskStore();
const user = new User(new Laptop(store, 0));

/** A build is the text in its image's file /id. */
interface Model {
  readonly builds: Readonly<Record<string, string>>;
  /** The build that a pod names by its digest. */
  readonly pinned?: string | undefined;
}

const imageOfBuild = (build: string): SampleImage => sampleImage(build, { below });
const liveBuilds = ({ builds, pinned }: Model): string[] =>
  [...new Set([...Object.values(builds), ...(pinned === undefined ? [] : [pinned])])].sort();

function layerOfTar(tar: Buffer): SampleLayer {
  const blob = sampleBlob(tar, layerType);
  return { ...blob, diffId: blob.digest };
}

/** Returns a layer whose file belongs to a user that a node without root does not have. */
function layerWithHighOwner(): SampleLayer {
  const header = Buffer.alloc(512);
  new Header({ path: 'id', type: 'File', mode: 0o644, size: 0, uid: 900_000, gid: 0, mtime: new Date(0) }).encode(
    header,
    0,
  );
  return layerOfTar(Buffer.concat([header, Buffer.alloc(1024)]));
}

const brokenImages: readonly { readonly image: SampleImage; readonly message: RegExp }[] = [
  { image: sampleImage('', { below, layer: layerWithHighOwner() }), message: /belongs to user 900000.*\nfix: .*owner/ },
  { image: sampleImage('', { below, layer: layerOfTar(Buffer.alloc(2048, 'x')) }), message: /cannot unpack layer/ },
  {
    image: sampleImage('', { below, layer: { ...imageOfBuild('a').layer, diffId: imageOfBuild('b').layer.diffId } }),
    message: /does not match the digest/,
  },
];

class Sequence {
  readonly #random: SeededRandom;
  /** The builds by their image IDs. */
  readonly #samples = new Map<string, string>();
  readonly #snapshots = new Map<string, Model>();
  #model: Model = { builds: {} };
  #cluster = 'dev';
  #count = 0;
  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
  }

  #pick<T>(choices: readonly T[]): T {
    return must(choices[Math.floor(this.#random.next() * choices.length)], 'there is a choice');
  }

  #newBuild(): string {
    const build = `build-${++this.#count}`;
    this.#samples.set(imageOfBuild(build).config.digest, build);
    return build;
  }

  #kubectl(...args: readonly string[]): Promise<string> {
    return user.must('kubectl', `--context=coxswain-${this.#cluster}`, ...args);
  }

  async #writeArchive(images: Readonly<Record<string, SampleImage>>): Promise<void> {
    writeFileSync(path.join(directory, 'images.tar'), tarOf(sampleLayoutFiles(images, 'index')));
    await user.laptop.root('install -o 4321 "$1/images.tar" home', directory);
  }

  async load(): Promise<string> {
    const name = this.#pick(names);
    // A user may go back to an earlier build.
    const build =
      this.#count > 0 && this.#random.next() < 0.3 ? this.#pick([...this.#samples.values()]) : this.#newBuild();
    await this.#writeArchive({ [name]: imageOfBuild(build) });
    await user.must('load', '--name', this.#cluster, 'images.tar');
    this.#model = { ...this.#model, builds: { ...this.#model.builds, [name]: build } };
    return `${name} ${build}`;
  }

  /** The archive's first image is valid, and must not stay either. */
  async failToLoad(): Promise<string> {
    const { image, message } = this.#pick(brokenImages);
    await this.#writeArchive({ 'app:dev': imageOfBuild(this.#newBuild()), 'app:1': image });
    const { code, output } = await user.laptop.coxswain(['load', '--name', this.#cluster, 'images.tar']);
    expect(output).toMatch(message);
    expect(code).toBe(1);
    return String(message);
  }

  /** Kills a load at one of its writes. The cluster may have either build afterwards, but only one, and on all nodes. */
  async killLoad(): Promise<string> {
    const name = this.#pick(names);
    const build = this.#newBuild();
    const point = this.#pick(['cache/image-change#1', 'cache/layout#1', 'cache/image-change#2', 'cache/layout#2']);
    const signal = this.#pick(['KILL', 'INT']);
    const kill = `kill -${signal} $(ls -A "$0" | sed -n 's/^.coxswain-lock-\\([0-9]*\\)-.*/\\1/p')`;
    const stateDirectory = `${user.laptop.work}/${clustersDirectory}/${this.#cluster}`;
    const action = async (): Promise<void> => {
      succeeded('kill', await user.laptop.run(['sh', '-c', kill, stateDirectory]));
    };
    await this.#writeArchive({ [name]: imageOfBuild(build) });
    const { writes } = await user.laptop.coxswain(['load', '--name', this.#cluster, 'images.tar'], { point, action });
    expect(Object.keys(writes)).toContain(point);
    // Before its journal, a load has changed nothing, and its files go without another command.
    if (point.endsWith('#1')) {
      const leftovers = (): Promise<string> =>
        user.laptop.root('find "$1/cache" -maxdepth 1 -name "image-change-*"', stateDirectory);
      await until('the work directory is gone', async () => (await leftovers()) === '', { intervalMs: 200 });
      await this.#expectOnlyLiveBuilds();
    }
    if ((await userImages(user, this.#cluster, this.#samples))[name] === build) {
      this.#model = { ...this.#model, builds: { ...this.#model.builds, [name]: build } };
    }
    return `${name} ${build} with SIG${signal} at ${point}`;
  }

  async tag(): Promise<string> {
    const [source, build] = this.#pick(Object.entries(this.#model.builds));
    const target = this.#pick(names);
    await user.must('image', 'tag', '--name', this.#cluster, source, target);
    this.#model = { ...this.#model, builds: { ...this.#model.builds, [target]: build } };
    return `${source} ${target}`;
  }

  async remove(): Promise<string> {
    const name = this.#pick(Object.keys(this.#model.builds));
    await user.must('image', 'remove', '--name', this.#cluster, name);
    const { [name]: _, ...builds } = this.#model.builds;
    this.#model = { ...this.#model, builds };
    return name;
  }

  /** Starts a pod that names a build by its digest, or deletes the one that runs. */
  async togglePod(): Promise<string> {
    if (this.#model.pinned !== undefined) {
      await this.#kubectl('delete', 'pod', 'pinned');
      this.#model = { builds: this.#model.builds };
      return 'deleted';
    }
    const [name, build] = this.#pick(Object.entries(this.#model.builds));
    const image = `${name.replace(/:\w+$/, '')}@${imageOfBuild(build).index.digest}`;
    const overrides = '--overrides={"spec":{"terminationGracePeriodSeconds":0}}';
    await this.#kubectl(
      'run',
      'pinned',
      `--image=${image}`,
      '--image-pull-policy=Never',
      overrides,
      '--',
      'sleep',
      'inf',
    );
    await this.#kubectl('wait', '--for=condition=Ready', 'pod/pinned', '--timeout=90s');
    this.#model = { ...this.#model, pinned: build };
    return build;
  }

  async save(): Promise<string> {
    const file = `snapshot-${this.#snapshots.size}.tar`;
    await user.must('save', this.#cluster, file);
    this.#snapshots.set(file, this.#model);
    const members = await user.laptop.root('tar -tf "home/$1"', file);
    const isSaved = (build: string): boolean => members.includes(imageOfBuild(build).layer.digest.slice(7));
    expect([...this.#samples.values()].filter(isSaved).sort()).toEqual(liveBuilds(this.#model));
    return file;
  }

  async restore(): Promise<string> {
    const [file, model] = this.#pick([...this.#snapshots]);
    await user.must('delete', this.#cluster);
    await user.must('create', this.#cluster, `--from=${file}`);
    this.#model = model;
    return file;
  }

  async fork(): Promise<string> {
    const source = this.#cluster;
    this.#cluster = source === 'dev' ? 'copy' : 'dev';
    await user.must('fork', source, this.#cluster);
    await user.must('delete', source);
    return this.#cluster;
  }

  /** A new node gets all images too. */
  async replaceWorker(): Promise<string> {
    for (const workers of [0, 1]) await user.must('start', this.#cluster, `--workers=${workers}`);
    return '';
  }

  /** Runs one step that is possible now, and describes it. */
  async step(): Promise<string> {
    const hasImages = Object.keys(this.#model.builds).length > 0;
    const steps = [
      ...(['load', 'load', 'load', 'load', 'failToLoad', 'killLoad', 'killLoad', 'save', 'fork'] as const),
      ...(hasImages ? (['tag', 'tag', 'remove', 'remove', 'togglePod', 'togglePod'] as const) : []),
      ...(this.#snapshots.size > 0 ? (['restore'] as const) : []),
      // A drain would delete the pod.
      ...(this.#model.pinned === undefined ? (['replaceWorker'] as const) : []),
    ];
    const name = this.#pick(steps);
    return `${name} ${await this[name]()}`;
  }

  /** A build that a pod has needed goes in the background. */
  async #expectOnlyLiveBuilds(): Promise<void> {
    const expected = JSON.stringify({ 'm-k8s': liveBuilds(this.#model), 'w1-k8s': liveBuilds(this.#model) });
    let found = '';
    const hasOnlyLiveBuilds = async (): Promise<boolean> => {
      found = JSON.stringify(await unpackedImages(user, this.#cluster));
      return found === expected;
    };
    await until(`the nodes have ${expected}`, hasOnlyLiveBuilds, { intervalMs: 500, details: () => found });
  }

  async check(): Promise<void> {
    const { builds, pinned } = this.#model;
    expect(await userImages(user, this.#cluster, this.#samples)).toEqual(builds);
    await this.#expectOnlyLiveBuilds();
    if (pinned !== undefined) expect(await this.#kubectl('exec', 'pinned', '--', 'cat', '/id')).toBe(pinned);
  }
}

beforeAll(async () => {
  await store.open(directory);
  await user.laptop.setUp();
});

afterAll(async () => {
  await user.laptop.tearDown();
  await store.close();
  rmSync(directory, { recursive: true });
});

test.each(Array.from({ length: Number(SEEDS) }, (_, index) => Number(SEED) + index))(
  'a cluster has the images of the model, and no others, with seed %d',
  async (seed) => {
    await user.restore('new');
    await user.must('create', 'dev', '--quick', '--workers=1');
    const sequence = new Sequence(seed);
    for (let step = 1; step <= Number(STEPS); step++) {
      process.stderr.write(`seed ${seed}, step ${step}: ${await sequence.step()}\n`);
      await sequence.check();
    }
  },
  3_600_000,
);
