import type { Clock } from '../base/clock.ts';
import type { ApiClient, TokenSource } from '../client/api-client.ts';
import { hasCode, ignoreCodes } from '../client/client-error.ts';
import { serviceAccounts } from '../client/resources.ts';
import { parseTime } from '../api/meta/time.ts';
import type { TokenRequest } from '../generated/types/authentication-v1.ts';

const namespace = 'kube-system';
const lifetimeSeconds = 3600;
/** A token is renewed when this share of its lifetime has passed. */
const renewShare = 0.8;

/**
 * Gives each controller its own identity. The manager requests a token for the controller's service account and creates
 * the account if it is missing. Tokens are requested on first use and renewed before they expire. The manager itself
 * needs permission only to create service accounts and tokens, and to read.
 */
export class ServiceAccountClients {
  readonly #manager: ApiClient;
  /** Its connections have no client certificate, so the token alone determines the user. */
  readonly #anonymous: ApiClient;
  readonly #clock: Clock;
  readonly #clients = new Map<string, ApiClient>();
  /** The accounts that existed at the first request, or undefined if they could not be listed. */
  #existing: Promise<Set<string> | undefined> | undefined;
  constructor(manager: ApiClient, anonymous: ApiClient, clock: Clock) {
    this.#manager = manager;
    this.#anonymous = anonymous;
    this.#clock = clock;
  }

  clientOf(account: string): ApiClient {
    return this.#clients.getOrInsertComputed(account, () => this.#anonymous.withToken(this.#tokenSource(account)));
  }

  #tokenSource(account: string): TokenSource {
    let current: { readonly token: string; readonly renewAtMs: number } | undefined;
    let fetching: Promise<string> | undefined;
    const fetch = async (): Promise<string> => {
      const { status } = await this.#request(account);
      const nowMs = this.#clock.nowMs();
      current = {
        token: status.token ?? '',
        renewAtMs: nowMs + ((parseTime(status.expirationTimestamp) ?? nowMs) - nowMs) * renewShare,
      };
      return status.token ?? '';
    };
    return {
      token: () => {
        if (current !== undefined && this.#clock.nowMs() < current.renewAtMs) return current.token;
        fetching ??= fetch().finally(() => {
          fetching = undefined;
        });
        return fetching;
      },
      refused: () => {
        current = undefined;
      },
    };
  }

  async #request(account: string): Promise<TokenRequest> {
    const body = {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenRequest',
      metadata: {},
      spec: { expirationSeconds: lifetimeSeconds },
    };
    const request = (): Promise<TokenRequest> =>
      this.#manager.createSubresource<TokenRequest>(serviceAccounts, { namespace, name: account }, 'token', body);
    // In a new cluster, one list saves a failed request for every account.
    this.#existing ??= this.#manager.list({ ...serviceAccounts, metadataOnly: true }, { namespace }).then(
      ({ items }) => new Set(items.map(({ metadata }) => metadata.name)),
      () => undefined,
    );
    const existing = await this.#existing;
    try {
      if (existing?.has(account) !== false) return await request();
    } catch (err) {
      if (!hasCode(err, 'notFound')) throw err;
    }
    await this.#manager
      .create(serviceAccounts, { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace, name: account } })
      .catch(ignoreCodes('alreadyExists'));
    existing?.add(account);
    return request();
  }
}
