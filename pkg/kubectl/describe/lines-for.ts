import type { JsonObject } from '../../base/json.ts';
import { findKubernetesVersion, oldestKubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Server } from '../server/server.ts';
import { Lines } from './lines.ts';

/** Matches the objects that kubectl 1.37 describes differently. Only those need the server's version. */
const changed = /"(?:liveness|readiness|startup)Probe":|"podManagementPolicy":/;

/** Returns a builder with the format of the kubectl that has the server's version, or else of the oldest one. */
export async function linesFor(server: Pick<Server, 'json'>, object: object): Promise<Lines> {
  if (!changed.test(JSON.stringify(object, (_, value: unknown) => (typeof value === 'bigint' ? 0 : value))))
    return new Lines(oldestKubernetesVersion);
  const reply = await server.json<JsonObject>('GET', '/version').catch(() => undefined);
  const version = findKubernetesVersion(/^v\d+\.\d+/.exec(String(reply?.['gitVersion']))?.[0] ?? '');
  return new Lines(version ?? oldestKubernetesVersion);
}
