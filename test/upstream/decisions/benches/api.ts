import { DecodeError } from '../../../../pkg/api/decode/errors.ts';
import { parsedValue } from '../../../../pkg/api/decode/json-text.ts';
import { typeNameOf } from '../../../../pkg/api/codec/find-type.ts';
import { splitApiVersion } from '../../../../pkg/api/meta/accessors.ts';
import { applyStrategicMergePatch } from '../../../../pkg/api/patch/strategic-merge.ts';
import { ApiError } from '../../../../pkg/apiserver/contracts/api-error.ts';
import { carryMeta } from '../../../../pkg/apiserver/contracts/object-meta.ts';
import { setDefaults, validateChanged, validateNew } from '../../../../pkg/apiserver/objects/write-steps.ts';
import type { ServedResource } from '../../../../pkg/apiserver/resources/served-resource.ts';
import { runSliced } from '../../../../pkg/base/work.ts';
import type { JsonObject, JsonValue } from '../../../../pkg/base/json.ts';
import { attempt } from '../attempt.ts';
import { sorted } from '../compare.ts';
import { comparison, type Bench, type Comparison, type Parts } from '../comparison.ts';
import { servedAs } from '../served.ts';

interface Cause {
  readonly field: string;
  readonly message: string;
}

interface Answer {
  readonly object?: JsonObject;
  readonly causes?: readonly Cause[];
  readonly undecodable?: string;
}

function decoded(served: ServedResource, object: JsonObject): JsonObject {
  return { ...served.schema.decode(parsedValue(object)).object, apiVersion: served.apiVersion, kind: served.kind };
}

/** Runs the create path from the body to the stored object, without admission and allocation. */
function created(served: ServedResource, sent: JsonObject): JsonObject {
  const object = setDefaults(served, decoded(served, sent));
  const stored = served.storedSchema.canonical(served.behavior.prepareForCreate?.(object) ?? object);
  runSliced(validateNew(served, stored));
  return stored;
}

function updated(served: ServedResource, sent: JsonObject, before: JsonObject): JsonObject {
  const old = served.storedSchema.canonical(decoded(served, before));
  const object = carryMeta(setDefaults(served, decoded(served, sent)), old);
  const stored = served.storedSchema.canonical(served.behavior.prepareForUpdate?.(object, old) ?? object);
  runSliced(validateChanged(served, stored, old));
  return stored;
}

/** Returns the first line of each message. The rest is a diff of the whole spec. */
function causeTexts(causes: readonly Cause[] = []): readonly string[] {
  return sorted(causes.map(({ field, message }) => `${field}: ${message}`.split('\n')[0]));
}

function writeParts(served: ServedResource, write: () => JsonObject, out: Answer): Parts {
  let object: JsonObject | undefined;
  let causes: readonly Cause[] | undefined;
  let undecodable = false;
  try {
    object = write();
  } catch (error) {
    if (error instanceof DecodeError) undecodable = true;
    else if (error instanceof ApiError && error.details?.['causes'] !== undefined)
      causes = error.details['causes'] as unknown as readonly Cause[];
    else throw error;
  }
  return {
    undecodable: [undecodable, out.undecodable !== undefined],
    causes: [causeTexts(causes), causeTexts(out.causes)],
    // Upstream applies defaults again when it reads the object from etcd.
    object: [object, out.object].map((one) => one && setDefaults(served, one)) as [unknown, unknown],
  };
}

const kinds = [
  'cronjobs',
  'daemonsets',
  'deployments',
  'horizontalpodautoscalers',
  'ingresses',
  'jobs',
  'networkpolicies',
  'persistentvolumeclaims',
  'poddisruptionbudgets',
  'pods',
  'services',
  'statefulsets',
] as const;

const versionOf = (object: JsonObject): string => String(object['apiVersion']);

const creation = (plural: string): Comparison =>
  comparison((sent: JsonObject, out: Answer) => {
    const served = servedAs(versionOf(sent), plural);
    return writeParts(served, () => created(served, sent), out);
  });

const change = (plural: string): Comparison =>
  comparison(({ new: sent, old }: { new: JsonObject; old: JsonObject }, out: Answer) => {
    const served = servedAs(versionOf(old), plural);
    return writeParts(served, () => updated(served, sent, old), out);
  });

export const comparisons: Bench['comparisons'] = {
  ...Object.fromEntries(kinds.map((plural) => [`api.create.${plural}`, creation(plural)])),
  ...Object.fromEntries(kinds.map((plural) => [`api.update.${plural}`, change(plural)])),
  'patch.strategic': comparison(
    ({ object, patch }: { object: JsonObject; patch: JsonValue }, out: { object?: JsonObject; error?: string }) => {
      const { group, version } = splitApiVersion(versionOf(object));
      const typeName = typeNameOf(group, version, String(object['kind'])) ?? '';
      const ours = attempt(() => applyStrategicMergePatch(object, patch, typeName));
      return ours.error !== undefined || out.error !== undefined
        ? { error: [ours.error, out.error] }
        : { object: [ours.value, out.object ?? out] };
    },
  ),
};
