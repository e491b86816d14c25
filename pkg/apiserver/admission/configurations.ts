import { isExcludedResource } from '../../api/kinds/admissionregistration/excluded-resources.ts';
import { type Clock, endsWithin } from '../../base/clock.ts';
import type { AdmissionAttributes } from '../contracts/admission-plugin.ts';
import { forbid } from './plugin.ts';

const waitMsMax = 10_000;

type Target = Pick<AdmissionAttributes, 'group' | 'resource'>;

interface StoredConfigurations<T> {
  readonly all: readonly T[];
  readonly synced: boolean;
  waitForSync(): Promise<void>;
}

export interface ConfigurationsOptions<T> {
  readonly stored: StoredConfigurations<T>;
  readonly manifests: { readonly all: readonly T[] } | undefined;
  /** Resources of admissionregistration.k8s.io that only manifests apply to, so that a broken object can be fixed. */
  readonly exempt: readonly string[];
  readonly skipsReviews: boolean;
  /** Default: first those from manifest files, then those from the API. */
  readonly merge?: (manifests: readonly T[], stored: readonly T[]) => readonly T[];
  readonly clock: Clock;
}

/** The webhooks or policies of one plugin, from manifest files and from the API. */
export class Configurations<T> {
  readonly #options: ConfigurationsOptions<T>;
  constructor(options: ConfigurationsOptions<T>) {
    this.#options = options;
  }

  /** Reports whether the plugin must run: something is configured, or it is not yet known. */
  applyTo(target: Target): boolean {
    const { stored, manifests, skipsReviews } = this.#options;
    const hasStored = (stored.all.length > 0 || !stored.synced) && !this.#isExempt(target);
    if (!hasStored && (manifests?.all.length ?? 0) === 0) return false;
    return !(skipsReviews && isExcludedResource(target.group, target.resource));
  }

  /**
   * Waits until the stored objects have been read after startup. Throws 403 after `waitMsMax`: no request may bypass a
   * webhook or policy.
   */
  async for(attributes: AdmissionAttributes): Promise<readonly T[]> {
    const { stored, manifests, merge } = this.#options;
    if (this.#isExempt(attributes)) return manifests?.all ?? [];
    if (!stored.synced && !(await endsWithin(this.#options.clock, waitMsMax, this.#options.stored.waitForSync())))
      throw forbid(attributes, 'not yet ready to handle request');
    if (manifests === undefined) return stored.all;
    return merge?.(manifests.all, stored.all) ?? [...manifests.all, ...stored.all];
  }

  #isExempt({ group, resource }: Target): boolean {
    return group === 'admissionregistration.k8s.io' && this.#options.exempt.includes(resource);
  }
}
