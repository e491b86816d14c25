import type { JsonObject } from '../../base/json.ts';
import type { ObjectContext } from './object-context.ts';
import type { AdmissionAttributes, MutationRounds } from '../contracts/admission-plugin.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import { checksMetadata, newMetaErrors, partMetaErrors, repeatedMetaErrors } from './validate-meta.ts';
import { startStep, endStep, pluginPassed, type RunningStep } from './admission-metrics.ts';
import { countValidationCrash } from './validation-metrics.ts';
import type { FieldError } from '../../api/behavior.ts';
import { withoutNulls } from '../../api/without-nulls.ts';
import { toServed } from '../resources/conversion.ts';
import { metaText, setMeta } from '../contracts/object-meta.ts';
import { ApiError, invalidObject } from '../contracts/api-error.ts';
import { WorkLimitError, type Sliced } from '../../base/work.ts';
import { inSlice, inSlices, type Workload } from '../responses/slices.ts';
import { fieldErrorsMax, noteErrors } from '../../api/field-errors.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { decodeManagers } from '../../api/apply/managers.ts';

/** Sets the defaults of the kind; decoding has set those of the schema. */
export function setDefaults(served: ServedResource, object: JsonObject): JsonObject {
  return served.behavior.defaults?.(object) ?? object;
}

/**
 * Runs mutating admission. Each plugin that handles the operation may change or reject the object. All run a second
 * time if one requests reinvocation.
 */
export async function mutate(
  server: Pick<ObjectContext, 'admission' | 'clock'>,
  attributes: AdmissionAttributes,
  object: JsonObject,
): Promise<JsonObject> {
  const rounds: MutationRounds = { round: 0, reinvoke: false, state: new Map() };
  const running = startStep(server.clock, 'admit', attributes.operation);
  let made = await once(server, { ...attributes, rounds }, object, running);
  if (rounds.reinvoke) made = await once(server, { ...attributes, rounds: { ...rounds, round: 1 } }, made, running);
  endStep(running);
  const before = metadataOf(object)['managedFields'];
  const after = metadataOf(made)['managedFields'];
  if (after === before || decodeManagers(after) !== undefined) return made;
  attributes.warn(
    '.metadata.managedFields was in an invalid state after admission; this could be caused by an outdated mutating admission controller; please fix your requests',
  );
  return setMeta(made, { managedFields: before });
}

async function once(
  server: Pick<ObjectContext, 'admission'>,
  attributes: AdmissionAttributes,
  object: JsonObject,
  running: RunningStep,
): Promise<JsonObject> {
  let current = { ...attributes, object };
  for (const plugin of server.admission) {
    if (plugin.mutate === undefined || !plugin.handles(attributes.operation, attributes)) continue;
    let next: JsonObject;
    try {
      next = await plugin.mutate(current);
    } catch (err) {
      endStep(running, plugin);
      throw err;
    }
    pluginPassed(running, plugin);
    if (next !== current.object) current = { ...attributes, object: next };
  }
  return current.object;
}

/**
 * Throws 422 with every cause: metadata first, then the kind's rules. If the kind's rules do not cover metadata, it is
 * validated only when the rest is valid.
 */
export function* validateNew(served: ServedResource, stored: JsonObject): Sliced<void> {
  const object = validationForm(served, stored);
  const { validate, validateInSteps } = served.behavior;
  const own =
    validateInSteps === undefined ? (validate?.(object) ?? []) : yield* validateInSteps(object, undefined, 'object');
  yield;
  reject(served, object, own.length > 0 && !checksMetadata(served) ? own : [...newMetaErrors(served, object), ...own]);
}

/**
 * Throws 422 with every cause. Metadata errors are listed as often as upstream finds them; the message names each once.
 */
export function* validateChanged(served: ServedResource, stored: JsonObject, before: JsonObject): Sliced<void> {
  const object = validationForm(served, stored);
  const old = validationForm(served, before);
  const { validate, validateUpdate, validateInSteps } = served.behavior;
  yield;
  const own =
    validateInSteps === undefined
      ? (validateUpdate?.(object, old) ?? validate?.(object) ?? [])
      : yield* validateInSteps(object, old, 'object');
  yield;
  reject(served, object, [...repeatedMetaErrors(served, object, old), ...own]);
}

export function* validateStatus(served: ServedResource, stored: JsonObject, before: JsonObject): Sliced<void> {
  const { validateStatusUpdate, validateInSteps } = served.behavior;
  const errors = validateInSteps === undefined ? undefined : yield* validateInSteps(stored, before, 'status');
  validatePart(served, stored, before, errors === undefined ? validateStatusUpdate : () => errors);
}

/**
 * Runs a validation in slices. If it reaches the work limit after many errors, the errors found so far are reported.
 */
export async function runValidation(
  load: Workload,
  served: ServedResource,
  object: JsonObject,
  validate: () => Sliced<void> | void,
): Promise<void> {
  const errors: FieldError[] = [];
  function* noting(): Sliced<void> {
    const steps = noteErrors(errors, validate);
    if (steps !== undefined) while (noteErrors(errors, () => steps.next()).done !== true) yield;
  }
  try {
    await inSlices(load, noting());
  } catch (err) {
    const isExpected = err instanceof ApiError || err instanceof WorkLimitError || load.cancellation?.aborted === true;
    if (!isExpected) countValidationCrash();
    if (!(err instanceof WorkLimitError) || errors.length < fieldErrorsMax) throw err;
    // The last error indicates that validation was cut short.
    reject(served, object, [...errors, errors[0] as FieldError]);
  }
}

/** Warnings are advice: an object is not rejected because they take too much work. */
export async function warningsOf(
  load: Workload,
  find: () => readonly string[] | undefined,
): Promise<readonly string[]> {
  try {
    return (await inSlice(load, find)) ?? [];
  } catch (err) {
    if (err instanceof WorkLimitError) return ['the object is too large to be checked for warnings'];
    throw err;
  }
}

/** Validates an update through a subresource that has rules of its own. */
export function validatePart(
  served: ServedResource,
  stored: JsonObject,
  before: JsonObject,
  rules: ((object: JsonObject, old: JsonObject) => readonly FieldError[]) | undefined,
): void {
  const object = validationForm(served, stored);
  const old = validationForm(served, before);
  reject(served, object, [...partMetaErrors(served, object, old), ...(rules?.(object, old) ?? [])]);
}

/**
 * Returns the object in the form that validation expects. The stored form writes absent fields as null; null is a value
 * only in custom objects and CRD schemas. An Event is validated by the rules of the API group that it was sent to.
 */
export function validationForm(served: ServedResource, stored: JsonObject): JsonObject {
  const object = served.group === 'events.k8s.io' ? toServed(served, stored) : stored;
  return served.nullsAreAbsent ? withoutNulls(object) : object;
}

/** Events of either group are rejected under the name of the group that stores them. */
function reject(served: ServedResource, object: JsonObject, errors: readonly FieldError[]): void {
  if (errors.length === 0) return;
  throw invalidObject(served.storage?.group ?? served.group, served.kind, metaText(object, 'name'), errors);
}

/** Runs validating admission on the object as it would be stored. A plugin throws to reject it. */
export async function admit(server: ObjectContext, attributes: AdmissionAttributes): Promise<void> {
  const running = startStep(server.clock, 'validate', attributes.operation);
  for (const plugin of server.admission) {
    if (plugin.validate === undefined || !plugin.handles(attributes.operation, attributes)) continue;
    try {
      await plugin.validate(attributes);
    } catch (err) {
      endStep(running, plugin);
      throw err;
    }
    pluginPassed(running, plugin);
  }
  endStep(running);
}
