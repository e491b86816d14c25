import type { X509Certificate } from 'node:crypto';
import type { User } from './user.ts';

export interface RequestCredentials {
  /** Alternating names and values as the client sent them. User and group names may contain commas. */
  readonly rawHeaders: readonly string[];
  /** The client certificate of the connection, if there is one. The authenticator verifies it. */
  readonly certificate?: X509Certificate;
  /**
   * An opaque identity object for an authenticator supplied by the embedding process. Never set on network requests.
   */
  readonly caller?: object;
  /** Subprotocols of a WebSocket request, one of which may contain a bearer token. */
  readonly protocols?: readonly string[];
  /** The path of the request: anonymous requests may be limited to some paths. */
  readonly path?: string;
}

/**
 * Returns the user of a request, or undefined when the request has no credentials that this authenticator supports.
 * Throws ApiError 401 for invalid credentials.
 */
export interface Authenticator {
  authenticate(credentials: RequestCredentials, nowMs: number): Promise<User | undefined>;
  /** Reports whether the header, in lower case, identifies a caller. Such headers are never forwarded. */
  identifies?(header: string): boolean;
}
