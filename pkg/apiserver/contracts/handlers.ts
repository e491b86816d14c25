import type { Duplex } from 'node:stream';
import type { JsonObject } from '../../base/json.ts';
import type { HttpRequest, HttpResponse } from './http.ts';
import type { RequestAttributes } from './request-attributes.ts';

/** An authorized request for a resource that is not persisted. */
export interface HandlerRequest {
  readonly attributes: RequestAttributes;
  readonly query: URLSearchParams;
  /** The decoded and validated body with its defaults; absent when the request had none. */
  readonly body?: JsonObject;
  readonly dryRun: boolean;
  /** Adds a Warning header to the response. */
  warn(text: string): void;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
}

/**
 * A resource or subresource that computes a response and stores nothing: the *reviews and serviceaccounts/token. It is
 * registered by group, plural and subresource ('' for the resource itself), and serves every version in the kind tables.
 * The response has status 201 and the version of the body.
 */
export interface VirtualResource {
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  create(request: HandlerRequest & { readonly body: JsonObject }): Promise<JsonObject>;
}

/** A request whose handler writes the response itself: log, exec, attach, portforward, proxy. */
export interface ConnectRequest extends Omit<HandlerRequest, 'body'> {
  readonly method: string;
  /** The path after .../proxy, as the backend gets it: '' or beginning with a slash. */
  readonly proxyPath: string;
  readonly request: HttpRequest;
  /** Absent for an upgrade. */
  readonly response?: HttpResponse;
  /** Present for an upgrade: the raw connection, and the bytes that have been read from it after the headers. */
  readonly upgrade?: { readonly socket: Duplex; readonly head: Buffer };
}

/**
 * Resolves when the exchange has ended. May throw ApiError until something has been written; the pipeline then writes
 * the Status.
 */
export interface ConnectHandler {
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  connect(request: ConnectRequest): Promise<void>;
}

/** One check of /healthz, /livez or /readyz. */
export interface ReadyCheck {
  /** The name in /readyz?verbose: poststarthook/rbac/bootstrap-roles. */
  readonly name: string;
  /** Returns undefined on success, otherwise the reason for the failure. */
  check(): string | undefined | Promise<string | undefined>;
}

/** A document outside the API groups, such as the OpenID configuration. Requests for it have been authorized. */
export interface DocumentHandler {
  readonly path: string;
  readonly contentType: string;
  readonly headers: Readonly<Record<string, string>>;
  body(): Promise<Buffer>;
}
