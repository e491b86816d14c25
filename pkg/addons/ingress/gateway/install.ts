import { isPlaceholder, isReplaced } from '../../../api/placeholders.ts';
import { sleep } from '../../../base/clock.ts';
import { relaxed } from '../../../base/coalescing-clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { ServiceDependencies } from '../../../base/lifecycle.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode, ignoreCodes, readOrUndefined } from '../../../client/client-error.ts';
import { releaseFields } from '../../../client/release-fields.ts';
import type { ApiObject, Resource } from '../../../client/resource.ts';
import { customResourceDefinitions } from '../../../client/resources.ts';
import type { ObjectMeta } from '../../../generated/types/meta-v1.ts';
import { gatewayControllerName } from './attach-routes.ts';
import {
  bundleVersion,
  channelAnnotation,
  gatewayDefinitions,
  servedVersions,
  versionAnnotation,
} from './crds/definitions.ts';
import { optionalKinds } from './optional-kinds.ts';
import { gatewayClasses, listenerSets, udpRoutes } from './types.ts';

const collection = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
export const className = 'coxswain';
const againMs = 1_000;
const reinstallCheckMs = 30_000;

/** The kinds that some releases lack. The last two are installed only for other controllers. */
const laterKinds: readonly Resource[] = [...optionalKinds.map(([kind]) => kind), udpRoutes, listenerSets];

type Definition = JsonObject & ApiObject;

const nameOf = ({ plural, group }: Resource): string => `${plural}.${group}`;

export interface InstallDependencies extends ServiceDependencies {
  readonly signal: AbortSignal;
}

/**
 * Installs the Gateway API CRDs and our GatewayClass. Retries until it succeeds, and returns false if the API server
 * rejects them, as the admission policy of a later release does, or if the user's release is older than v1.0.
 */
export async function installGatewayApi(client: ApiClient, deps: InstallDependencies): Promise<boolean> {
  const { clock, logger, signal } = deps;
  for (;;) {
    try {
      const other = await findOtherRelease(client, signal);
      if (other !== undefined && !servedVersions(other).includes(gatewayClasses.version)) {
        logger.error({}, 'the installed Gateway API is older than v1.0, so Gateways are not served');
        return false;
      }
      const skipped = other === undefined ? [] : laterKinds.map(nameOf);
      for (const definition of gatewayDefinitions() as readonly Definition[])
        if (!skipped.includes(definition.metadata.name ?? '')) await ensureDefinition(client, definition, signal);
      await ensureClass(client, signal);
      return true;
    } catch (err) {
      signal.throwIfAborted();
      if (hasCode(err, 'invalid')) {
        logger.error({ cause: errorMessage(err) }, 'the Gateway API CRDs were rejected, so Gateways are not served');
        return false;
      }
      // The new kinds are served shortly after their CRDs are created. A user can also be creating them right now.
      const isExpected = hasCode(err, 'notFound', 'alreadyExists', 'conflict');
      if (!isExpected) logger.warn({ cause: errorMessage(err) }, 'failed to install the Gateway API; retrying');
      await sleep(clock, againMs / (isExpected ? 10 : 1), { signal });
    }
  }
}

/**
 * Installs the Gateway API again after its CRDs have been deleted, which uninstalling another release does. A
 * GatewayClass that is deleted on its own stays deleted. After any change of the release, it returns if `isOutdated`
 * says that the controller must start again.
 */
