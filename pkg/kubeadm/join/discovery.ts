import { readYaml } from '../../api/yaml/read-yaml.ts';
import path from 'node:path';
import type { Clock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { stringify } from 'yaml';
import type { ApiClient } from '../../client/api-client.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { nodes } from '../../client/resources.ts';
import { connectToApi as connectOverNetwork, readWithRetries, waitFor } from '../connections/api.ts';
import { parseCluster, readConfigMap } from '../cluster/session.ts';
import type { ClusterConfiguration, JoinConfiguration } from '../config/kinds.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { RunContext } from '../node/run-context.ts';
import { kubeconfig } from '../pki/kubeconfigs.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { clusterOf, discoverByToken, fetchText, UnsignedClusterInfo, type ClusterInfo } from './cluster-info.ts';

/**
 * A new token is signed within seconds, or after a controller manager failover. A token that is still unsigned after
 * this time does not exist.
 */
const signatureMs = 60_000;

/** The result of discovery. */
export interface DiscoveredCluster extends ClusterInfo {
  /** Uses the token, or the credentials in the discovery file. */
  readonly bootstrapKubeconfig: string;
  readonly cluster: ClusterConfiguration;
  /** The cluster-wide KubeletConfiguration. */
  readonly kubelet: JsonObject;
}

type DiscoveryContext = Pick<RunContext, 'files' | 'clock' | 'printLine' | 'connect'>;

/** Discovers the cluster on first use and caches the result. */
export class Discovery {
  readonly #join: JoinConfiguration;
  readonly #context: DiscoveryContext;
  readonly #check: ((cluster: ClusterConfiguration) => void) | undefined;
  #found: Promise<DiscoveredCluster> | undefined;
  #client: ApiClient | undefined;
  /** `check` throws if the node cannot join a cluster with this configuration. */
  constructor(join: JoinConfiguration, context: DiscoveryContext, check?: (cluster: ClusterConfiguration) => void) {
    this.#check = check;
    this.#join = join;
    this.#context = context;
  }

  find(): Promise<DiscoveredCluster> {
    this.#found ??= this.#discover();
    return this.#found;
  }

  /** Reads with the bootstrap credentials, and retries while the API server is unavailable. */
  async read<T>(what: string, read: (client: ApiClient) => Promise<T>): Promise<T> {
    const { bootstrapKubeconfig } = await this.find();
    this.#client ??= this.#connect(bootstrapKubeconfig);
    const client = this.#client;
    return readWithRetries(what, () => read(client), this.#apiCall());
  }

  close(): void {
    this.#client?.close();
    this.#client = undefined;
  }

  /** A second node with the same name would take over the first node and its pods. */
  async rejectDuplicateName(): Promise<void> {
    const { name } = this.#join.nodeRegistration;
    const node = await this.read(`Node ${name}`, (client) => client.get(nodes, { name })).catch(
      ignoreCodes('notFound', 'forbidden'),
    );
    if (node?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true)
      throw new KubeadmError(
        'preflight',
        `a Node with name "${name}" and status "Ready" already exists in the cluster. You must delete the existing Node or change the name of this new joining Node ("kubectl delete node ${name}", or --node-name)`,
      );
  }

  #apiCall(): { readonly timeoutMs: number; readonly clock: Clock } {
    return { timeoutMs: parseDurationMs(this.#join.timeouts.kubernetesAPICall), clock: this.#context.clock };
  }

  #connect(text: string): ApiClient {
    const { clock, connect = connectOverNetwork } = this.#context;
    return connect(parseKubeconfig(text, { file: kubeadmPaths.bootstrapKubeletConf }), clock);
  }

  async #discover(): Promise<DiscoveredCluster> {
    const found = await this.#cluster();
    this.#client = this.#connect(found.bootstrapKubeconfig);
    const client = this.#client;
    this.#context.printLine(
      '[preflight] Reading configuration from the "kubeadm-config" ConfigMap in namespace "kube-system"...',
    );
    const options = this.#apiCall();
    const [cluster, kubelet] = await Promise.all([
      readConfigMap(client, 'kubeadm-config', 'ClusterConfiguration', options),
      readConfigMap(client, 'kubelet-config', 'kubelet', options),
    ]);
    const configuration = parseCluster(cluster);
    this.#check?.(configuration);
    return { ...found, cluster: configuration, kubelet: readYaml(kubelet) as JsonObject };
  }

  async #cluster(): Promise<ClusterInfo & Pick<DiscoveredCluster, 'bootstrapKubeconfig'>> {
    const { discovery, timeouts } = this.#join;
    const { clock, printLine } = this.#context;
    const options = {
      timeoutMs: parseDurationMs(timeouts.discovery),
      clock,
      onProgress: (line: string) => printLine(`[discovery] ${line}`),
    };
    if (discovery.bootstrapToken === undefined) return this.#fromFile(discovery.file?.kubeConfigPath ?? '', options);
    const byToken = discovery.bootstrapToken;
    let unsignedSinceMs: number | undefined;
    const info = await waitFor(
      `a cluster-info signed with the token's secret at https://${byToken.apiServerEndpoint}`,
      () =>
        discoverByToken(byToken).catch((err: unknown) => {
          if (!(err instanceof UnsignedClusterInfo)) throw err;
          unsignedSinceMs ??= clock.monotonicMs();
          throw clock.monotonicMs() - unsignedSinceMs < signatureMs ? err : new KubeadmError('discovery', err.message);
        }),
      options,
    );
    return { ...info, bootstrapKubeconfig: this.#withToken(info) };
  }

  #withToken(info: ClusterInfo): string {
    const token = this.#join.discovery.tlsBootstrapToken ?? '';
    return kubeconfig('kubernetes', info.server, info.caPem, 'tls-bootstrap-token-user', { token });
  }

  async #fromFile(
    source: string,
    options: { readonly timeoutMs: number },
  ): Promise<ClusterInfo & Pick<DiscoveredCluster, 'bootstrapKubeconfig'>> {
    const { files } = this.#context;
    if (!source.startsWith('https://') && !files.exists(source))
      throw new KubeadmError(
        'bad-input',
        `discovery.file.kubeConfigPath: Invalid value: "${source}": not a valid HTTPS URL or a file on disk`,
      );
    const text = source.startsWith('https://')
      ? await waitFor(`the discovery file at ${source}`, () => fetchText(source), options)
      : await files.read(source);
    const readRelative = (file: string): Buffer => files.readBytes(path.resolve(path.dirname(source), file));
    const info = clusterOf(text, source, source.startsWith('https://') ? undefined : readRelative);
    if ((this.#join.discovery.tlsBootstrapToken ?? '') !== '')
      return { ...info, bootstrapKubeconfig: this.#withToken(info) };
    const config = readYaml(text) as {
      readonly users?: readonly unknown[] | null;
      readonly 'current-context'?: string;
    };
    if ((config.users ?? []).length === 0 || (config['current-context'] ?? '') === '')
      throw new KubeadmError(
        'bad-input',
        `${source} contains no credentials: pass --tls-bootstrap-token with a token from "kubeadm token create"`,
      );
    return { ...info, bootstrapKubeconfig: stringify(config, { lineWidth: 0, compat: 'yaml-1.1' }) };
  }
}
