import type { Features } from '../../api/features/features.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import type { AuthConfig } from '../../generated/grpc/cri.ts';
import type { Pod, Secret } from '../../generated/types/core-v1.ts';
import type { ClusterObjects } from '../cluster/cluster-objects.ts';
import type { PodEvents } from '../contracts/events.ts';
import { podNamespace } from '../contracts/labels.ts';
import { dockerConfigEntries, lookUp, type KeyringEntry } from './docker-config.ts';

/** Identifies a Secret or a service account. */
export interface CredentialSource {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
}

/** Registry credentials and the pod's Secret or service account that they came from. Otherwise they are node-wide. */
export interface PullCredential {
  readonly auth: AuthConfig;
  readonly secret?: CredentialSource;
  readonly serviceAccount?: CredentialSource | undefined;
}

/**
 * Returns the credentials in docker config secrets that match the image's registry and path, the most specific first.
 */
export function pullCredentials(image: string, secrets: readonly Secret[]): readonly PullCredential[] {
  const full = normalizeImage(image);
  if (full === undefined) return [];
  const entries = secrets.flatMap((secret) => {
    const { uid = '', namespace = '', name = '' } = secret.metadata;
    return entriesOf(secret).map((entry) => ({ ...entry, secret: { uid, namespace, name } }));
  });
  return lookUp(entries, full).map(({ auth, secret }) => ({ auth, secret }));
}

/** Returns the credentials in the pod's imagePullSecrets for this image. An event names those that cannot be read. */
export async function podPullCredentials(
  pod: Pod,
  image: string,
  objects: Pick<ClusterObjects, 'secret'>,
  events: Pick<PodEvents, 'containerWaits'>,
): Promise<readonly PullCredential[]> {
  const names = (pod.spec.imagePullSecrets ?? []).flatMap(({ name }) =>
    name === undefined || name === '' ? [] : [name],
  );
  const found = await Promise.all(
    names.map(async (name) => objects.secret(podNamespace(pod), name).catch(() => undefined)),
  );
  const missing = names.filter((_, at) => found[at] === undefined).join(', ');
  if (missing !== '') {
    const message = `Unable to retrieve some image pull secrets (${missing}); attempting to pull the image may not succeed.`;
    events.containerWaits(pod, '', 'Warning', 'FailedToRetrieveImagePullSecret', message);
  }
  return pullCredentials(
    image,
    found.filter((secret) => secret !== undefined),
  );
}

/** Returns a pod's source of credentials. From 1.37 on, missing Secrets are reported only if a pull fails. */
export function podPullSecrets(
  pod: Pod,
  objects: Pick<ClusterObjects, 'secret'>,
  events: Pick<PodEvents, 'containerWaits'>,
  features: Features,
): { readonly pullSecrets: (image: string) => Promise<readonly PullCredential[]>; readonly onPullFailure: () => void } {
  let report: (() => void) | undefined;
  const deferred: typeof events = {
    containerWaits: (...event) => void (report = () => events.containerWaits(...event)),
  };
  return {
    pullSecrets: (image) => podPullCredentials(pod, image, objects, features.atLeast('1.37') ? deferred : events),
    onPullFailure: () => report?.(),
  };
}

/** A Secret of another type is ignored, whatever keys it has. */
function entriesOf({ type, data = {} }: Secret): readonly KeyringEntry[] {
  const hasAuths = type === 'kubernetes.io/dockerconfigjson';
  if (!hasAuths && type !== 'kubernetes.io/dockercfg') return [];
  const text = Buffer.from(data[hasAuths ? '.dockerconfigjson' : '.dockercfg'] ?? '', 'base64').toString('utf8');
  return dockerConfigEntries(text, hasAuths) ?? [];
}
