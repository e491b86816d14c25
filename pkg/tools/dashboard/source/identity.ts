import type { Transport } from '../../../client/transport.ts';
import { getJson } from '../../recording/get-json.ts';
import { contextPath, type KubeContext } from '../model/kube-context.ts';

/** The context and user that the dashboard acts as. Each field is undefined if the server does not report it. */
export interface Identity {
  readonly context: string | undefined;
  readonly user: string | undefined;
  /** The namespace of the context, or that of the ServiceAccount. */
  readonly namespace: string | undefined;
}

interface SelfSubjectReview {
  readonly status?: { readonly userInfo?: { readonly username?: string } };
}

export async function readIdentity(transport: Transport): Promise<Identity> {
  const read = <T>(path: string, body?: object): Promise<T | undefined> =>
    getJson<T>(transport, path, AbortSignal.timeout(30_000), { body }).then(
      (response) => (response.status < 300 ? response.body : undefined),
      () => undefined,
    );
  const apiVersion = 'authentication.k8s.io/v1';
  const [context, review] = await Promise.all([
    read<KubeContext>(contextPath),
    read<SelfSubjectReview>(`/apis/${apiVersion}/selfsubjectreviews`, { apiVersion, kind: 'SelfSubjectReview' }),
  ]);
  const user = review?.status?.userInfo?.username;
  const namespace = context?.namespace || /^system:serviceaccount:([^:]+):/.exec(user ?? '')?.[1];
  return { context: context?.name, user, namespace };
}
