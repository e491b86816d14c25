/** The names by which nodes and pods reach the API servers of the user's other clusters. */
import { createHash } from 'node:crypto';
import { apiPort, kindHostname } from './topology.ts';

const internalDomain = 'api.coxswain.internal';

/** The value of the setting `links` that stands for every cluster of the user. */
export const allClusters = 'all';

/** Each API server's certificate has this name. It is the same for all clusters, so it also fits a fork. */
export const internalWildcard = `*.${internalDomain}`;

/** A wildcard matches only one label, so the dots of a cluster's name are replaced. */
export function internalHostname(cluster: string): string {
  if (!cluster.includes('.')) return `${cluster}.${internalDomain}`;
  const hash = createHash('sha256').update(cluster).digest('hex').slice(0, 8);
  return `${cluster.replaceAll('.', '-')}-${hash}.${internalDomain}`;
}

export function internalServer(cluster: string): string {
  return `https://${internalHostname(cluster)}:${apiPort}`;
}

/** Returns the names that the certificates of a cluster's API servers need. */
export function internalCertificateNames(kindName: string | undefined): readonly string[] {
  // Any control-plane node can hold the shared address, and so respond to the name of the first.
  return kindName === undefined ? [internalWildcard] : [internalWildcard, kindHostname(kindName, 'm-k8s')];
}

/** Whether no name server outside Coxswain can know this name. */
export function isInternalHostname(hostname: string): boolean {
  return hostname.endsWith(`.${internalDomain}`);
}

/** Returns the cluster that has this name, or kind's name for its API server. It lists the clusters only if needed. */
export async function clusterOfHostname(
  hostname: string,
  listClusters: () => Promise<readonly string[]>,
): Promise<string | undefined> {
  if (!isInternalHostname(hostname) && !hostname.endsWith(kindHostname('', 'm-k8s'))) return undefined;
  const clusters = await listClusters();
  return clusters.find((cluster) => [internalHostname(cluster), kindHostname(cluster, 'm-k8s')].includes(hostname));
}
