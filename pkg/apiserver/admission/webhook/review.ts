import { isJsonObject, type JsonObject, type JsonValue, textOrEmpty, textsOf } from '../../../base/json.ts';
import type { ReviewedRequest, ReviewedResource } from '../reviewed-request.ts';
import type { ReviewVersion } from './configured-webhook.ts';
import { readJson } from '../../../api/decode/json-text.ts';
import { readBase64 } from '../../../api/decode/scalars.ts';
import { errorMessage } from '../../../base/errors.ts';

/** The validated response of a webhook. */
export interface ReviewResponse {
  readonly allowed: boolean;
  /** The Status of a denial. */
  readonly result: JsonObject | undefined;
  readonly patch: readonly JsonValue[];
  readonly patchType: string;
  readonly warnings: readonly string[];
  readonly auditAnnotations: Readonly<Record<string, string>>;
}

/** Returns the AdmissionReview to send. */
export async function reviewOf(
  subject: ReviewedRequest,
  match: ReviewedResource,
  version: ReviewVersion,
  uid: string,
): Promise<JsonObject> {
  const { object, oldObject } = await subject.view(match);
  const { dryRun, options, ...about } = subject.request(match);
  return {
    kind: 'AdmissionReview',
    apiVersion: `admission.k8s.io/${version}`,
    request: { uid, ...about, object: object ?? null, oldObject: oldObject ?? null, dryRun, options },
  };
}

/**
 * Returns the response, or `fault` when it is invalid. In v1beta1 neither the uid nor the kind has ever been checked.
 */
export function responseOf(
  review: JsonObject,
  uid: string,
  version: ReviewVersion,
  mutating: boolean,
): ReviewResponse | { readonly fault: string } {
  const response = review['response'];
  if (!isJsonObject(response)) return { fault: 'webhook response was absent' };
  const fault = version === 'v1' ? problemOf(review, response, uid, mutating) : undefined;
  if (fault !== undefined) return { fault };
  let patch: JsonValue = null;
  try {
    const text = mutating ? Buffer.from(readBase64(textOrEmpty(response['patch'])), 'base64').toString() : '';
    if (text !== '' && response['allowed'] === true) patch = readJson(text);
  } catch (err) {
    return { fault: errorMessage(err) };
  }
  if (patch !== null && !Array.isArray(patch)) return { fault: 'the patch is not a list of operations' };
  return {
    allowed: response['allowed'] === true,
    result: isJsonObject(response['status']) ? response['status'] : undefined,
    patch: patch ?? [],
    patchType: version === 'v1beta1' ? 'JSONPatch' : textOrEmpty(response['patchType']),
    warnings: textsOf(response['warnings']),
    auditAnnotations: stringsOf(response['auditAnnotations']),
  };
}

function problemOf(review: JsonObject, response: JsonObject, uid: string, mutating: boolean): string | undefined {
  const { patch, patchType } = response;
  if (response['uid'] !== uid)
    return `expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(typeof response['uid'] === 'string' ? response['uid'] : '')}`;
  const apiVersion = typeof review['apiVersion'] === 'string' ? review['apiVersion'] : '';
  const kind = typeof review['kind'] === 'string' ? review['kind'] : '';
  if (apiVersion !== 'admission.k8s.io/v1' || kind !== 'AdmissionReview') {
    return `expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got ${apiVersion.includes('/') ? apiVersion : `/${apiVersion}`}, Kind=${kind}`;
  }
  const [hasPatch, hasType] = [
    typeof patch === 'string' && patch !== '',
    patchType !== undefined && patchType !== null,
  ];
  if (!mutating)
    return hasPatch
      ? 'validating webhook may not return response.patch'
      : hasType
        ? 'validating webhook may not return response.patchType'
        : undefined;
  if (hasPatch && !hasType) return 'webhook returned response.patch but not response.patchType';
  if (!hasPatch && hasType) return 'webhook returned response.patchType but not response.patch';
  return hasType && patchType === '' ? 'webhook returned invalid response.patchType of ""' : undefined;
}

function stringsOf(value: JsonValue | undefined): Readonly<Record<string, string>> {
  if (!isJsonObject(value)) return {};
  return Object.fromEntries(
    Object.entries(value).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}
