import path from 'node:path';
import { until } from '../../../pkg/base/testing/until.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { repository } from '../../support/checkout.ts';
import type { TestCluster } from '../../support/test-cluster.ts';

/** `deploy/fetch-clients.sh` puts upstream's kubectl and Helm here. */
export const clientDirectory = path.join(repository, '.cache/clients');

/** Long enough for an image pull, or for an emulated CPU. */
const timeoutSeconds = 900;

/** What a scenario can do with its cluster. Each method returns the command's output, and throws if it fails. */
export class Cluster {
  readonly #cluster: TestCluster;

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
  }

  /** Runs a `coxswain` command for this cluster, such as `stop`, or `shell NODE -- COMMAND`. */
  coxswain(...args: readonly string[]): Promise<string> {
    return this.#cluster.coxswain(args);
  }

  /** Returns another cluster that the scenario has created, for example with `fork`. It is deleted with this one. */
  named(name: string): Cluster {
    return new Cluster(this.#cluster.named(name));
  }

  /** Creates a cluster that `named` has returned, with these flags and `CREATE_FLAGS`. */
  create(...flags: readonly string[]): Promise<void> {
    const common = process.env['CREATE_FLAGS']?.match(/\S+/g) ?? [];
    return this.#cluster.create(...flags, ...common);
  }

  /** Returns a path for a file that is deleted with the cluster. */
  temporaryFile(name: string): string {
    return path.join(this.#cluster.home, name);
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.#kubectl(args);
  }

  helm(...args: readonly string[]): Promise<string> {
    const flags = [`--kube-context=coxswain-${this.#cluster.name}`];
    return mustRun(path.join(clientDirectory, 'helm'), [...flags, ...args], { env: this.#cluster.variables });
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
    const options = { env: this.#cluster.variables, ...(input !== undefined && { input }) };
    return mustRun(
      path.join(clientDirectory, 'kubectl'),
      [`--context=coxswain-${this.#cluster.name}`, ...args],
      options,
    );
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
