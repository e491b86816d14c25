import type { Features } from '../../api/features/features.ts';
import { quoteAsGo } from '../../api/text.ts';
import { errorMessage } from '../../base/errors.ts';
import { WorkQueue, type ReconcileResult } from '../../base/workqueue.ts';
import type { KeyAlgorithm } from '../../base/x509/algorithms.ts';
import { decodePem, pemText } from '../../base/x509/pem.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import {
  certificatesApiVersion,
  podCertificateRequests,
  type PodCertificateRequest,
} from '../../client/certificate-resources.ts';
import { keyOf } from '../../client/resource.ts';
import { serviceAccounts } from '../../client/resources.ts';
import type { Pod, PodCertificateProjection } from '../../generated/types/core-v1.ts';
import { createStubRequest } from '../../base/pki/signing-requests.ts';
import type { PodEvents } from '../contracts/events.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { formatPod, podName, podNamespace, podUid } from '../contracts/labels.ts';
import { LazyInformer } from './lazy-informer.ts';

const minuteMs = 60_000;
/** A request that is still missing from the informer after this time has been deleted. */
const abandonMs = 10 * minuteMs;
const overdueMs = 10 * minuteMs;
/** Spreads the renewals of pods that started together. */
const jitterMsMax = 5 * minuteMs;
/** RSA keys are generated in Node's pool of four threads, which file operations also need. */
const workersMax = 2;

const keyAlgorithms: Readonly<Record<string, KeyAlgorithm>> = {
  RSA3072: 'RSA-3072',
  RSA4096: 'RSA-4096',
  ECDSAP256: 'ECDSA-P256',
  ECDSAP384: 'ECDSA-P384',
  ECDSAP521: 'ECDSA-P521',
  ED25519: 'Ed25519',
};

/** Both are PEM. */
export interface Credentials {
  readonly key: string;
  readonly chain: string;
}

interface Issued extends Credentials {
  readonly refreshAtMs: number;
  readonly notAfterMs: number;
  /** The reasons of the events that were recorded for this certificate. */
  readonly reported: Set<string>;
}

/** The state of one source of one pod. During a renewal it has both `issued` and `pending`. */
interface Projection {
  readonly pod: Pod;
  readonly source: PodCertificateProjection;
  issued?: Issued | undefined;
  pending?: { readonly key: string; readonly requestKey: string; readonly abandonAtMs: number } | undefined;
  /** The signer's final answer. No further request is made. */
  rejection?: { readonly state: string; readonly detail: string } | undefined;
}

export interface PodCertificatesDeps extends ClientDependencies {
  readonly features: Features;
  readonly nodeName: string;
  /** Returns '' until the node is registered. */
  readonly nodeUid: () => string;
  readonly events: Pick<PodEvents, 'pod'>;
  /** Called when a certificate of the pod was issued or rejected. */
  readonly onChange: (uid: string) => void;
}

/**
 * Obtains and renews the certificates of podCertificate sources. The state is only in memory, so a restarted kubelet
 * requests new certificates. Running pods keep their files until those are issued.
 */
