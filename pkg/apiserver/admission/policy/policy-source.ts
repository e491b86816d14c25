import type { Runnable } from '../../../base/lifecycle.ts';
import type { JsonObject } from '../../../base/json.ts';
import { Mirrored, type MirrorDeps } from '../mirrored.ts';
import { bindingOf, type PolicyBinding, type Policy } from './configured-policy.ts';

/** A policy with its bindings; without a binding a policy has no effect. */
export interface BoundPolicy<Body> {
  readonly policy: Policy<Body>;
  readonly bindings: readonly PolicyBinding[];
}

export function bindPolicies<Body>(
  policies: readonly Policy<Body>[],
  all: readonly PolicyBinding[],
): readonly BoundPolicy<Body>[] {
  const byPolicy = Map.groupBy(all, (binding) => binding.policyName);
  return policies.flatMap((policy) => {
    const bindings = byPolicy.get(policy.name);
    return bindings === undefined ? [] : [{ policy, bindings }];
  });
}

/** The policies of one kind with their bindings, ordered by name. */
export class PolicySource<Body> {
  readonly services: readonly Runnable[];
  readonly #policies: Mirrored<Policy<Body>>;
  readonly #bindings: Mirrored<PolicyBinding>;
  #bound: { readonly key: string; readonly list: readonly BoundPolicy<Body>[] } | undefined;
  constructor(
    plurals: { readonly policies: string; readonly bindings: string },
    prepare: (object: JsonObject, name: string) => Policy<Body>,
    deps: MirrorDeps,
  ) {
    this.#policies = new Mirrored(plurals.policies, prepare, deps);
    this.#bindings = new Mirrored(plurals.bindings, bindingOf, deps);
    this.services = [this.#policies.service, this.#bindings.service];
  }

  get all(): readonly BoundPolicy<Body>[] {
    const key = `${String(this.#policies.revision)}/${String(this.#bindings.revision)}`;
    if (this.#bound?.key === key) return this.#bound.list;
    const list = bindPolicies(this.#policies.all, this.#bindings.all);
    this.#bound = { key, list };
    return list;
  }

  get synced(): boolean {
    return this.#policies.synced && this.#bindings.synced;
  }
  async waitForSync(): Promise<void> {
    await Promise.all([this.#policies.waitForSync(), this.#bindings.waitForSync()]);
  }
}
