/** Says what image names must mean after each command. An image is known by the content of its file /version. */
import { must } from '../../../pkg/base/assert.ts';
import { randomInt, type Random } from '../../../pkg/base/random.ts';

export const registryPort = 5000;
const repository = `localhost:${registryPort}/app`;
const tags = ['a', 'b', 'c'];
export const modelNames = tags.map((tag) => `${repository}:${tag}`);

const manifestUrl = (name: string): string => name.replace('/app:', '/v2/app/manifests/');
/** The registry then has the same layers with another compression. */
const uncompressed = 'compression=uncompressed,force-compression=true';
const postToEngine = 'curl --fail --silent --unix-socket "${DOCKER_HOST#unix://}" -H content-type:application/x-tar';

/** What a step works with. */
interface Choice {
  readonly name: string;
  /** A version that no image has yet. The file `version` of the context has it. */
  readonly version: string;
  /** A name that the cluster has. */
  readonly source: string;
  /** A name that the registry has. */
  readonly pushed: string;
}

export class NameModel {
  readonly inCluster = new Map<string, string>();
  readonly #inRegistry = new Map<string, string>();
  readonly #random: Random;
  #pending: string[] = [];
  #count = 0;
  constructor(random: Random) {
    this.#random = random;
  }

  #pick(items: Iterable<string>): string {
    const list = [...items];
    return list[randomInt(this.#random, 0, list.length)] ?? '';
  }

  #set(name: string, version: string | undefined, script: string): string {
    this.inCluster.set(name, must(version, 'the image exists'));
    return script;
  }

  /** Each changes the model, and returns the commands that must have the same effect. */
  readonly #steps: Readonly<Record<string, (choice: Choice) => string>> = {
    imageBuild: ({ name, version }) => this.#set(name, version, `coxswain image build -t ${name} .`),
    dockerBuild: ({ name, version }) => this.#set(name, version, `docker build -t ${name} .`),
    classicBuild: ({ name, version }) =>
      this.#set(name, version, `tar -c . | ${postToEngine} --data-binary @- 'docker/build?t=${name}'`),
    untaggedBuild: ({ name, version }) => this.#set(name, version, `docker tag "$(docker build -q .)" ${name}`),
    buildAndPush: ({ name, version }) => {
      this.#inRegistry.set(name, version);
      return this.#set(name, version, `docker build --provenance=false --push -t ${name} .`);
    },
    // The engine names the image, and then finds no registry for the cache.
    failedBuild: ({ name }) =>
      `docker build -t ${name} --cache-to=type=registry,ref=localhost:5999/none . && exit 1; docker images`,
    dockerLoad: ({ name, version }) =>
      this.#set(
        name,
        version,
        `docker build -t ${name} -o type=docker,${uncompressed},dest=../image.tar .; docker load -i ../image.tar`,
      ),
    load: ({ name, version }) =>
      this.#set(name, version, `docker build -t ${name} -o type=oci,dest=../image.tar .; coxswain load ../image.tar`),
    dockerTag: ({ name, source }) => this.#set(name, this.inCluster.get(source), `docker tag ${source} ${name}`),
    imageTag: ({ name, source }) => this.#set(name, this.inCluster.get(source), `coxswain image tag ${source} ${name}`),
    push: ({ source }) => {
      this.#inRegistry.set(source, must(this.inCluster.get(source), 'the image exists'));
      return `docker push ${source}`;
    },
    pull: ({ pushed }) => this.#set(pushed, this.#inRegistry.get(pushed), `docker pull ${pushed}`),
    // Another machine moves a tag that the cluster has pulled.
    buildOnMovedTag: ({ name, version, pushed }) => {
      const other = `${repository}:other`;
      const pull = this.#set(pushed, this.#inRegistry.get(pushed), `docker pull ${pushed}`);
      this.#inRegistry.set(pushed, version);
      const move = `curl -fs ${manifestUrl(other)} | curl -fs -X PUT --data-binary @- ${manifestUrl(pushed)}`;
      const build = `echo FROM ${pushed} | coxswain image build --pull -t ${name} -f - .`;
      return this.#set(name, version, `${pull}; docker build --push -t ${other} .; ${move}; ${build}`);
    },
    imagePrune: ({ source }) => {
      const version = this.inCluster.get(source);
      this.inCluster.clear();
      const create = `coxswain kubectl create deployment user --replicas=0 --image=${source}`;
      return this.#set(
        source,
        version,
        `${create}; coxswain image prune; coxswain kubectl delete deployment user --cascade=foreground`,
      );
    },
    enginePrune: () => 'docker system prune --force',
    restart: () => 'coxswain stop --force; coxswain start',
    fork: () => 'coxswain fork "$COXSWAIN_CLUSTER" "$COXSWAIN_CLUSTER-f"; coxswain delete --force "$COXSWAIN_CLUSTER"',
  };

  /** The first step fills the cluster and the registry. Then every kind of step comes once, in a random order. */
  next(): { readonly kind: string; readonly script: string } {
    if (this.#pending.length === 0) {
      this.#pending = Object.keys(this.#steps);
    }
    const kind = this.#count === 0 ? 'buildAndPush' : this.#pick(this.#pending);
    this.#pending = this.#pending.filter((other) => other !== kind);
    const choice = {
      name: this.#pick(modelNames),
      version: `v${++this.#count}`,
      source: this.#pick(this.inCluster.keys()),
      pushed: this.#pick(this.#inRegistry.keys()),
    };
    const commands = must(this.#steps[kind], 'the step exists')(choice);
    return { kind, script: `echo ${choice.version} > version; ${commands}` };
  }
}
