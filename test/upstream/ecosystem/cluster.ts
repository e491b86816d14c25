import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { mustRun } from '../../../pkg/host/run-command.ts';
import { cli, repository } from '../../support/temporary-cluster.ts';

/** `deploy/fetch-clients.sh` puts upstream's kubectl and Helm here. */
export const clientDirectory = path.join(repository, '.cache/clients');

/** Long enough for an image pull, or for an emulated CPU. */
const timeoutSeconds = 900;

type Environment = Readonly<Record<string, string | undefined>>;

/** What a scenario can do with its cluster. Each method returns the command's output, and throws if it fails. */
export class Cluster {
  readonly #env: Environment;
  readonly #name: string;

  constructor(env: Environment, name: string) {
    this.#env = env;
    this.#name = name;
  }

  /** Runs a `coxswain` command for this cluster, such as `stop`, or `shell NODE -- COMMAND`. */
  coxswain(...args: readonly string[]): Promise<string> {
    return mustRun(process.execPath, [cli, ...args], { env: { ...this.#env, COXSWAIN_CLUSTER: this.#name } });
  }

  /** Returns another cluster that the scenario has created, for example with `fork`. It is deleted with this one. */
  named(name: string): Cluster {
    return new Cluster(this.#env, name);
  }

  /** Creates a cluster that `named` has returned, with these flags and `CREATE_FLAGS`. */
  create(...flags: readonly string[]): Promise<string> {
    const common = this.#env['CREATE_FLAGS']?.match(/\S+/g) ?? [];
    return this.coxswain('create', this.#name, '--driver=namespaces', ...flags, ...common);
  }

  /** Returns a path for a file that is deleted with the cluster. */
  temporaryFile(name: string): string {
    return path.join(must(this.#env['XDG_STATE_HOME'], 'the cluster has no temporary directory'), name);
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.#kubectl(args);
  }

  helm(...args: readonly string[]): Promise<string> {
    const flags = [`--kube-context=coxswain-${this.#name}`];
    return mustRun(path.join(clientDirectory, 'helm'), [...flags, ...args], { env: this.#env });
  }

  /** Applies manifests that are given as YAML. */
  apply(yaml: string, ...flags: readonly string[]): Promise<string> {
    return this.#kubectl(['apply', '--filename=-', ...flags], yaml);
  }

  /** Returns a field of an object, such as `.status.phase` of `pod/web`. */
  field(namespace: string, object: string, jsonPath: string): Promise<string> {
    return this.kubectl('get', `--namespace=${namespace}`, object, `--output=jsonpath={${jsonPath}}`);
  }

  /** Runs `kubectl wait --for=CONDITION`. */
  waitFor(namespace: string, condition: string, ...objects: readonly string[]): Promise<string> {
    return this.kubectl(
      'wait',
      `--namespace=${namespace}`,
      `--for=${condition}`,
      `--timeout=${timeoutSeconds}s`,
      ...objects,
    );
  }

  /** Waits until all Deployments, DaemonSets and StatefulSets of a namespace have rolled out. */
  rolledOut(namespace: string): Promise<string> {
    const kinds = 'deployments,daemonsets,statefulsets';
    return this.kubectl('rollout', 'status', `--namespace=${namespace}`, kinds, `--timeout=${timeoutSeconds}s`);
  }

  #kubectl(args: readonly string[], input?: string): Promise<string> {
    const options = { env: this.#env, ...(input !== undefined && { input }) };
    return mustRun(path.join(clientDirectory, 'kubectl'), [`--context=coxswain-${this.#name}`, ...args], options);
  }
}

/** Waits until the probe returns something other than `false` or `undefined`. An error means "not yet". */
export function eventually<T>(what: string, probe: () => Promise<T | false | undefined>): Promise<T> {
  return until(what, probe, { timeoutMs: timeoutSeconds * 1000, intervalMs: 2000, retriesErrors: true });
}

/** Prints the next step of a scenario. */
export function step(description: string): void {
  process.stdout.write(`  - ${description}\n`);
}
