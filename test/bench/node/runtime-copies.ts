import { SystemClock } from '../../../pkg/base/clock.ts';
import { isJsonObject, type JsonObject } from '../../../pkg/base/json.ts';
import { CriChannel } from '../../../pkg/cri/client/cri-channel.ts';
import { CriClient } from '../../../pkg/cri/client/cri-client.ts';
import type { ContainerConfig, SandboxConfig } from '../../../pkg/cri/client/messages.ts';

const callMs = 20_000;
const uidLabel = 'io.kubernetes.pod.uid';

/**
 * Starts copies of a running pod with only the CRI calls that any kubelet must make, which gives a lower bound. The
 * copies share the cgroup, volumes and log directory of the original.
 */
export class RuntimeCopies {
  readonly #cri: CriClient;
  readonly #sandbox: SandboxConfig;
  readonly #container: ContainerConfig;
  readonly #made: string[] = [];
  #serial = 0;
  private constructor(cri: CriClient, sandbox: SandboxConfig, container: ContainerConfig) {
    this.#cri = cri;
    this.#sandbox = sandbox;
    this.#container = container;
  }

  /** Reads the configurations that the kubelet gave to the runtime for a pod with one container. */
  static async of(endpoint: string, uid: string): Promise<RuntimeCopies> {
    const clock = new SystemClock();
    const cri = new CriClient(endpoint, { clock });
    const channel = new CriChannel(endpoint, clock);
    const config = async (method: string, request: object): Promise<JsonObject> => {
      const answer = await channel.call<{ readonly info?: Readonly<Record<string, string>> }>(
        'RuntimeService',
        method,
        { ...request, verbose: true },
        callMs,
      );
      const found = (JSON.parse(answer.info?.['info'] ?? '{}') as JsonObject)['config'];
      if (!isJsonObject(found)) throw new Error(`${method}: the runtime did not report its configuration`);
      return found;
    };
    try {
      const [sandbox] = await cri.listPodSandboxes({ [uidLabel]: uid });
      const [container] = await cri.listContainers({ [uidLabel]: uid });
      if (sandbox === undefined || container === undefined) throw new Error(`the runtime has no pod ${uid}`);
      const made = await config('ContainerStatus', { container_id: container.id });
      return new RuntimeCopies(
        cri,
        (await config('PodSandboxStatus', { pod_sandbox_id: sandbox.id })) as unknown as SandboxConfig,
        { envs: [], ...made } as unknown as ContainerConfig,
      );
    } finally {
      channel.close();
    }
  }

  async start(): Promise<void> {
    const name = `copy-${++this.#serial}`;
    // Without the labels, the kubelet ignores the copy.
    const sandbox = { ...this.#sandbox, metadata: { name, namespace: 'bench', uid: '' }, hostname: name, labels: {} };
    const id = await this.#cri.runPodSandbox(sandbox);
    this.#made.push(id);
    const container = { ...this.#container, labels: {}, log_path: `${name}.log` };
    await this.#cri.startContainer(await this.#cri.createContainer(id, container, sandbox));
  }

  async removeAll(): Promise<void> {
    for (const id of this.#made.splice(0)) {
      await this.#cri.stopPodSandbox(id);
      await this.#cri.removePodSandbox(id);
    }
  }

  close(): void {
    this.#cri.close();
  }
}
