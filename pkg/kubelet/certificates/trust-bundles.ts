import type { Features } from '../../api/features/features.ts';
import { selectorMatches } from '../../api/selectors/label-selector.ts';
import { sleep } from '../../base/clock.ts';
import { decodePem, pemText } from '../../base/x509/pem.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { clusterTrustBundles, type ClusterTrustBundle } from '../../client/certificate-resources.ts';
import type { ClusterTrustBundleProjection, Pod } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podUid } from '../contracts/labels.ts';
import { LazyInformer } from './lazy-informer.ts';

/** How long the first pod waits for the initial list. */
const syncMsMax = 3000;

export interface TrustBundlesDeps extends ClientDependencies {
  readonly features: Features;
  /** Returns the pods that have not terminated. */
  readonly pods: () => readonly Pod[];
  /** Called when a bundle that the pod selects has changed. */
  readonly onChange: (uid: string) => void;
}

function selects(source: ClusterTrustBundleProjection, { metadata, spec }: ClusterTrustBundle): boolean {
  if (source.name !== undefined) return source.name === metadata.name;
  // An absent selector matches nothing, and an empty one matches everything.
  return source.signerName === spec.signerName && selectorMatches(source.labelSelector, metadata.labels);
}

/** Provides the contents of clusterTrustBundle sources. */
export class TrustBundles {
  readonly #deps: TrustBundlesDeps;
  readonly #bundles: LazyInformer<ClusterTrustBundle>;
  readonly #anchors = new WeakMap<ClusterTrustBundle, readonly string[]>();
  #firstList: Promise<void> | undefined;
  constructor(deps: TrustBundlesDeps) {
    this.#deps = deps;
    this.#bundles = new LazyInformer(clusterTrustBundles(deps.features), {}, deps, ({ object, previous }) =>
      this.#changed(previous === undefined ? [object] : [object, previous]),
    );
  }

  async run(client: ApiClient, signal: AbortSignal): Promise<void> {
    await this.#bundles.run(client, signal);
  }

  /** Returns the selected CAs as PEM, sorted and without duplicates or comments. Rejects with KubeletError `volume`. */
  async read(source: ClusterTrustBundleProjection): Promise<string> {
    const informer = this.#bundles.start();
    if (informer !== undefined)
      await (this.#firstList ??= Promise.race([informer.waitForSync(), sleep(this.#deps.clock, syncMsMax)]));
    if (informer?.synced !== true) throw new KubeletError('volume', 'ClusterTrustBundle informer has not yet synced');
    const candidates = source.name === undefined ? informer.list() : [informer.get(source.name) ?? []].flat();
    const selected = candidates.filter((bundle) => selects(source, bundle));
    if (selected.length === 0 && source.optional !== true)
      throw new KubeletError(
        'volume',
        source.name === undefined
          ? 'combination of signerName and labelSelector matched zero ClusterTrustBundles'
          : `while getting ClusterTrustBundle: clustertrustbundle.certificates.k8s.io "${source.name}" not found`,
      );
    return [...new Set(selected.flatMap((bundle) => this.#anchorsOf(bundle)))].sort().join('');
  }

  #anchorsOf(bundle: ClusterTrustBundle): readonly string[] {
    const anchors =
      this.#anchors.get(bundle) ?? decodePem(bundle.spec.trustBundle).map(({ bytes }) => pemText('CERTIFICATE', bytes));
    this.#anchors.set(bundle, anchors);
    return anchors;
  }

  #changed(versions: readonly ClusterTrustBundle[]): void {
    for (const pod of this.#deps.pods()) {
      const sources = (pod.spec.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? []);
      const isAffected = sources.some(
        ({ clusterTrustBundle: source }) => source !== undefined && versions.some((bundle) => selects(source, bundle)),
      );
      if (isAffected) this.#deps.onChange(podUid(pod));
    }
  }
}
