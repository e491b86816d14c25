import { setTimeout as delay } from 'node:timers/promises';
import type { NetworkSettings } from '../config/cluster-settings.ts';
import { dial, secure } from './dial.ts';
import type { Environment } from '../host/host-user.ts';
import { mirrorApi } from './hosts-files.ts';

/** A probe that succeeds late still counts for later pulls. */
const probeMsMax = 15_000;
/** How long after a probe's start a pull waits for it. */
const probeWaitMs = 3_000;
/** The shorter wait after a probe has timed out, because a network that drops packets must not delay every pull. */
const waitAfterTimeoutMs = 1_000;

interface Probe {
  readonly startedMs: number;
  readonly result: Promise<boolean>;
}

/** Tells whether a registry or one of its mirrors accepts connections. It sends no request. */
export class Reachability {
  readonly #settings: Pick<NetworkSettings, 'offline' | 'mirrors'>;
  readonly #env: Environment;
  readonly #ca: string | undefined;
  readonly #running = new Map<string, Probe>();
  readonly #silent = new Set<string>();
  constructor(settings: Pick<NetworkSettings, 'offline' | 'mirrors'>, env: Environment, ca?: string) {
    this.#settings = settings;
    this.#env = env;
    this.#ca = ca;
  }

  /** Call this once while the cluster starts, so that the first pull does not wait for the result. */
  async check(registry: string): Promise<boolean> {
    const { startedMs, result } = this.#running.get(registry) ?? this.#start(registry);
    const waitMs = startedMs + (this.#silent.has(registry) ? waitAfterTimeoutMs : probeWaitMs) - performance.now();
    const isReachable = await Promise.race([result, delay(Math.max(waitMs, 0), undefined, { ref: false })]);
    // The next pull probes again, in case the network has come back meanwhile.
    if (isReachable === undefined) {
      this.#silent.add(registry);
      this.#running.delete(registry);
    }
    return isReachable ?? false;
  }

  #start(registry: string): Probe {
    const { offline, mirrors } = this.#settings;
    const own = offline ? [] : [new URL(`https://${registry === 'docker.io' ? 'registry-1.docker.io' : registry}`)];
    const targets = [...mirrors.filter((mirror) => mirror.registry === registry).map(mirrorApi), ...own];
    const result = Promise.any(targets.map((target) => this.#connect(target, !own.includes(target)))).then(
      () => true,
      () => false,
    );
    const probe = { startedMs: performance.now(), result };
    this.#running.set(registry, probe);
    void result.then((isReachable) => {
      if (isReachable) this.#silent.delete(registry);
      if (this.#running.get(registry) === probe) this.#running.delete(registry);
    });
    return probe;
  }

  async #connect(target: URL, isTrusted: boolean): Promise<void> {
    const signal = AbortSignal.timeout(probeMsMax);
    const { socket } = await dial(target, { env: this.#env, signal, isTrusted, ca: this.#ca });
    try {
      // Some firewalls accept connections and then drop them. An untrusted certificate is left for the pull to report.
      if (target.protocol === 'https:') (await secure(socket, target, signal, { rejectUnauthorized: false })).destroy();
    } finally {
      socket.destroy();
    }
  }
}
