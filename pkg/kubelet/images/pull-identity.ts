import type { Pod } from '../../generated/types/core-v1.ts';
import type { ClusterObjects } from '../cluster/cluster-objects.ts';
import { podNamespace } from '../contracts/labels.ts';
import type { CredentialSource } from './pull-secrets.ts';
import type { TokenAttributes } from './token-attributes.ts';

/** The pod that needs an image, and access to its service account. */
export interface PullingPod {
  readonly pod: Pod;
  readonly objects: Pick<ClusterObjects, 'serviceAccount' | 'token'>;
}

/** On whose behalf a credential provider is called. Without a service account, that is the node. */
export interface PullIdentity {
  readonly serviceAccount?: CredentialSource;
  readonly token?: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** The default lifetime of a TokenRequest. */
const tokenSeconds = 3600;

/** Returns undefined if the provider does not apply to the pod. Throws if the account or its token is unavailable. */
export async function fetchPullIdentity(
  attributes: TokenAttributes | undefined,
  { pod, objects }: PullingPod,
): Promise<PullIdentity | undefined> {
  if (attributes === undefined) return {};
  const { audience, requireServiceAccount, requiredAnnotationKeys, optionalAnnotationKeys } = attributes;
  const name = pod.spec.serviceAccountName;
  if (!name) return requireServiceAccount ? undefined : {};
  const namespace = podNamespace(pod);
  const account = await objects.serviceAccount(namespace, name);
  if (account === undefined) throw new Error(`service account ${namespace}/${name} not found`);
  const { uid = '', annotations = {} } = account.metadata;
  if (!requiredAnnotationKeys.every((key) => Object.hasOwn(annotations, key))) return undefined;
  const keys = [...requiredAnnotationKeys, ...optionalAnnotationKeys];
  const selected = Object.entries(annotations).filter(([key]) => keys.includes(key));
  return {
    serviceAccount: { uid, namespace, name },
    token: await objects.token(pod, audience, tokenSeconds, uid),
    ...(selected.length > 0 && { annotations: Object.fromEntries(selected) }),
  };
}
