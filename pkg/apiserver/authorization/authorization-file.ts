import { isJsonObject, type JsonObject, type JsonValue, textOrEmpty } from '../../base/json.ts';
import { parseDurationMs } from '../../base/duration.ts';
import type { RequestCondition, WebhookOptions } from './webhook.ts';
import { shapeProblem, type FileShape } from '../../api/file-shape.ts';

/** One authorizer of the chain; they are tried in order. */
export type AuthorizerRow =
  | { readonly type: string; readonly name: string }
  | {
      readonly type: 'Webhook';
      readonly name: string;
      readonly webhook: WebhookOptions & { readonly kubeconfigFile: string };
    };

export type CompileCondition = (expression: string) => RequestCondition;

const apiVersions: ReadonlySet<unknown> = new Set([
  'apiserver.config.k8s.io/v1',
  'apiserver.config.k8s.io/v1beta1',
  'apiserver.config.k8s.io/v1alpha1',
]);
const types: ReadonlySet<string> = new Set(['Webhook', 'Node', 'RBAC', 'ABAC', 'AlwaysAllow', 'AlwaysDeny']);
const timeoutMsMax = 30_000;

export class AuthorizationFileError extends Error {
  override readonly name = 'AuthorizationFileError';
  readonly code = 'badConfig';
}

function bad(path: string, cause: string): AuthorizationFileError {
  return new AuthorizationFileError(`authorization configuration: ${path}: ${cause}`);
}

const webhookShape: FileShape = {
  authorizedTTL: 'string',
  cacheAuthorizedRequests: 'boolean',
  unauthorizedTTL: 'string',
  cacheUnauthorizedRequests: 'boolean',
  timeout: 'string',
  subjectAccessReviewVersion: 'string',
  matchConditionSubjectAccessReviewVersion: 'string',
  failurePolicy: 'string',
  connectionInfo: { type: 'string', kubeConfigFile: 'string' },
  matchConditions: [{ expression: 'string' }],
};
const fileShape: FileShape = {
  kind: 'string',
  apiVersion: 'string',
  authorizers: [{ type: 'string', name: 'string', webhook: webhookShape }],
};

/**
 * Reads an AuthorizationConfiguration that has been parsed from YAML. Throws AuthorizationFileError, which names the
 * field.
 */
export function readAuthorizationFile(parsed: unknown, compile: CompileCondition): readonly AuthorizerRow[] {
  if (
    !isJsonObject(parsed) ||
    parsed['kind'] !== 'AuthorizationConfiguration' ||
    !apiVersions.has(parsed['apiVersion'])
  ) {
    throw bad('kind', 'the file must hold an AuthorizationConfiguration of apiserver.config.k8s.io/v1');
  }
  const problem = shapeProblem(parsed, fileShape, 'reject');
  if (problem !== undefined) throw bad(problem.path, problem.message);
  const list = parsed['authorizers'];
  if (!Array.isArray(list) || list.length === 0)
    throw bad('authorizers', 'Required value: at least one authorization mode must be defined');
  const rows = list.map((row: JsonValue, i) => readRow(row, `authorizers[${i}]`, compile));
  for (const [i, row] of rows.entries()) {
    if (rows.findIndex(({ name }) => name === row.name) !== i)
      throw bad(`authorizers[${i}].name`, `Duplicate value: ${JSON.stringify(row.name)}`);
    if (row.type !== 'Webhook' && rows.findIndex(({ type }) => type === row.type) !== i)
      throw bad(`authorizers[${i}].type`, `Duplicate value: ${JSON.stringify(row.type)}`);
  }
  return rows;
}

