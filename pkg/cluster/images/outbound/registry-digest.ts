/** Finds out what a tag means in its registry, so that a push can be told from an image that was always there. */
import { errorCode } from '../../../base/errors.ts';
import { untilAborted } from '../../../base/signals.ts';
import { isDigest } from '../oci/oci.ts';
import { hostnameOf, isLoopback } from './host-proxy.ts';
import { registryQueries, requestContent } from './registry-requests.ts';
import type { RegistryAccess, RegistryQuery } from './registry-requests.ts';

/** The result for a tag that the registry does not have, or does not show to this user. */
export const absentTag = 'absent';

async function digestAt(query: RegistryQuery): Promise<string | undefined> {
  const response = (await requestContent('HEAD', query)).resume();
  const digest = response.headers['docker-content-digest'];
  if (response.statusCode === 200 && isDigest(digest)) return digest;
  return [401, 403, 404].includes(response.statusCode ?? 0) ? absentTag : undefined;
}

/** Returns the digest that nodes would pull for a full image name, or `absentTag`, or undefined if that is unknown. */
export async function resolveTag(name: string, access: RegistryAccess, timeoutMs = 3_000): Promise<string | undefined> {
  const [, tag] = /^[^/]+\/[^@]+:([^:@/]+)$/.exec(name) ?? [];
  if (tag === undefined) return undefined;
  const signal = AbortSignal.timeout(timeoutMs);
  let result: string | undefined;
  for (const query of await registryQueries(name, `manifests/${tag}`, access, signal)) {
    // A local registry may be started after the image was loaded.
    const digest = await untilAborted(digestAt(query), signal).catch((err: unknown) =>
      isLoopback(hostnameOf(query.url)) && errorCode(err) === 'ECONNREFUSED' ? absentTag : undefined,
    );
    if (isDigest(digest)) return digest;
    result ??= digest;
  }
  return result;
}

/** Resolves the tag of an image at its load. Names such as app:1 are left out: users cannot push to Docker Hub's library. */
export async function digestAtLoad(name: string, access: RegistryAccess): Promise<string | undefined> {
  const hasHubMirror = access.network.mirrors.some(({ registry }) => registry === 'docker.io');
  return name.startsWith('docker.io/library/') && !hasHubMirror ? undefined : resolveTag(name, access);
}
