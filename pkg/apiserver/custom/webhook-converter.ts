import { at } from '../../api/behavior.ts';
import type { Definition } from '../../api/kinds/apiextensions/definition.ts';
import { metadataOf, splitApiVersion } from '../../api/meta/accessors.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonObject, type JsonValue, textOrEmpty, textsOf } from '../../base/json.ts';
import type { Random } from '../../base/random.ts';
import { ApiError } from '../contracts/api-error.ts';
import { setMeta } from '../contracts/object-meta.ts';
import { targetOf } from '../webhook/target-of.ts';
import type { WebhookClient } from '../webhook/webhook-client.ts';
import type { VersionConverter } from '../contracts/version-converter.ts';
import { renamingConverter } from './converter.ts';

const timeoutMs = 30_000;
const knownVersions: ReadonlySet<string> = new Set(['v1', 'v1beta1']);

/** Returns the converter for a CRD's conversion strategy. */
export function converterOf(deps: {
  readonly client: WebhookClient;
  readonly random: Random;
}): (definition: Definition) => VersionConverter {
  return ({ conversion }) =>
    conversion?.['strategy'] === 'Webhook' ? webhookConverter(conversion, deps) : renamingConverter;
}

/** Conversion strategy Webhook. The response must contain the requested objects with unchanged metadata. */
export function webhookConverter(
  conversion: JsonObject,
  deps: { readonly client: WebhookClient; readonly random: Random },
): VersionConverter {
  const target = targetOf(at(conversion, 'webhook', 'clientConfig'));
  const reviewVersion =
    textsOf(at(conversion, 'webhook', 'conversionReviewVersions')).find((version) => knownVersions.has(version)) ??
    'v1';
  return {
    async convert(objects, apiVersion) {
      const outdated = objects.filter((object) => object['apiVersion'] !== apiVersion);
      if (outdated.length === 0) return objects;
      const kind = kindText(outdated[0] as JsonObject);
      const converted = await withErrorContext(kind, async () => {
        const uid = deps.random.uuid();
        const review: JsonObject = {
          kind: 'ConversionReview',
          apiVersion: `apiextensions.k8s.io/${reviewVersion}`,
          request: { uid, desiredAPIVersion: apiVersion, objects: outdated },
        };
        return convertedObjects(
          await deps.client.call(target, review, { timeoutMs, signal: new AbortController().signal }),
          uid,
          reviewVersion,
        );
      });
      if (converted.length !== outdated.length)
        throw internal(
          `conversion webhook for ${kind} returned ${String(converted.length)} objects, expected ${String(outdated.length)}`,
        );
      const checked = converted.map((object, index) =>
        checkedObject(object, outdated[index] as JsonObject, apiVersion, kind, index),
      );
      let next = 0;
      return objects.map((object) => (object['apiVersion'] === apiVersion ? object : (checked[next++] as JsonObject)));
    },
  };
}

/** Returns the group, version and kind of the objects before the conversion. */
function kindText(object: JsonObject): string {
  const { group, version } = splitApiVersion(textOrEmpty(object['apiVersion']));
  return `${group}/${version}, Kind=${textOrEmpty(object['kind'])}`;
}

function internal(message: string, cause?: unknown): ApiError {
  return new ApiError(500, '', message, undefined, {}, { cause });
}

async function withErrorContext<T>(kind: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (err) {
    throw internal(
      `conversion webhook for ${kind} failed: ${err instanceof Error ? err.message : errorMessage(err)}`,
      err,
    );
  }
}

/** Returns the converted objects. Throws when the response is invalid or reports a failure. */
function convertedObjects(review: JsonObject, uid: string, version: string): readonly JsonValue[] {
  if (review['kind'] !== 'ConversionReview' || review['apiVersion'] !== `apiextensions.k8s.io/${version}`) {
    throw new Error(
      `expected webhook response of apiextensions.k8s.io/${version}, Kind=ConversionReview, got ${textOrEmpty(review['apiVersion'])}, Kind=${textOrEmpty(review['kind'])}`,
    );
  }
  const response = review['response'];
  if (!isJsonObject(response)) throw new Error('no response provided');
  if (version === 'v1' && response['uid'] !== uid)
    throw new Error(`expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(response['uid'] ?? '')}`);
  const result = response['result'];
  if (at(result, 'status') !== 'Success') {
    const message = textOrEmpty(at(result, 'message'));
    throw new Error(
      message === '' ? `response.result.status was '${textOrEmpty(at(result, 'status'))}', not 'Success'` : message,
    );
  }
  const objects = response['convertedObjects'];
  return Array.isArray(objects) ? (objects as readonly JsonValue[]) : [];
}

/** A conversion may change labels and annotations, but no other metadata. */
function checkedObject(
  value: JsonValue,
  original: JsonObject,
  apiVersion: string,
  kind: string,
  index: number,
): JsonObject {
  const reject = (what: string): ApiError =>
    internal(`conversion webhook for ${kind} returned invalid converted object at index ${String(index)}: ${what}`);
  if (!isJsonObject(value)) throw reject('not an object');
  if (value['apiVersion'] !== apiVersion)
    throw reject(`invalid groupVersion (expected ${apiVersion}, received ${textOrEmpty(value['apiVersion'])})`);
  if (value['kind'] !== original['kind'])
    throw reject(`invalid kind (expected ${textOrEmpty(original['kind'])}, received ${textOrEmpty(value['kind'])})`);
  if (!isJsonObject(value['metadata'])) throw reject('invalid metadata of type nil in input object');
  const [before, after] = [metadataOf(original), metadataOf(value)];
  for (const key of ['name', 'namespace', 'uid']) {
    if (after[key] !== undefined && after[key] !== before[key])
      throw reject(`invalid metadata in object: metadata.${key} must not change`);
  }
  return setMeta({ ...value, metadata: before }, { labels: after['labels'], annotations: after['annotations'] });
}
