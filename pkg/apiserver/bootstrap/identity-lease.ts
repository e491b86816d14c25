import { sha256 } from '../../base/digest.ts';
import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { ServerDeps } from '../contracts/server-deps.ts';
import type { ClusterObjectsConfig } from './cluster-objects.ts';
import { ensureObject } from '../objects/object-writer.ts';
import { reconcileFields } from './reconcile.ts';

const durationSeconds = 3600;
/** Upstream renews every ten seconds, but each renewal makes every etcd member write to disk. */
const renewMs = 600_000;
const retryMs = 10_000;
const base32 = 'abcdefghijklmnopqrstuvwxyz234567';

/** Publishes the running API servers: each renews a Lease in kube-system that is named after its host. */
export class IdentityLease implements Runnable {
  readonly name = 'identity lease';
  readonly #config: ClusterObjectsConfig;
  readonly #deps: ServerDeps;
  readonly #holder: string;
  constructor(config: ClusterObjectsConfig, deps: ServerDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#holder = `${identityName(config.hostname)}_${deps.random.uuid()}`;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let pauseMs = renewMs;
      try {
        await this.#renew();
      } catch (err) {
        pauseMs = retryMs;
        this.#deps.logger.debug({ cause: errorMessage(err) }, 'renewing the identity lease failed; will retry');
      }
      await sleep(this.#deps.clock, pauseMs, { signal }).catch(() => undefined);
    }
  }

  async #renew(): Promise<void> {
    const { hostname, advertiseAddress, port } = this.#config;
    const renewTime = `${new Date(this.#deps.clock.nowMs()).toISOString().slice(0, -1)}000Z`;
    await ensureObject(
      this.#deps,
      'coordination.k8s.io',
      'leases',
      {
        kind: 'Lease',
        apiVersion: 'coordination.k8s.io/v1',
        metadata: {
          name: identityName(hostname),
          namespace: 'kube-system',
          labels: { 'apiserver.kubernetes.io/identity': 'kube-apiserver', 'kubernetes.io/hostname': hostname },
          annotations: { 'kubernetes.io/peer-advertise-address': `${advertiseAddress}:${port}` },
        },
        spec: { holderIdentity: this.#holder, leaseDurationSeconds: durationSeconds, renewTime },
      },
      reconcileFields('spec'),
    );
  }
}

/** Returns apiserver- and 26 base32 characters of the SHA-256 of the host name. */
export function identityName(hostname: string): string {
  const bytes = sha256(hostname).subarray(0, 16);
  let text = '';
  let bits = 0;
  let value = 0;
  for (const byte of bytes) {
    value = (value << 8) | byte;
    bits += 8;
    while (bits >= 5) {
      text += base32[(value >>> (bits - 5)) & 31];
      bits -= 5;
    }
    value &= (1 << bits) - 1;
  }
  return `apiserver-${bits > 0 ? `${text}${base32[(value << (5 - bits)) & 31]}` : text}`;
}
