import type { JsonObject } from '../../base/json.ts';
import {
  conditionOf,
  definitionOf,
  withCondition,
  withStatus,
  type ConditionText,
  type Definition,
  type Names,
} from '../../api/kinds/apiextensions/definition.ts';
import { hasInvalidBundle } from '../../api/kinds/apiextensions/conversion-errors.ts';
import { sameTyped } from '../../base/same-json.ts';
import { isListed } from '../../api/list-search.ts';

/** Resource names (plural, singular, short) and kinds that other CRDs in the group use. */
export interface TakenNames {
  readonly resources: ReadonlySet<string>;
  readonly kinds: ReadonlySet<string>;
}

/** Returns the accepted names of all CRDs in a group. */
export function takenNames(definitions: Iterable<Definition>, group: string): TakenNames {
  const resources = new Set<string>();
  const kinds = new Set<string>();
  for (const { accepted, group: own } of definitions) {
    if (own !== group) continue;
    for (const name of [accepted.plural, accepted.singular, ...accepted.shortNames])
      if (name !== '') resources.add(name);
    for (const name of [accepted.kind, accepted.listKind]) if (name !== '') kinds.add(name);
  }
  return { resources, kinds };
}

function conflict(wanted: string, accepted: string, taken: ReadonlySet<string>): string | undefined {
  return wanted === accepted || !taken.has(wanted) ? undefined : `${JSON.stringify(wanted)} is already in use`;
}

/** Accepts every requested name that is free. The condition reports the last of several conflicts. */
function grant(
  requested: Names,
  accepted: Names,
  taken: TakenNames,
): { readonly names: JsonObject; readonly condition: ConditionText } {
  let condition: ConditionText = {
    type: 'NamesAccepted',
    status: 'True',
    reason: 'NoConflicts',
    message: 'no conflicts found',
  };
  const reject = (reason: string, message: string): void => {
    condition = { type: 'NamesAccepted', status: 'False', reason, message };
  };
  const pick = (
    field: 'plural' | 'singular' | 'kind' | 'listKind',
    names: ReadonlySet<string>,
    reason: string,
  ): string => {
    const problem = conflict(requested[field], accepted[field], names);
    if (problem === undefined) return requested[field];
    reject(reason, problem);
    return accepted[field];
  };
  const plural = pick('plural', taken.resources, 'PluralConflict');
  const singular = pick('singular', taken.resources, 'SingularConflict');
  const problems = requested.shortNames
    .filter((name) => !isListed(accepted.shortNames, name))
    .map((name) => conflict(name, '', taken.resources))
    .filter((problem) => problem !== undefined);
  const shortNames = problems.length === 0 ? requested.shortNames : accepted.shortNames;
  if (problems.length > 0)
    reject('ShortNamesConflict', problems.length === 1 ? (problems[0] as string) : `[${problems.join(', ')}]`);
  const kind = pick('kind', taken.kinds, 'KindConflict');
  const listKind = pick('listKind', taken.kinds, 'ListKindConflict');
  const { categories } = requested;
  const names: JsonObject = {
    plural,
    ...(singular === '' ? {} : { singular }),
    ...(shortNames.length === 0 ? {} : { shortNames }),
    kind,
    ...(listKind === '' ? {} : { listKind }),
    ...(categories.length === 0 ? {} : { categories }),
  };
  return { names, condition };
}

/** Returns the CRD with its accepted names and conditions, or the same object if nothing changes. */
export function withAcceptedNames(definition: Definition, taken: TakenNames, now: string): JsonObject {
  const { names, condition } = grant(definition.requested, definition.accepted, taken);
  const { status } = definition.object;
  const before = typeof status === 'object' && status !== null ? (status as JsonObject)['acceptedNames'] : undefined;
  let next = sameTyped(before, names) ? definition.object : withStatus(definition.object, { acceptedNames: names });
  next = withCondition(next, condition, now);
  const established = conditionOf(definition, 'Established');
  if (established?.['status'] === 'True' || established?.['reason'] === invalidBundle.reason) return next;
  if (condition.status === 'True')
    return withCondition(
      next,
      { type: 'Established', status: 'False', reason: 'Installing', message: 'the initial names have been accepted' },
      now,
    );
  return established !== undefined
    ? next
    : withCondition(
        next,
        { type: 'Established', status: 'False', reason: 'NotAccepted', message: 'not all names are accepted' },
        now,
      );
}

const invalidBundle: ConditionText = {
  type: 'Established',
  status: 'False',
  reason: 'InvalidCABundle',
  message: 'The conversion webhook CABundle is invalid',
};

/**
 * Establishes a CRD whose names have been accepted. This is never undone. An invalid CA bundle, such as the placeholder
 * that a certificate injector replaces, delays it.
 */
export function withEstablished(object: JsonObject, now: string): JsonObject {
  const definition = definitionOf(object);
  if (
    conditionOf(definition, 'Established')?.['status'] === 'True' ||
    conditionOf(definition, 'NamesAccepted')?.['status'] !== 'True'
  )
    return object;
  const established: ConditionText = {
    type: 'Established',
    status: 'True',
    reason: 'InitialNamesAccepted',
    message: 'the initial names have been accepted',
  };
  return withCondition(object, hasInvalidBundle(object) ? invalidBundle : established, now);
}
