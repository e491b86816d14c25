import type { ApiObject } from '../../client/resource.ts';
import type { OwnerReference } from '../../generated/types/meta-v1.ts';

/**
 * An object in the graph. A `virtual` object is known only from owner references, and its existence must be verified.
 */
export interface GraphNode {
  readonly uid: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly virtual: boolean;
  readonly owners: readonly OwnerReference[];
  readonly beingDeleted: boolean;
  /** In foreground deletion: the object is deleted after the dependents that block it. */
  readonly awaitsDependents: boolean;
  /** Stays true if another finalizer keeps the object after its foreground deletion has finished. */
  readonly hasAwaitedDependents: boolean;
  /** Its dependents are orphaned before it is deleted. */
  readonly orphansDependents: boolean;
}

/** The uids that must be processed after a change of the graph. */
export interface GraphEffects {
  readonly check: readonly string[];
  readonly orphan: readonly string[];
  /** References to an owner in another namespace, which are invalid. */
  readonly misplaced?: readonly MisplacedReference[];
}

export interface MisplacedReference {
  readonly dependent: GraphNode;
  readonly reference: OwnerReference;
}

/** An owner as identified by a dependent's reference and namespace. */
export interface OwnerClaim {
  readonly reference: OwnerReference;
  readonly namespace: string;
}

export const foregroundFinalizer = 'foregroundDeletion';
export const orphanFinalizer = 'orphan';

/**
 * The ownership graph of all objects, by uid. An owner that was not observed yet gets a virtual node, so that its
 * dependents can be found when the server reports that it does not exist.
 *
 *   observe(pod owned by rs-1)     -> nodes pod, rs-1 (virtual); check [rs-1]
 *   observe(rs-1)                  -> rs-1 is real
 *   forget(rs-1)                   -> check [pod]
 */
export class OwnerGraph {
  readonly #nodes = new Map<string, GraphNode>();
  readonly #dependents = new Map<string, Set<string>>();

  node(uid: string): GraphNode | undefined {
    return this.#nodes.get(uid);
  }

  get size(): number {
    return this.#nodes.size;
  }