export class PodCertificates {
  readonly #deps: PodCertificatesDeps;
  readonly #requests: LazyInformer<PodCertificateRequest>;
  readonly #queue: WorkQueue;
  /** By pod UID, volume name and source index. */
  readonly #projections = new Map<string, Projection>();
  constructor(deps: PodCertificatesDeps) {
    const { clock, logger, features, nodeName } = deps;
    this.#deps = deps;
    const backoff = { baseMs: 250, factor: 2, maxMs: minuteMs, jitter: 0 };
    this.#queue = new WorkQueue({ name: 'pod certificates', clock, logger, workers: workersMax, backoff });
    const ofNode = { fieldSelector: `spec.nodeName=${nodeName}` };
    this.#requests = new LazyInformer(podCertificateRequests(features), ofNode, deps, ({ object }) => {
      for (const id of this.#idsOf(object.spec.podUID)) this.#queue.add(id);
    });
  }

  async run(client: ApiClient, signal: AbortSignal): Promise<void> {
    await Promise.all([
      this.#requests.run(client, signal),
      this.#queue.run(async (id, abort) => this.#sync(client, id, abort), signal),
    ]);
  }

  /** The first call for a source requests its certificate. Throws KubeletError `volume` until it is issued. */
  read(
    pod: Pod,
    place: { readonly volume: string; readonly index: number },
    source: PodCertificateProjection,
  ): Credentials {
    const id = `${podUid(pod)}/${place.volume}/${place.index}`;
    const projection = this.#projections.get(id);
    if (projection === undefined) {
      this.#projections.set(id, { pod, source });
      this.#queue.add(id);
    }
    const { issued, rejection } = projection ?? {};
    if (rejection !== undefined)
      throw new KubeletError('volume', `PodCertificateRequest was permanently ${rejection.state}: ${rejection.detail}`);
    if (issued === undefined) throw new KubeletError('volume', 'credential bundle is not issued yet');
    return issued;
  }

  /** Discards the pod's keys, and stops renewing its certificates. */
  forgetPod(uid: string): void {
    for (const id of this.#idsOf(uid)) this.#projections.delete(id);
  }

  /** Returns the state of each source, as kubelet_podcertificate_states names it. */
  states(): readonly { readonly signer: string; readonly state: string }[] {
    const nowMs = this.#deps.clock.nowMs();
    return [...this.#projections.values()].map(({ source, issued, rejection }) => ({
      signer: source.signerName ?? '',
      state: rejection?.state ?? freshnessOf(issued, nowMs),
    }));
  }

  #idsOf(uid: string): readonly string[] {
    return [...this.#projections.keys()].filter((id) => id.startsWith(`${uid}/`));
  }

  async #sync(client: ApiClient, id: string, signal: AbortSignal): Promise<ReconcileResult> {
    const projection = this.#projections.get(id);
    if (projection === undefined) return {};
    this.#checkPending(projection);
    if (projection.rejection !== undefined) return {};
    this.#reportLateRenewal(projection);
    const { clock, logger } = this.#deps;
    if (projection.pending !== undefined || clock.nowMs() < (projection.issued?.refreshAtMs ?? 0))
      // Deadlines are wall-clock times, and a long timer would miss them after the host was suspended.
      return { requeueAfterMs: minuteMs };
    projection.pending = await this.#createRequest(client, projection, signal).catch((err: unknown) => {
      const fields = { pod: formatPod(projection.pod), cause: errorMessage(err) };
      if (!signal.aborted) logger.warn(fields, 'failed to create a PodCertificateRequest');
      throw err;
    });
    return { requeueAfterMs: minuteMs };
  }

  #checkPending(projection: Projection): void {
    const { pod, pending } = projection;
    const requests = this.#requests.start();
    if (pending === undefined) return;
    const { clock, random, events, onChange } = this.#deps;
    const request = requests?.get(pending.requestKey);
    if (request === undefined && clock.nowMs() > pending.abandonAtMs) projection.pending = undefined;
    const { conditions = [], certificateChain = '', beginRefreshAt = '', notAfter = '' } = request?.status ?? {};
    const outcome = conditions.find(({ type }) => ['Issued', 'Denied', 'Failed'].includes(type));
    if (outcome === undefined) return;
    projection.pending = undefined;
    if (outcome.type === 'Issued') {
      projection.issued = {
        key: pending.key,
        chain: decodePem(certificateChain)
          .map(({ bytes }) => pemText('CERTIFICATE', bytes))
          .join(''),
        refreshAtMs: Date.parse(beginRefreshAt) + random.next() * jitterMsMax,
        notAfterMs: Date.parse(notAfter),
        reported: new Set(),
      };
    } else {
      const parts = [`reason=${quoteAsGo(outcome.reason)}`, `message=${quoteAsGo(outcome.message)}`];
      projection.rejection = { state: outcome.type.toLowerCase(), detail: parts.join(' ') };
      const verb = outcome.type === 'Denied' ? 'was denied' : 'failed';
      events.pod(
        pod,
        'Warning',
        outcome.type,
        `PodCertificateRequest ${pending.requestKey} ${verb}, ${parts.join(', ')}`,
      );
    }
    onChange(podUid(pod));
  }

  #reportLateRenewal({ pod, issued }: Projection): void {
    if (issued === undefined) return;
    const deadlines = [
      [issued.refreshAtMs + overdueMs, 'CertificateOverdueForRefresh', 'PodCertificate refresh overdue'],
      [issued.notAfterMs, 'CertificateExpired', 'PodCertificate expired'],
    ] as const;
    for (const [atMs, reason, message] of deadlines) {
      if (this.#deps.clock.nowMs() <= atMs || issued.reported.has(reason)) continue;
      issued.reported.add(reason);
      this.#deps.events.pod(pod, 'Warning', reason, message);
    }
  }

  async #createRequest(
    client: ApiClient,
    { pod, source }: Projection,
    signal: AbortSignal,
  ): Promise<Projection['pending']> {
    const { features, nodeName, nodeUid, clock, random } = this.#deps;
    const { signerName = '', keyType = '', maxExpirationSeconds, userAnnotations } = source;
    const algorithm = keyAlgorithms[keyType];
    if (algorithm === undefined) throw new KubeletError('unsupported', `unknown key type ${quoteAsGo(keyType)}`);
    if (nodeUid() === '') throw new KubeletError('volume', 'the node is not registered yet');
    const [namespace, name, uid] = [podNamespace(pod), podName(pod), podUid(pod)];
    const { serviceAccountName = 'default' } = pod.spec;
    const account = await client.get(serviceAccounts, { namespace, name: serviceAccountName }, { signal });
    const { der, keyPem } = await createStubRequest(algorithm);
    const request = await client.create(
      podCertificateRequests(features),
      {
        apiVersion: certificatesApiVersion(features),
        kind: 'PodCertificateRequest',
        metadata: { namespace, generateName: 'req-', ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid }] },
        spec: {
          signerName,
          podName: name,
          podUID: uid,
          serviceAccountName,
          serviceAccountUID: account.metadata.uid,
          nodeName,
          nodeUID: nodeUid(),
          maxExpirationSeconds,
          stubPKCS10Request: der.toString('base64'),
          unverifiedUserAnnotations: userAnnotations,
        },
      },
      { signal },
    );
    const abandonAtMs = clock.nowMs() + abandonMs + random.next() * jitterMsMax;
    return { key: keyPem, requestKey: keyOf(request), abandonAtMs };
  }
}

function freshnessOf(issued: Issued | undefined, nowMs: number): string {
  if (issued === undefined) return 'not_yet_issued';
  if (nowMs > issued.notAfterMs) return 'expired';
  return nowMs > issued.refreshAtMs + overdueMs ? 'overdue_for_refresh' : 'fresh';
}
