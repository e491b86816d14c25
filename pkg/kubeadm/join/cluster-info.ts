import { createHmac, timingSafeEqual } from 'node:crypto';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { sendRequest } from '../connections/send-request.ts';
import type { ConfigMap } from '../../generated/types/core-v1.ts';
import type { TokenDiscovery } from '../config/kinds.ts';
import { parseToken } from '../plan/control-plane-node.ts';
import { publicKeyHashes } from '../init/join-command.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';

/** The address of a cluster and its CA. */
export interface ClusterInfo {
  /** https://host:port */
  readonly server: string;
  readonly caPem: string;
}

interface InfoKubeconfig {
  readonly 'current-context'?: string;
  readonly contexts?: readonly { readonly name?: string; readonly context?: { readonly cluster?: string } }[] | null;
  readonly clusters?:
    | readonly { readonly name?: string; readonly cluster?: Readonly<Record<string, string | undefined>> }[]
    | null;
}

/**
 * Returns the cluster without a name, else that of the current context, else the first. `readFile` reads a CA that the
 * kubeconfig names by its path; without it, the CA must be embedded.
 */
export function clusterOf(text: string, source: string, readFile?: (file: string) => Buffer): ClusterInfo {
  const config = readYaml(text) as InfoKubeconfig | null;
  const current = config?.contexts?.find(({ name }) => name === config['current-context'])?.context?.cluster;
  const named = (wanted?: string) => config?.clusters?.find(({ name = '' }) => name === wanted);
  const { server, ...cluster } = (named('') ?? named(current) ?? config?.clusters?.[0])?.cluster ?? {};
  const [data, file] = [cluster['certificate-authority-data'], cluster['certificate-authority']];
  const ca = data ? Buffer.from(data, 'base64') : file ? readFile?.(file) : undefined;
  if (server === undefined || ca === undefined)
    throw new KubeadmError('discovery', `${source} has no cluster with a server and certificate-authority-data`);
  return { server, caPem: ca.toString() };
}

/** The server responded, but has no signature for the token. */
export class UnsignedClusterInfo extends Error {
  override readonly name = 'UnsignedClusterInfo';
}

/**
 * Fetches the cluster info from an endpoint. It is trusted if it is signed with the token's secret and its CA has one
 * of the given hashes. Throws KubeadmError if it belongs to a different cluster, and other errors if a retry may help.
 */
export async function discoverByToken(discovery: TokenDiscovery): Promise<ClusterInfo> {
  const [id, secret] = parseToken(discovery.token);
  const { data = {} } = await fetchClusterInfo(discovery.apiServerEndpoint);
  const text = data['kubeconfig'];
  const signature = data[`jws-kubeconfig-${id}`];
  if (text === undefined || signature === undefined)
    throw new UnsignedClusterInfo(
      `there is no signature for the token ID "${id}": the token does not exist or has expired; run "kubeadm token create" on a control plane node to create one`,
    );
  if (!verifySignature(text, signature, id, secret))
    throw new KubeadmError(
      'discovery',
      "the signature of cluster-info does not match the token: the endpoint belongs to another cluster, or the token's secret is wrong",
    );
  const info = clusterOf(text, 'cluster-info');
  const hashes = discovery.caCertHashes ?? [];
  const present = publicKeyHashes(info.caPem);
  if (hashes.length > 0 && !hashes.some((given) => present.includes(given.toLowerCase())))
    throw new KubeadmError(
      'discovery',
      `cluster CA found in cluster-info ConfigMap is invalid: its hash ${present.join(' or ')} matches none of the given hashes; run "kubeadm token create --print-join-command" on a control plane node to get the correct one`,
    );
  return info;
}

/** Verifies a detached JWS (RFC 7515 appendix F, HS256) of `text`, signed with the token's secret under its ID. */
export function verifySignature(text: string, signature: string, id: string, secret: string): boolean {
  const [header = '', , mac = ''] = signature.split('.');
  const { alg, kid } = JSON.parse(Buffer.from(header, 'base64url').toString()) as {
    readonly alg?: string;
    readonly kid?: string;
  };
  if (alg !== 'HS256' || kid !== id) return false;
  const expected = createHmac('sha256', secret)
    .update(`${header}.${Buffer.from(text).toString('base64url')}`)
    .digest();
  const given = Buffer.from(mac, 'base64url');
  return given.length === expected.length && timingSafeEqual(given, expected);
}

/** Skips TLS verification, because the caller verifies the signature and the CA hash instead. */
function fetchClusterInfo(endpoint: string): Promise<ConfigMap> {
  const url = `https://${endpoint}/api/v1/namespaces/kube-public/configmaps/cluster-info`;
  return fetchText(url, { rejectUnauthorized: false }).then((text) => JSON.parse(text) as ConfigMap);
}

const responseMsMax = 5000;

/** Rejects unless the status is 200. */
export async function fetchText(url: string, tls: { readonly rejectUnauthorized?: boolean } = {}): Promise<string> {
  const { status, text } = await sendRequest(url, { tls, timeoutMs: responseMsMax });
  if (status !== 200) throw new Error(`${url} returned HTTP ${status}`);
  return text;
}
