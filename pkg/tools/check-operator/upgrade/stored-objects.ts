import { formatFieldError } from '../../../api/field-errors.ts';
import { type Definition, definitionOf } from '../../../api/kinds/apiextensions/definition.ts';
import { splitApiVersion } from '../../../api/meta/accessors.ts';
import { customBehavior } from '../../../api/structural/custom-kind.ts';
import { coerced } from '../../../api/structural/custom-object.ts';
import { setSchemaDefaults } from '../../../api/structural/defaulting.ts';
import { compileRules } from '../../../api/structural/rule-set.ts';
import { structuralOf } from '../../../api/structural/schema.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import type { Problem } from '../reference-problems.ts';
import type { Manifest } from '../setup/manifests.ts';
import type { State } from '../state/capture.ts';
import type { IgnoreRules } from '../state/fields.ts';

/**
 * Returns the versions whose schemas apply to a stored object as it is: its own and, without a conversion webhook, the
 * storage version that its next update converts it to.
 */
function versionsFor({ apiVersion, kind }: Manifest, definitions: readonly Definition[]): Definition['versions'] {
  const { group, version } = splitApiVersion(apiVersion);
  const definition = definitions.find((one) => one.group === group && one.requested.kind === kind);
  const isConverted = definition?.conversion?.['strategy'] === 'Webhook';
  return definition?.versions.filter(({ name, storage }) => name === version || (storage && !isConverted)) ?? [];
}

/** Returns the fields that the new schemas drop. A status is left out, because the operator can compute it again. */
function prunedFields(object: Manifest, definitions: readonly Definition[]): readonly string[] {
  return versionsFor(object, definitions)
    .flatMap(({ schema }) => coerced(structuralOf(schema), object).unknown)
    .filter((path) => !/^status\b/.test(path));
}

/** Validates as for a creation, because an update tolerates errors in the fields that it does not change. */
function validationErrors(object: Manifest, definitions: readonly Definition[], version: KubernetesVersion) {
  return versionsFor(object, definitions).flatMap((spec) => {
    const schema = structuralOf(spec.schema);
    const behavior = customBehavior({ ...spec, schema, rules: compileRules(schema, { version }) });
    return behavior.validate?.(setSchemaDefaults(coerced(schema, object).object, schema) as JsonObject) ?? [];
  });
}

/**
 * Returns the custom resources that do not fit the new CRDs. Validation uses the state after the upgrade, so that the
 * operator can migrate them. Pruning uses the state before it, because the first write removes the evidence.
 */
export function invalidObjects(
  before: State,
  after: State,
  ignored: IgnoreRules,
  version: KubernetesVersion,
): readonly Omit<Problem, 'step'>[] {
  const definitions = after.objects.flatMap(({ object }) =>
    object.kind === 'CustomResourceDefinition' ? [definitionOf(object)] : [],
  );
  return before.objects.flatMap(({ id, object: old }) => {
    const current = after.objects.find(({ object }) => object.metadata.uid === old.metadata.uid)?.object;
    if (current === undefined) return [];
    const errors = validationErrors(current, definitions, version).filter(({ field }) => !ignored(current, field));
    const pruned = prunedFields(old, definitions).filter((path) => !ignored(old, path));
    const problem = (summary: string, details: readonly string[]): readonly Omit<Problem, 'step'>[] =>
      details.length === 0 ? [] : [{ kind: 'invalid-object', summary, details: [...new Set(details)] }];
    return [
      ...problem(`${id} no longer validates against its CRD`, errors.map(formatFieldError)),
      ...problem(
        `${id} loses fields that its CRD no longer declares`,
        pruned.map((path) => `${path} is pruned`),
      ),
    ];
  });
}
