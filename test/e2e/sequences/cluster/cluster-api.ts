import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { Exec, KubeConfig, type V1Status } from '@kubernetes/client-node';
import { until } from '../../../../pkg/base/testing/until.ts';
import type { ApiClient } from '../../../../pkg/client/api-client.ts';
import type { Persisted } from '../../../../pkg/client/resource.ts';
import { events, nodes, pods } from '../../../../pkg/client/resources.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { connectToKubeconfig } from '../../../robustness/rollback/tested-cluster.ts';
import type { Manifest } from './manifests.ts';

const timeoutMs = 180_000;

/** Repeats the probe until it neither throws nor returns `undefined` or `false`. */
export function eventually<T>(what: string, probe: () => Promise<T | undefined | false>): Promise<T> {
  return until(what, probe, { timeoutMs, intervalMs: 150, retriesErrors: true });
}

/** The connection to one cluster. It starts no process on the host. */
export class ClusterApi implements Disposable {
  readonly client: ApiClient;
  readonly #exec: Exec;

  constructor(kubeconfig: string) {
    this.client = connectToKubeconfig(kubeconfig);
    const config = new KubeConfig();
    config.loadFromString(kubeconfig);
    this.#exec = new Exec(config);
  }

  async apply(manifest: Manifest): Promise<void> {
    const { apiVersion, kind, metadata } = manifest;
    const group = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
    const scope = metadata.namespace === undefined ? '' : `/namespaces/${metadata.namespace}`;
    const plural = kind.toLowerCase() + (kind.endsWith('s') ? 'es' : 's');
    const url = `${group}${scope}/${plural}/${metadata.name}?fieldManager=sequence`;
    await this.client.raw('PATCH', url, manifest, { contentType: 'application/apply-patch+yaml' });
  }

  /** Returns the names of the nodes. The control plane comes first. */
  async nodeNames(): Promise<readonly string[]> {
    return (await this.client.list(nodes)).items.map(({ metadata }) => metadata.name).sort();
  }

  /** Returns the pods with this label `app` that are not being deleted. */
  async pods(app: string): Promise<readonly Persisted<Pod>[]> {
    const { items } = await this.client.list(pods, { labelSelector: `app=${app}` });
    return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }

  async onlyPod(app: string): Promise<Persisted<Pod>> {
    const [pod, ...others] = await this.pods(app);
    if (pod === undefined) throw new Error(`${app} has no pod`);
    if (others.length > 0) throw new Error(`${app} has ${others.length + 1} pods`);
    return pod;
  }

  async deletePods(app: string): Promise<void> {
    await this.client.deleteCollection(pods, { namespace: 'default', labelSelector: `app=${app}` });
  }

  /** Runs a command in the container `main`, and returns its output. Rejects if it fails. */
  async exec({ metadata }: Persisted<Pod>, command: readonly string[]): Promise<string> {
    const { namespace = '', name } = metadata;
    const stdout = new PassThrough();
    const stderr = new PassThrough();
    const ended = Promise.withResolvers<V1Status>();
    const socket = await this.#exec
      .exec(namespace, name, 'main', [...command], stdout, stderr, null, false, ended.resolve)
      // The client rejects with an event of its WebSocket.
      .catch(({ message }: { message: string }) => Promise.reject(new Error(`cannot exec in ${name}: ${message}`)));
    socket.on('close', () => ended.resolve({ message: 'the connection has closed' }));
    const timer = setTimeout(() => ended.resolve({ message: 'the command has not ended' }), timeoutMs);
    const { status, message } = await ended.promise;
    clearTimeout(timer);
    socket.close();
    const [output, errors] = await Promise.all([text(stdout.end()), text(stderr.end())]);
    if (status !== 'Success') throw new Error(`${command.join(' ')} has failed in ${name}: ${message}\n${errors}`);
    return output;
  }

  /** Returns the state of each container that is not ready, and the latest warnings. */
  async describeProblems(): Promise<readonly string[]> {
    const containers = (await this.client.list(pods)).items.flatMap(({ metadata, status }) =>
      (status?.containerStatuses ?? [{ name: '', ready: false, state: status?.conditions }])
        .filter(({ name, ready }) => !ready && name !== 'second')
        .map(({ state }) => `${metadata.name}: ${JSON.stringify(state)}`),
    );
    const warnings = (await this.client.list(events, { fieldSelector: 'type=Warning,reason!=ErrImageNeverPull' })).items
      .filter(({ message }) => message !== 'Error: ErrImageNeverPull')
      .toSorted((left, right) => Number(left.metadata.resourceVersion) - Number(right.metadata.resourceVersion))
      .map(({ involvedObject, message }) => `warning of ${involvedObject.name}: ${message}`);
    return [...containers, ...warnings.slice(-8)];
  }

  [Symbol.dispose](): void {
    this.client.close();
  }
}