function readRow(row: JsonValue, path: string, compile: CompileCondition): AuthorizerRow {
  if (!isJsonObject(row)) throw bad(path, 'must be an object');
  const [type, name] = [textOrEmpty(row['type']), textOrEmpty(row['name'])];
  if (!types.has(type))
    throw bad(
      `${path}.type`,
      `Unsupported value: ${JSON.stringify(type)}: supported values: ${[...types].map((one) => JSON.stringify(one)).join(', ')}`,
    );
  if (!/^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/.test(name))
    throw bad(
      `${path}.name`,
      `Invalid value: ${JSON.stringify(name)}: authorizer name is invalid: a lowercase RFC 1123 subdomain is needed`,
    );
  const webhook = row['webhook'];
  if (type !== 'Webhook') {
    if (webhook !== undefined) throw bad(`${path}.webhook`, `Invalid value: may only be specified when type=Webhook`);
    return { type, name };
  }
  if (!isJsonObject(webhook)) throw bad(`${path}.webhook`, 'Required value: required when type=Webhook');
  return { type, name, webhook: readWebhook(webhook, name, `${path}.webhook`, compile) };
}

function readWebhook(
  webhook: JsonObject,
  name: string,
  path: string,
  compile: CompileCondition,
): WebhookOptions & { readonly kubeconfigFile: string } {
  const durationMs = (field: string, fallbackMs: number | undefined): number => {
    const given = webhook[field];
    if (given === undefined && fallbackMs !== undefined) return fallbackMs;
    const ms = typeof given === 'string' ? parseDurationMs(given) : Number.NaN;
    if (!(ms > 0))
      throw bad(`${path}.${field}`, `Invalid value: ${JSON.stringify(given ?? '')}: must be a duration > 0s`);
    return ms;
  };
  const timeoutMs = durationMs('timeout', undefined);
  if (timeoutMs > timeoutMsMax) throw bad(`${path}.timeout`, 'Invalid value: must be <= 30s');
  const version = textOrEmpty(webhook['subjectAccessReviewVersion']);
  if (version !== 'v1' && version !== 'v1beta1')
    throw bad(`${path}.subjectAccessReviewVersion`, 'Unsupported value: supported values: "v1", "v1beta1"');
  const failurePolicy = textOrEmpty(webhook['failurePolicy']);
  if (failurePolicy !== 'NoOpinion' && failurePolicy !== 'Deny')
    throw bad(`${path}.failurePolicy`, 'Unsupported value: supported values: "NoOpinion", "Deny"');
  const connection = isJsonObject(webhook['connectionInfo']) ? webhook['connectionInfo'] : {};
  if (connection['type'] !== 'KubeConfigFile')
    throw bad(
      `${path}.connectionInfo.type`,
      'only KubeConfigFile is supported; InClusterConfig is for servers that run in a pod',
    );
  const kubeconfigFile = textOrEmpty(connection['kubeConfigFile']);
  if (!kubeconfigFile.startsWith('/'))
    throw bad(`${path}.connectionInfo.kubeConfigFile`, 'Invalid value: must be an absolute path');
  const conditions = webhook['matchConditions'];
  if (
    Array.isArray(conditions) &&
    conditions.length > 0 &&
    webhook['matchConditionSubjectAccessReviewVersion'] !== 'v1'
  )
    throw bad(
      `${path}.matchConditionSubjectAccessReviewVersion`,
      'Required value: "v1" is needed if matchConditions are specified',
    );
  return {
    name,
    version,
    timeoutMs,
    failurePolicy,
    kubeconfigFile,
    authorizedTtlMs: webhook['cacheAuthorizedRequests'] === false ? 0 : durationMs('authorizedTTL', 5 * 60_000),
    unauthorizedTtlMs: webhook['cacheUnauthorizedRequests'] === false ? 0 : durationMs('unauthorizedTTL', 30_000),
    matchConditions: (Array.isArray(conditions) ? conditions : []).map((condition: JsonValue, i) => {
      const expression = isJsonObject(condition) ? textOrEmpty(condition['expression']) : '';
      try {
        return compile(expression);
      } catch (err) {
        throw bad(
          `${path}.matchConditions[${i}].expression`,
          `Invalid value: ${JSON.stringify(expression)}: compilation failed: ${err instanceof Error ? err.message : String(err)}`,
        );
      }
    }),
  };
}
