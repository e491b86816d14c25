import type { FieldError } from '../../api/behavior.ts';
import {
  duplicate,
  forbidden,
  formatFieldErrors,
  invalid,
  invalidAll,
  notSupported,
  required,
} from '../../api/field-errors.ts';
import { shapeProblem, type FileShape } from '../../api/file-shape.ts';
import { checkQualifiedName } from '../../api/names.ts';
import { textsOf, type JsonObject, type JsonValue } from '../../base/json.ts';

const cacheTypes = ['ServiceAccount', 'Token'] as const;

/** What a credential provider is told about the service account of a pod. */
export interface TokenAttributes {
  readonly audience: string;
  /** Whether a cached response serves all pods of the service account, or only the token that it was given for. */
  readonly cacheType: (typeof cacheTypes)[number];
  readonly requireServiceAccount: boolean;
  readonly requiredAnnotationKeys: readonly string[];
  readonly optionalAnnotationKeys: readonly string[];
}

const field = 'providers.tokenAttributes';
const requiredKeysField = `${field}.requiredServiceAccountAnnotationKeys`;
const supportedVersion = 'credentialprovider.kubelet.k8s.io/v1';
const shape: FileShape = {
  serviceAccountTokenAudience: 'string',
  cacheType: 'string',
  requireServiceAccount: 'boolean',
  requiredServiceAccountAnnotationKeys: ['string'],
  optionalServiceAccountAnnotationKeys: ['string'],
};

function* keyErrors(path: string, keys: readonly string[]): Iterable<FieldError> {
  for (const [index, key] of keys.entries()) {
    yield* invalidAll(path, key, checkQualifiedName(key.toLowerCase()));
    if (keys.indexOf(key) < index) yield duplicate(path, key);
  }
}

function* attributeErrors(attributes: TokenAttributes, apiVersion: string): Iterable<FieldError> {
  const { audience, cacheType, requireServiceAccount, requiredAnnotationKeys, optionalAnnotationKeys } = attributes;
  if (!audience) yield required(`${field}.serviceAccountTokenAudience`);
  if (typeof requireServiceAccount !== 'boolean') yield required(`${field}.requireServiceAccount`);
  if (apiVersion !== supportedVersion) {
    yield forbidden(field, `tokenAttributes is only supported for ${supportedVersion} API version`);
  }
  if (requireServiceAccount === false && requiredAnnotationKeys.length > 0) {
    yield forbidden(
      requiredKeysField,
      'requireServiceAccount cannot be false when requiredServiceAccountAnnotationKeys is set',
    );
  }
  yield* keyErrors(requiredKeysField, requiredAnnotationKeys);
  yield* keyErrors(`${field}.optionalServiceAccountAnnotationKeys`, optionalAnnotationKeys);
  const sharedKeys = requiredAnnotationKeys.filter((key) => optionalAnnotationKeys.includes(key));
  if (sharedKeys.length > 0) yield invalid(field, sharedKeys, 'annotation keys cannot be both required and optional');
  if (!cacheType) {
    const detail = 'cacheType is required to be set when tokenAttributes is specified';
    yield required(`${field}.cacheType`, `${detail}. Supported values are: ${cacheTypes.join(', ')}`);
  } else if (!cacheTypes.includes(cacheType)) {
    yield notSupported(`${field}.cacheType`, cacheType, cacheTypes);
  }
}

/** Reads the `tokenAttributes` of a provider. Throws the result of `fail` if they are invalid. */
export function readTokenAttributes(
  value: JsonValue | undefined,
  apiVersion: string,
  fail: (problem: string) => Error,
): TokenAttributes | undefined {
  if (value === undefined || value === null) return undefined;
  const problem = shapeProblem({ tokenAttributes: value }, { tokenAttributes: shape }, 'reject');
  if (problem !== undefined) throw fail(`providers.${problem.path}: ${problem.message}`);
  const fields = value as JsonObject;
  const attributes = {
    audience: fields['serviceAccountTokenAudience'],
    cacheType: fields['cacheType'],
    requireServiceAccount: fields['requireServiceAccount'],
    requiredAnnotationKeys: textsOf(fields['requiredServiceAccountAnnotationKeys']),
    optionalAnnotationKeys: textsOf(fields['optionalServiceAccountAnnotationKeys']),
  } as TokenAttributes;
  const errors = [...attributeErrors(attributes, apiVersion)];
  if (errors.length > 0) throw fail(formatFieldErrors(errors));
  return attributes;
}
