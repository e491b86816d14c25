import { type Clock, sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { resourceSlices } from '../../client/resources.ts';
import type {
  Claim,
  K8siokubeletpkgapisdrav1Device as PreparedDevice,
  NodePrepareResourcesResponse,
  NodeUnprepareResourcesResponse,
} from '../../generated/grpc/kubelet.ts';
import { isListening } from '../../base/http/is-listening.ts';
import { PluginChannel } from '../plugins/plugin-channel.ts';
import type { PluginHandler, RegisteredPlugin as Plugin } from '../plugins/plugin-registry.ts';

export type { Claim, PreparedDevice };

const callMs = 45_000;
/** A driver that restarts within this time keeps its slices. */
const restartMs = 30_000;
/** Newest first, since a driver may support both. */
const versions = ['v1', 'v1beta1'];

/** A client for one DRA driver. Rejects with the driver's error message. */
export class DraDriver {
  readonly #channel: PluginChannel;
  readonly #name: string;
  readonly endpoint: string;
  constructor(name: string, endpoint: string, version: string, clock: Clock) {
    this.#name = name;
    this.endpoint = endpoint;
    this.#channel = new PluginChannel(
      endpoint,
      { package: `k8s.io.kubelet.pkg.apis.dra.${version}`, name: 'DRAPlugin' },
      clock,
    );
  }

  /** Prepares the claim's devices. The call is idempotent. */
  async prepare(claim: Claim): Promise<readonly PreparedDevice[]> {
    const { claims } = await this.#channel.call<NodePrepareResourcesResponse>(
      'NodePrepareResources',
      { claims: [claim] },
      callMs,
    );
    const response = claims?.[claim.uid ?? ''];
    this.#check('NodePrepareResources', claim, response);
    return response?.devices ?? [];
  }
  async unprepare(claim: Claim): Promise<void> {
    const { claims } = await this.#channel.call<NodeUnprepareResourcesResponse>(
      'NodeUnprepareResources',
      { claims: [claim] },
      callMs,
    );
    this.#check('NodeUnprepareResources', claim, claims?.[claim.uid ?? '']);
  }

  #check(
    call: string,
    { namespace, name }: Claim,
    response: { readonly error?: string | undefined } | undefined,
  ): void {
    if (response === undefined) throw new Error(`${call} of driver ${this.#name} skipped claim ${namespace}/${name}`);
    if ((response.error ?? '') !== '')
      throw new Error(`${call} failed for claim ${namespace}/${name}: ${response.error}`);
  }

  close(): void {
    this.#channel.close();
  }
}

/** The drivers on this node. */
export class DraDrivers implements PluginHandler {
  readonly #clock: Clock;
  readonly #drivers = new Map<string, DraDriver>();
  /** When each missing or unresponsive driver was last seen. */
  readonly #goneAtMs = new Map<string, number>();
  /** Whether all ResourceSlices of this node belong to registered drivers. */
  #areSlicesKnown = false;
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  need(name: string): DraDriver {
    const found = this.#drivers.get(name);
    if (found === undefined) throw new Error(`DRA driver ${name} is not registered`);
    return found;
  }

  async register({ name, endpoint, versions: offered }: Plugin): Promise<void> {
    const version = versions.find((each) => offered.includes(`${each}.DRAPlugin`));
    if (version === undefined)
      throw new Error(
        `DRA driver ${name} offers none of the supported gRPC services: it has ${offered.join(', ')}, this kubelet needs ${versions.map((each) => `${each}.DRAPlugin`).join(' or ')}`,
      );
    this.#drivers.get(name)?.close();
    this.#drivers.set(name, new DraDriver(name, endpoint, version, this.#clock));
    this.#goneAtMs.delete(name);
    return Promise.resolve();
  }
  async unregister(name: string): Promise<void> {
    this.#drivers.get(name)?.close();
    this.#drivers.delete(name);
    this.#goneAtMs.set(name, this.#clock.monotonicMs());
    this.#areSlicesKnown = false;
    return Promise.resolve();
  }

  /** Deletes the ResourceSlices of removed drivers, so that the scheduler stops allocating their devices. */
  sliceCleanup(client: ApiClient, nodeName: string, logger: Logger): Runnable {
    return {
      name: 'device slices',
      run: async (signal) => {
        while (!signal.aborted) {
          await sleep(this.#clock, restartMs, { signal }).catch(() => undefined);
          await this.#poll();
          if (signal.aborted || this.#areSlicesKnown) continue;
          await this.#deleteSlices(client, nodeName, signal).catch((err: unknown) => {
            if (!signal.aborted) logger.debug({ cause: errorMessage(err) }, 'failed to delete stale ResourceSlices');
          });
        }
      },
    };
  }

  /** A driver that was killed is still registered. */
  async #poll(): Promise<void> {
    for (const [name, driver] of [...this.#drivers]) {
      const isHere = await isListening({ path: driver.endpoint });
      if (this.#drivers.get(name) !== driver) continue;
      if (isHere) this.#goneAtMs.delete(name);
      else if (!this.#goneAtMs.has(name)) {
        this.#goneAtMs.set(name, this.#clock.monotonicMs());
        this.#areSlicesKnown = false;
      }
    }
  }

  async #deleteSlices(client: ApiClient, nodeName: string, signal: AbortSignal): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    const back = [...this.#goneAtMs].filter(([, goneMs]) => nowMs - goneMs < restartMs).map(([name]) => name);
    const here = [...this.#drivers.keys()].filter((name) => !this.#goneAtMs.has(name));
    const kept = [...here, ...back];
    const fieldSelector = [`spec.nodeName=${nodeName}`, ...kept.map((name) => `spec.driver!=${name}`)].join();
    await client.deleteCollection(resourceSlices, { fieldSelector }, undefined, { signal });
    this.#areSlicesKnown = back.length === 0;
  }

  close(): void {
    for (const driver of this.#drivers.values()) driver.close();
  }
}