export async function reinstallGatewayApi(
  client: ApiClient,
  deps: InstallDependencies,
  isOutdated: () => Promise<boolean> = () => Promise.resolve(false),
): Promise<void> {
  const { clock, signal } = deps;
  const current = async (): Promise<ObjectMeta | undefined> => {
    const resource = { ...customResourceDefinitions, metadataOnly: true };
    return (await readOrUndefined(client.get(resource, { name: nameOf(gatewayClasses) }, { signal })))?.metadata;
  };
  let installed: ObjectMeta | undefined;
  let wasChanged = false;
  let hasLeftovers = true;
  for (let check = 1; !signal.aborted; check++) {
    try {
      const found = await current();
      installed ??= found;
      const wasDeleted = found === undefined || found.uid !== installed?.uid;
      const isChanged = wasDeleted || found.generation !== installed?.generation;
      // Waiting for a second check lets an installation or an uninstall finish.
      if (isChanged ? wasChanged : check > 1 && hasLeftovers) {
        if (wasDeleted) await installGatewayApi(client, deps);
        await removeLeftovers(client, signal);
        hasLeftovers = false;
        if (await isOutdated()) return;
        installed = await current();
      }
      wasChanged = isChanged && !wasChanged;
    } catch (err) {
      if (!signal.aborted) deps.logger.warn({ cause: errorMessage(err) }, 'failed to check the Gateway API CRDs');
    }
    await sleep(relaxed(clock), reinstallCheckMs, { signal }).catch(() => undefined);
  }
}

async function ensureClass(client: ApiClient, signal: AbortSignal): Promise<void> {
  const gatewayClass = {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'GatewayClass',
    metadata: { name: className },
    spec: { controllerName: gatewayControllerName },
  };
  await client.create(gatewayClasses, gatewayClass, { signal }).catch(ignoreCodes('alreadyExists'));
}

function findDefinition(client: ApiClient, name: string, signal: AbortSignal): Promise<Definition | undefined> {
  return readOrUndefined(client.raw<Definition>('GET', `${collection}/${name}`, undefined, { signal }));
}

/** Returns the CRD of GatewayClass if the user has installed another release than ours. */
async function findOtherRelease(client: ApiClient, signal: AbortSignal): Promise<Definition | undefined> {
  const found = await findDefinition(client, nameOf(gatewayClasses), signal);
  const isOwn = found?.metadata.annotations?.[versionAnnotation] === bundleVersion;
  return found === undefined || isOwn || !isReplaced(found) ? undefined : found;
}

/**
 * Deletes our unused CRDs that the user's release lacks. Other controllers take a CRD as a sign that their version of
 * it is served, and some reject a mix of releases.
 */
async function removeLeftovers(client: ApiClient, signal: AbortSignal): Promise<void> {
  if ((await findOtherRelease(client, signal)) === undefined) return;
  for (const kind of laterKinds) {
    const name = nameOf(kind);
    const found = await findDefinition(client, name, signal);
    if (found === undefined || !isPlaceholder(found)) continue;
    try {
      if ((await client.list(kind, { limit: 1 }, { signal })).items.length > 0) continue;
      const preconditions = { resourceVersion: found.metadata.resourceVersion };
      await client.delete(customResourceDefinitions, { name }, { preconditions }, { signal });
    } catch (err) {
      // The role may lack these permissions until `kubeadm upgrade` has updated it.
      if (!hasCode(err, 'forbidden', 'notFound')) throw err;
    }
  }
}

async function ensureDefinition(client: ApiClient, definition: Definition, signal: AbortSignal): Promise<void> {
  const { name = '' } = definition.metadata;
  const path = `${collection}/${name}`;
  let found = await findDefinition(client, name, signal);
  if (found === undefined) found = await client.raw<Definition>('POST', collection, definition, { signal });
  else if (needsUpgrade(found))
    found = await client.raw<Definition>('PATCH', path, definition, {
      signal,
      contentType: 'application/merge-patch+json',
    });
  await releaseFields(client, path, signal, found);
}

/** Whether this controller has installed the CRD, from an older Gateway API release than it has now. */
function needsUpgrade(found: Definition): boolean {
  const { annotations = {} } = found.metadata;
  const isStandard = annotations[channelAnnotation] === 'standard';
  return isStandard && !isReplaced(found) && isOlder(annotations[versionAnnotation] ?? '');
}

function isOlder(version: string): boolean {
  const numbers = (text: string): readonly number[] => (text.match(/\d+/g) ?? []).slice(0, 3).map(Number);
  const [found, own] = [numbers(version), numbers(bundleVersion)];
  if (found.length < 3) return false;
  const at = own.findIndex((number, index) => number !== found[index]);
  return at !== -1 && (found[at] ?? 0) < (own[at] ?? 0);
}
