import { loadSigningKey } from '../../base/crypto/token-keys.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { keyOf, type ObjectKey } from '../../client/resource.ts';
import { secrets, serviceAccounts } from '../../client/resources.ts';
import { tryEach } from '../../client/try-each.ts';
import type { Secret, ServiceAccount } from '../../generated/types/core-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import { splitKey } from '../../api/meta/accessors.ts';

export const tokenSecretType = 'kubernetes.io/service-account-token';
const nameAnnotation = 'kubernetes.io/service-account.name';
const uidAnnotation = 'kubernetes.io/service-account.uid';

export interface TokenControllerOptions {
  /** PEM of the private key that signs tokens; the API server has the public key. */
  readonly signingKeyPem: string;
  /** The PEM CA bundle, stored in the Secret as ca.crt. */
  readonly rootCaPem: string | undefined;
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/**
 * Signs a token without expiration for one Secret of one service account. It is valid as long as both exist. The claims
 * are those of upstream's legacy tokens.
 */
async function signLegacyToken(signingKeyPem: string, secret: Secret, account: ServiceAccount): Promise<string> {
  // Loaded on demand, because few clusters have such Secrets.
  const { signToken } = await import('../../base/crypto/sign-token.ts');
  const { namespace = '', name = '', uid = '' } = account.metadata;
  const claim = 'kubernetes.io/serviceaccount';
  const claims = {
    iss: 'kubernetes/serviceaccount',
    sub: `system:serviceaccount:${namespace}:${name}`,
    [`${claim}/namespace`]: namespace,
    [`${claim}/secret.name`]: secret.metadata.name ?? '',
    [`${claim}/service-account.name`]: name,
    [`${claim}/service-account.uid`]: uid,
  };
  return signToken(loadSigningKey(signingKeyPem), claims);
}

/** Returns the service account named in the Secret's annotations. */
export function accountOf(secret: Secret): { readonly name: string; readonly uid: string } {
  return {
    name: secret.metadata.annotations?.[nameAnnotation] ?? '',
    uid: secret.metadata.annotations?.[uidAnnotation] ?? '',
  };
}

/** Returns the Secret with missing data filled in; the same object when it is complete. */
async function filled(secret: Secret, account: ServiceAccount, options: TokenControllerOptions): Promise<Secret> {
  const data: Record<string, string> = { ...secret.data };
  if ((data['token'] ?? '') === '')
    data['token'] = base64(await signLegacyToken(options.signingKeyPem, secret, account));
  if (options.rootCaPem !== undefined && data['ca.crt'] !== base64(options.rootCaPem))
    data['ca.crt'] = base64(options.rootCaPem);
  if ((data['namespace'] ?? '') === '') data['namespace'] = base64(secret.metadata.namespace ?? '');
  const complete =
    Object.entries(data).every(([key, value]) => secret.data?.[key] === value) &&
    accountOf(secret).uid === account.metadata.uid;
  if (complete) return secret;
  return {
    ...secret,
    metadata: {
      ...secret.metadata,
      annotations: { ...secret.metadata.annotations, [uidAnnotation]: account.metadata.uid ?? '' },
    },
    data,
  };
}

/**
 * Fills Secrets of type service-account-token, and deletes those whose account is gone. Since Kubernetes 1.24 only
 * users create such Secrets.
 */
export const tokenController =
  (options: TokenControllerOptions): ControllerFactory =>
  (context) => {
    // Uses the manager's own identity: this controller cannot depend on the service account tokens that it provides.
    const { reader: client } = context;
    const accounts = context.informers.informer(serviceAccounts);
    const tokens = context.informers.informer(secrets, { fieldSelector: `type=${tokenSecretType}` });
    const remove = async (secret: Secret, signal: AbortSignal): Promise<void> => {
      await readOrUndefined(
        client.delete(secrets, splitKey(keyOf(secret)), { preconditions: { uid: secret.metadata.uid } }, { signal }),
      );
    };
    /** Removes a deleted Secret from the accounts that list it. */
    const forget = async ({ namespace, name }: ObjectKey, signal: AbortSignal): Promise<void> => {
      await tryEach(accounts.list(namespace), async (account) => {
        const left = account.secrets?.filter((listed) => listed.name !== name);
        if (left?.length !== account.secrets?.length)
          await client.update(serviceAccounts, { ...account, secrets: left }, { signal });
      });
    };
    const loop = new ControllerLoop(context, {
      name: 'serviceaccount-token-controller',
      waitFor: [accounts, tokens],
      reconcile: async (key, signal) => {
        const secret = tokens.get(key);
        if (secret === undefined) {
          await forget(splitKey(key), signal);
          return;
        }
        const { name, uid } = accountOf(secret);
        if (name === '') return;
        // Check with the API server before deleting a Secret, because a new account may be missing from the cache.
        const accountKey = { namespace: secret.metadata.namespace ?? '', name };
        const account =
          accounts.get(`${accountKey.namespace}/${name}`) ??
          (await readOrUndefined(client.get(serviceAccounts, accountKey, { signal })));
        if (account === undefined || (uid !== '' && uid !== account.metadata.uid)) {
          await remove(secret, signal);
          return;
        }
        const wanted = await filled(secret, account, options);
        if (wanted !== secret) await client.update(secrets, wanted, { signal });
      },
    });
    enqueueChanges(tokens, loop.queue, keyOf);
    accounts.onChange(({ object }) => {
      for (const secret of tokens.list(object.metadata.namespace))
        if (accountOf(secret).name === object.metadata.name) loop.queue.add(keyOf(secret));
    });
    return loop;
  };
