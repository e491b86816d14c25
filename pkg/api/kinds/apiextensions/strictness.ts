import type { RuleOptions } from '../../structural/rule-compiler.ts';

/**
 * The requirements on a CRD's schemas. Older Kubernetes releases required less, and CRDs that they accepted can still
 * be updated.
 */
export interface Strictness {
  /** Every version has a schema; otherwise only those that are served and pruned. */
  readonly allSchemas: boolean;
  readonly knownTypes: boolean;
  readonly structural: boolean;
  readonly prunedDefaults: boolean;
  /** The items of sets are atomic. */
  readonly atomicSets: boolean;
  /** The keys of map-like lists must always be present. */
  readonly presentKeys: boolean;
  readonly rules: RuleOptions;
}

export const strict: Omit<Strictness, 'rules'> = {
  allSchemas: true,
  knownTypes: true,
  structural: true,
  prunedDefaults: true,
  atomicSets: true,
  presentKeys: true,
};
