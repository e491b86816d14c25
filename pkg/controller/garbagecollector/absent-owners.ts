import type { OwnerReference } from '../../generated/types/meta-v1.ts';

/** The cache limit. An entry only saves one lookup per dependent. */
const ownersMax = 500;

/**
 * Owners that do not exist on the server. The key includes all fields of the reference, because one with the right UID
 * but a wrong name or namespace is dangling even though the UID's owner exists.
 */
export class AbsentOwners {
  readonly #keys = new Set<string>();

  /** Returns true for a reference of a dependent in the namespace. */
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