  dependentsOf(uid: string): readonly GraphNode[] {
    return [...(this.#dependents.get(uid) ?? [])]
      .map((dependent) => this.#nodes.get(dependent))
      .filter((node) => node !== undefined);
  }

  /** Returns the distinct references to an owner, some of which may be invalid. */
  claims(uid: string): readonly OwnerClaim[] {
    const claims = this.dependentsOf(uid).flatMap(({ namespace, owners }) =>
      owners.filter((reference) => reference.uid === uid).map((reference) => ({ reference, namespace })),
    );
    const keyOf = ({ reference: { apiVersion, kind, name }, namespace }: OwnerClaim): string =>
      [apiVersion, kind, namespace, name].join(' ');
    return [...new Map(claims.map((claim) => [keyOf(claim), claim])).values()];
  }

  /** Adds or updates an object. */
  observe(object: ApiObject): GraphEffects {
    const {
      uid = '',
      namespace = '',
      name = '',
      ownerReferences: owners = [],
      finalizers = [],
      deletionTimestamp,
    } = object.metadata;
    const previous = this.#nodes.get(uid);
    const beingDeleted = deletionTimestamp !== undefined;
    const awaitsDependents = beingDeleted && finalizers.includes(foregroundFinalizer);
    const node: GraphNode = {
      uid,
      apiVersion: object.apiVersion,
      kind: object.kind,
      namespace,
      name,
      virtual: false,
      owners,
      beingDeleted,
      awaitsDependents,
      hasAwaitedDependents: awaitsDependents || previous?.hasAwaitedDependents === true,
      orphansDependents: beingDeleted && finalizers.includes(orphanFinalizer),
    };
    this.#nodes.set(uid, node);
    const check = new Set<string>();
    const early = previous?.virtual === true ? this.dependentsOf(uid) : [];
    for (const dependent of early) if (!isNamedRightly(node, dependent)) check.add(dependent.uid);
    const misplaced = early.flatMap((dependent) => misplacedIn(dependent, node));
    misplaced.push(...this.#link(node, previous, check));
    if (node.awaitsDependents && previous?.awaitsDependents !== true) {
      check.add(uid);
      for (const dependent of this.#dependents.get(uid) ?? []) check.add(dependent);
    }
    // Foreground deletion of an owner may be able to finish when this object is being deleted or no longer blocks it.
    for (const owner of owners) if (this.#nodes.get(owner.uid)?.awaitsDependents === true) check.add(owner.uid);
    return {
      check: [...check],
      orphan: node.orphansDependents && previous?.orphansDependents !== true ? [uid] : [],
      ...(misplaced.length === 0 ? {} : { misplaced }),
    };
  }

  /** Removes a deleted object. */
  forget(uid: string): GraphEffects {
    const node = this.#nodes.get(uid);
    if (node === undefined) return { check: [], orphan: [] };
    this.#nodes.delete(uid);
    const check = new Set(this.#dependents.get(uid) ?? []);
    for (const { uid: owner } of node.owners) {
      this.#unlink(owner, uid);
      if (this.#nodes.get(owner)?.awaitsDependents === true) check.add(owner);
    }
    if (check.size === 0) this.#dependents.delete(uid);
    return { check: [...check], orphan: [] };
  }

  #link(node: GraphNode, previous: GraphNode | undefined, check: Set<string>): readonly MisplacedReference[] {
    const misplaced: MisplacedReference[] = [];
    const now = new Set(node.owners.map(({ uid }) => uid));
    for (const { uid: owner } of previous?.owners ?? []) {
      if (now.has(owner)) continue;
      this.#unlink(owner, node.uid);
      if (this.#nodes.get(owner)?.awaitsDependents === true) check.add(owner);
    }
    let hasInvalidReference = false;
    for (const reference of node.owners) {
      const dependents = this.#dependents.get(reference.uid) ?? new Set<string>();
      const known = dependents.has(node.uid);
      this.#dependents.set(reference.uid, dependents.add(node.uid));
      const owner = this.#nodes.get(reference.uid);
      if (owner === undefined) {
        this.#addVirtual(reference, node.namespace);
        check.add(reference.uid);
        continue;
      }
      if (known) continue;
      if (owner.awaitsDependents) check.add(node.uid);
      // As in upstream, only the first invalid reference of a change can cause an event.
      if (hasInvalidReference || sameIdentity(owner, reference, node.namespace)) continue;
      hasInvalidReference = true;
      // A reference with a wrong kind, name or namespace is dangling even if its uid exists.
      check.add(node.uid);
      if (!owner.virtual) misplaced.push(...misplacedIn(node, owner));
    }
    return misplaced;
  }

  #addVirtual({ uid, apiVersion, kind, name }: OwnerReference, namespace: string): void {
    this.#nodes.set(uid, {
      uid,
      apiVersion,
      kind,
      namespace,
      name,
      virtual: true,
      owners: [],
      beingDeleted: false,
      awaitsDependents: false,
      hasAwaitedDependents: false,
      orphansDependents: false,
    });
  }

  #unlink(owner: string, dependent: string): void {
    const dependents = this.#dependents.get(owner);
    dependents?.delete(dependent);
    if (dependents?.size !== 0) return;
    this.#dependents.delete(owner);
    if (this.#nodes.get(owner)?.virtual === true) this.#nodes.delete(owner);
  }
}

function misplacedIn(dependent: GraphNode, owner: GraphNode): MisplacedReference[] {
  if (owner.namespace === '' || owner.namespace === dependent.namespace) return [];
  return dependent.owners.filter(({ uid }) => uid === owner.uid).map((reference) => ({ dependent, reference }));
}

function isNamedRightly(owner: GraphNode, { owners, namespace }: GraphNode): boolean {
  return owners.every((reference) => reference.uid !== owner.uid || sameIdentity(owner, reference, namespace));
}

function sameIdentity(owner: GraphNode, reference: OwnerReference, namespace: string): boolean {
  const group = (apiVersion: string): string => (apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '');
  return (
    owner.kind === reference.kind &&
    owner.name === reference.name &&
    group(owner.apiVersion) === group(reference.apiVersion) &&
    (owner.namespace === '' || owner.namespace === namespace)
  );
}

/**
 * `solid`: the owner exists. `dangling`: it does not. `waiting`: it is being deleted in the foreground, after its
 * dependents.
 */
export type OwnerState = 'solid' | 'dangling' | 'waiting';

export type OwnersDecision =
  | { readonly kind: 'keep' }
  | { readonly kind: 'dropReferences'; readonly uids: readonly string[] }
  | { readonly kind: 'delete'; readonly policy: 'Orphan' | 'Foreground' | 'Background'; readonly unblock: boolean };

/**
 * Decides what to do with an object, given the state of each of its owners. One solid owner keeps the object; the
 * references to dangling and waiting owners are then removed.
 */
export function decide(
  object: ApiObject,
  states: ReadonlyMap<string, OwnerState>,
  dependents: readonly GraphNode[],
): OwnersDecision {
  const { ownerReferences: owners = [], finalizers = [] } = object.metadata;
  if (owners.length === 0) return { kind: 'keep' };
  const of = (state: OwnerState): readonly string[] =>
    owners.map(({ uid }) => uid).filter((uid) => states.get(uid) === state);
  const lost = [...of('dangling'), ...of('waiting')];
  if (of('solid').length > 0) return lost.length === 0 ? { kind: 'keep' } : { kind: 'dropReferences', uids: lost };
  if (of('waiting').length > 0 && dependents.length > 0) {
    // Owners that form a cycle would wait for each other forever, so blocking is removed. As upstream does, this
    // assumes a cycle if any dependent has been deleted in the foreground.
    const unblock =
      dependents.some((dependent) => dependent.hasAwaitedDependents) &&
      owners.some(({ blockOwnerDeletion }) => blockOwnerDeletion === true);
    return { kind: 'delete', policy: 'Foreground', unblock };
  }
  const policy = finalizers.includes(orphanFinalizer)
    ? 'Orphan'
    : finalizers.includes(foregroundFinalizer)
      ? 'Foreground'
      : 'Background';
  return { kind: 'delete', policy, unblock: false };
}

/** Returns the dependents that block the foreground deletion of an object. */
export function blockers(uid: string, dependents: readonly GraphNode[]): readonly GraphNode[] {
  return dependents.filter((dependent) =>
    dependent.owners.some((owner) => owner.uid === uid && owner.blockOwnerDeletion === true),
  );
}
