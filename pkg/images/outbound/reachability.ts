import { setTimeout as delay } from 'node:timers/promises';
import type { NetworkSettings } from '../../cluster-model/config/cluster-settings.ts';
import { dial, secure } from './dial.ts';
import type { Environment } from '../../host/host-user.ts';
import { proxyFor } from './host-proxy.ts';
import { mirrorApi, registryApi } from './hosts-files.ts';

export const unreachableHubWarning =
  'this host cannot reach Docker Hub; with COXSWAIN_OFFLINE=1, pods get the built-in nginx and busybox';

/** A host that gets no response for this long is on a network that drops its packets. */
const connectMsMax = 15_000;
/** Some firewalls accept a connection and then close it. One that stays open for this long is only slow. */
const handshakeMsMax = 2_000;
/** How long a pull waits after an earlier probe has timed out, because such a network must not delay every pull. */
const waitAfterTimeoutMs = 1_000;

/**
 * Tells whether the host can reach a registry or one of its mirrors at all. It sends no request. A registry counts as
 * reachable once it has been reached, and whenever a proxy leads to it, so that pulls report later errors.
 */
export class Reachability {
  readonly #settings: Pick<NetworkSettings, 'offline' | 'mirrors'>;
  readonly #env: Environment;
  /** The probes that are running or have succeeded. */
  readonly #probes = new Map<string, Promise<boolean>>();
  readonly #timedOut = new Set<string>();
  constructor(settings: Pick<NetworkSettings, 'offline' | 'mirrors'>, env: Environment) {
    this.#settings = settings;
    this.#env = env;
  }

  /** Call this once while the cluster starts, and tell the user if the result is false. */
  async check(registry: string): Promise<boolean> {
    const probe = this.#probes.get(registry) ?? this.#probe(registry);
    this.#probes.set(registry, probe);
    const limit = this.#timedOut.has(registry) ? [delay(waitAfterTimeoutMs, false, { ref: false })] : [];
    const isReachable = await Promise.race([probe, ...limit]);
    // The next pull probes again, in case the network has come back meanwhile.
    if (!isReachable && this.#probes.get(registry) === probe) this.#probes.delete(registry);
    return isReachable;
  }

  async #probe(registry: string): Promise<boolean> {
    const { offline, mirrors } = this.#settings;
    const own = offline ? [] : [registryApi(registry)];
    const targets = [...mirrors.filter((mirror) => mirror.registry === registry).map(mirrorApi), ...own];
    const signal = AbortSignal.timeout(connectMsMax);
    try {
      await Promise.any(targets.map((target) => this.#connect(target, !own.includes(target), signal)));
    } catch {
      if (signal.aborted) this.#timedOut.add(registry);
      return false;
    }
    this.#probes.set(registry, Promise.resolve(true));
    return true;
  }

  async #connect(target: URL, isTrusted: boolean, signal: AbortSignal): Promise<void> {
    if (proxyFor(target, this.#env) !== undefined) return;
    const { socket } = await dial(target, { env: this.#env, signal, isTrusted });
    const slow = AbortSignal.timeout(handshakeMsMax);
    try {
      // An untrusted certificate is left for the pull to report.
      (await secure(socket, target, slow, { rejectUnauthorized: false })).destroy();
    } catch (err) {
      if (!slow.aborted) throw err;
    } finally {
      socket.destroy();
    }
  }
}
