import { at } from '../../api/behavior.ts';
import { jsonObjects, type JsonObject, textsOf } from '../../base/json.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { AdmissionAttributes } from '../contracts/admission-plugin.ts';
import type { Authorizer } from '../contracts/authorizer.ts';

type Deps = Pick<ServerDeps, 'storage'>;

/**
 * A node gets tokens for the audiences that the volumes of the pod name (a projected token, or the CSI driver of a
 * volume), and for those that it has an explicit permission for. Returns the reason for a rejection, or undefined.
 */
export async function audienceProblem(
  attributes: AdmissionAttributes,
  pod: JsonObject,
  authorizer: Authorizer,
  deps: Deps,
): Promise<string | undefined> {
  const audiences = textsOf(at(attributes.object, 'spec', 'audiences'));
  if (audiences.length > 1) return 'node may only request 0 or 1 audiences';
  const [audience = ''] = audiences;
  if (await named(pod, audience, attributes.namespace, deps)) return undefined;
  const { user, group, version, namespace, name } = attributes;
  const decision = await authorizer.authorize({
    user,
    verb: 'request-serviceaccounts-token-audience',
    resourceRequest: true,
    path: '',
    group,
    version,
    resource: audience,
    subresource: '',
    namespace,
    name,
  });
  if (decision.allowed === true) return undefined;
  const why = decision.error === undefined ? '' : `: ${decision.error}`;
  return `audience "${audience}" not found in pod spec volume, ${user.name} is not authorized to request tokens for this audience${why}`;
}

async function named(pod: JsonObject, audience: string, namespace: string, deps: Deps): Promise<boolean> {
  for (const volume of jsonObjects(at(pod, 'spec', 'volumes'))) {
    const tokens = jsonObjects(at(volume, 'projected', 'sources')).flatMap((source) =>
      jsonObjects([source['serviceAccountToken'] ?? null]),
    );
    if (tokens.some((token) => (token['audience'] ?? '') === audience)) return true;
    const driver = await driverOf(volume, pod, namespace, deps);
    const found = driver === undefined ? undefined : await read('storage.k8s.io', 'csidrivers', '', driver, deps);
    if (jsonObjects(at(found, 'spec', 'tokenRequests')).some((token) => (token['audience'] ?? '') === audience))
      return true;
  }
  return false;
}

/** Returns the CSI driver of an inline volume, or of the volume that a claim is bound to. */
async function driverOf(
  volume: JsonObject,
  pod: JsonObject,
  namespace: string,
  deps: Deps,
): Promise<string | undefined> {
  const inline = at(volume, 'csi', 'driver');
  const claim =
    volume['ephemeral'] === undefined
      ? at(volume, 'persistentVolumeClaim', 'claimName')
      : `${String(at(pod, 'metadata', 'name'))}-${String(volume['name'])}`;
  if (typeof inline === 'string' || typeof claim !== 'string') return typeof inline === 'string' ? inline : undefined;
  const bound = at(await read('', 'persistentvolumeclaims', namespace, claim, deps), 'spec', 'volumeName');
  const driver =
    typeof bound === 'string'
      ? at(await read('', 'persistentvolumes', '', bound, deps), 'spec', 'csi', 'driver')
      : undefined;
  return typeof driver === 'string' ? driver : undefined;
}

async function read(
  group: string,
  resource: string,
  namespace: string,
  name: string,
  { storage }: Deps,
): Promise<JsonObject | undefined> {
  return (await storage.get(storedAt(group, resource), { namespace, name }, { match: 'any' }))?.object;
}
