import type { X509Certificate } from 'node:crypto';
import type { Duplex } from 'node:stream';
import type { Cancellation } from '../../base/signals.ts';
import type { HttpRequest, HttpResponse } from '../contracts/http.ts';

/** One request as the server gets it from a listener. */
export interface Incoming {
  readonly request: HttpRequest;
  /** Absent for an upgrade. */
  readonly response?: HttpResponse;
  readonly upgrade?: { readonly socket: Duplex; readonly head: Buffer };
  /** The connection's client certificate, not yet verified. */
  readonly certificate?: X509Certificate | undefined;
  /** Passed to an authenticator supplied by the embedding process; see `RequestCredentials`. */
  readonly caller?: object;
  /** Aborts when the client disconnects. */
  readonly cancellation: Cancellation;
  /** Aborts when shutdown begins: watches and streams end then, short requests continue. */
  readonly stopping: AbortSignal;
}
