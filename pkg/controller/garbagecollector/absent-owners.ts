import type { OwnerReference } from '../../generated/types/meta-v1.ts';

/** The cache limit. An entry only saves one lookup per dependent. */
const ownersMax = 500;

/**
 * Caches owners that are known not to exist. The key includes every field of the reference, because a reference with
 * the right UID but a wrong name or namespace is dangling.
 */
export class AbsentOwners {
  readonly #keys = new Set<string>();

  /** Returns whether the owner of a dependent in this namespace is known to be absent. */
  has(reference: OwnerReference, namespace: string): boolean {
    return this.#keys.has(keyOf(reference, '')) || this.#keys.has(keyOf(reference, namespace));
  }

  /** The namespace is '' for a cluster-scoped owner. */
  add(owner: OwnerReference, namespace: string): void {
    this.#keys.add(keyOf(owner, namespace));
    for (const old of this.#keys) {
      if (this.#keys.size <= ownersMax) break;
      this.#keys.delete(old);
    }
  }
}

function keyOf({ apiVersion, kind, name, uid }: OwnerReference, namespace: string): string {
  return [apiVersion, kind, namespace, name, uid].join(' ');
}
