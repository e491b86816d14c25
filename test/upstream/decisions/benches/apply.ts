import { runSliced } from '../../../../pkg/base/work.ts';
import { DecodeError } from '../../../../pkg/api/decode/errors.ts';
import { parsedValue } from '../../../../pkg/api/decode/json-text.ts';
import { metadataOf } from '../../../../pkg/api/meta/accessors.ts';
import { ApiError } from '../../../../pkg/apiserver/contracts/api-error.ts';
import { applyConfig, withManagedFields, type WriterTarget } from '../../../../pkg/apiserver/objects/managed-fields.ts';
import { setDefaults } from '../../../../pkg/apiserver/objects/write-steps.ts';
import { VirtualClock } from '../../../../pkg/base/clock.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import { sorted } from '../compare.ts';
import { comparison, type Bench, type Comparison } from '../comparison.ts';
import { servedAs, table } from '../served.ts';

interface Write {
  readonly verb: 'apply' | 'update';
  readonly manager: string;
  readonly force: boolean;
  readonly object: JsonObject;
}

interface Outcome {
  readonly conflicts?: readonly string[];
  readonly error?: string;
  readonly managers?: readonly JsonObject[];
  readonly object?: JsonObject;
}

const server = { table, clock: new VirtualClock() };
const exchange = { headers: {} };

function written(target: WriterTarget, write: Write, current: JsonObject | undefined): JsonObject {
  const { served } = target;
  const options = { fieldManager: write.manager, force: write.force };
  if (write.verb === 'apply')
    return setDefaults(served, runSliced(applyConfig(target, write.object, current, options)));
  const sent = {
    ...served.schema.decode(parsedValue(write.object)).object,
    apiVersion: served.apiVersion,
    kind: served.kind,
  };
  return runSliced(withManagedFields(target, setDefaults(served, sent), current, options));
}

function outcomeOf(target: WriterTarget, write: Write, current: JsonObject | undefined): Outcome {
  try {
    return { object: written(target, write, current) };
  } catch (error) {
    if (error instanceof DecodeError) return { error: error.message };
    if (!(error instanceof ApiError)) throw error;
    const causes = (error.details?.['causes'] ?? []) as unknown as readonly { field: string; message: string }[];
    return causes.length > 0
      ? { conflicts: causes.map(({ field, message }) => `${field}: ${message}`) }
      : { error: error.message };
  }
}

/** Formats managers without timestamps and API versions. */
function managerTexts(managers: readonly JsonObject[]): readonly string[] {
  // The leaves of field sets are empty maps, which `canonical` would drop.
  return managers.map(({ manager, operation, fields }) => `${manager} ${operation} ${fieldsText(fields)}`).sort();
}

function fieldsText(fields: unknown): string {
  if (typeof fields !== 'object' || fields === null) return '';
  const members = Object.entries(fields).sort(([one], [other]) => (one < other ? -1 : 1));
  return `{${members.map(([name, below]) => `${name}${fieldsText(below)}`).join(',')}}`;
}

function managersOf(object: JsonObject): readonly JsonObject[] {
  const entries = (metadataOf(object)['managedFields'] ?? []) as unknown as readonly JsonObject[];
  return entries.map(({ manager, operation, fieldsV1: fields }) => ({ manager, operation, fields }));
}

const writes = (plural: string): Comparison =>
  comparison(({ steps }: { steps: readonly Write[] }, out: readonly Outcome[]) => {
    const served = servedAs(String(steps[0]?.object['apiVersion']), plural);
    const target: WriterTarget = { served, subresource: '', server, exchange };
    let current: JsonObject | undefined;
    const ours = steps.map((write): Outcome => {
      const outcome = outcomeOf(target, write, current);
      if (outcome.object === undefined) return outcome;
      current = served.storedSchema.canonical(outcome.object);
      return { managers: managersOf(current) };
    });
    const both = (tell: (outcome: Outcome) => unknown): [unknown, unknown] => [ours.map(tell), out.map(tell)];
    return {
      conflicts: both(({ conflicts }) => sorted(conflicts)),
      failed: both(({ conflicts, error }) => conflicts === undefined && error !== undefined),
      managers: both(({ managers }) => managerTexts(managers ?? [])),
    };
  });

export const comparisons: Bench['comparisons'] = Object.fromEntries(
  ['configmaps', 'cronjobs', 'deployments', 'networkpolicies'].map((plural) => [`apply.${plural}`, writes(plural)]),
);
