import { sleep, type Clock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { Logger } from '../../../base/log.ts';
import { sameJson } from '../../../base/same-json.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode } from '../../../client/client-error.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { ObjectMeta } from '../../../generated/types/meta-v1.ts';
import { gatewayControllerName } from './attach-routes.ts';
import { bundleVersion, channelAnnotation, gatewayDefinitions, versionAnnotation } from './crds/definitions.ts';
import { gatewayClasses } from './types.ts';

const collection = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const className = 'coxswain';
const againMs = 1_000;

interface InstallDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/**
 * Installs the Gateway API CRDs and our GatewayClass. CRDs of a later release, or of another channel that serves the
 * same versions, are left unchanged. Retries until it succeeds.
 */
export async function installGatewayApi(client: ApiClient, deps: InstallDependencies): Promise<void> {
  const { clock, logger, signal } = deps;
  for (;;) {
    try {
      for (const definition of gatewayDefinitions()) await ensureDefinition(client, definition, signal);
      await client.create(
        gatewayClasses,
        {
          apiVersion: 'gateway.networking.k8s.io/v1',
          kind: 'GatewayClass',
          metadata: { name: className },
          spec: { controllerName: gatewayControllerName },
        },
        { signal },
      );
      return;
    } catch (err) {
      if (hasCode(err, 'alreadyExists')) return;
      signal.throwIfAborted();
      // The new kinds are served shortly after their CRDs are created.
      if (!hasCode(err, 'notFound'))
        logger.warn({ cause: errorMessage(err) }, 'failed to install the Gateway API; retrying');
      await sleep(clock, againMs / (hasCode(err, 'notFound') ? 10 : 1), { signal });
    }
  }
}

/**
 * Releases this controller's ownership of the CRDs' fields, so that `kubectl apply --server-side` of another release
 * has no conflicts. One constant field stays owned: if an object has no field manager, the first apply treats all
 * fields as owned by `before-first-apply`.
 */
export async function disownGatewayApi(client: ApiClient, signal: AbortSignal): Promise<void> {
  const manager = client.config.userAgent;
  const fieldsV1 = { 'f:spec': { 'f:group': {} } };
  for (const definition of gatewayDefinitions()) {
    const path = `${collection}/${(definition['metadata'] as ObjectMeta).name}`;
    const { metadata } = await client.raw<ApiObject>('GET', path, undefined, { signal });
    const at = metadata.managedFields?.findIndex((entry) => entry.manager === manager) ?? -1;
    if (at < 0 || sameJson(metadata.managedFields?.[at]?.fieldsV1, fieldsV1)) continue;
    const patch = [
      { op: 'test', path: `/metadata/managedFields/${at}/manager`, value: manager },
      { op: 'replace', path: `/metadata/managedFields/${at}/fieldsV1`, value: fieldsV1 },
    ];
    await client.raw('PATCH', path, patch, { signal, contentType: 'application/json-patch+json' });
  }
}

async function ensureDefinition(client: ApiClient, definition: JsonObject, signal: AbortSignal): Promise<void> {
  const { name } = definition['metadata'] as { readonly name: string };
  const path = `${collection}/${name}`;
  const found = await client.raw<JsonObject>('GET', path, undefined, { signal }).catch((err: unknown) => {
    if (hasCode(err, 'notFound')) return undefined;
    throw err;
  });
  if (found === undefined) {
    await client.raw('POST', collection, definition, { signal });
    return;
  }
  const { annotations = {} } = found['metadata'] as { readonly annotations?: Readonly<Record<string, string>> };
  if (!isOlder(annotations[versionAnnotation] ?? '')) return;
  // The experimental channel has more fields, which objects would lose.
  const isStandard = annotations[channelAnnotation] === 'standard';
  if (!isStandard && servedVersions(definition).every((name) => servedVersions(found).includes(name))) return;
  await client.raw('PATCH', path, definition, { signal, contentType: 'application/merge-patch+json' });
}

function servedVersions({ spec }: JsonObject): readonly string[] {
  const { versions } = spec as { readonly versions: readonly { readonly name: string; readonly served: boolean }[] };
  return versions.filter(({ served }) => served).map(({ name }) => name);
}

function isOlder(version: string): boolean {
  const numbers = (text: string): readonly number[] => (text.match(/\d+/g) ?? []).slice(0, 3).map(Number);
  const [found, own] = [numbers(version), numbers(bundleVersion)];
  if (found.length < 3) return false;
  const at = own.findIndex((number, index) => number !== found[index]);
  return at !== -1 && (found[at] ?? 0) < (own[at] ?? 0);
}
