import type { Duplex } from 'node:stream';

/** How a server and this client identify themselves to each other. PEM fields contain the text itself. */
export interface TlsIdentity {
  /** Defaults to the system roots. */
  readonly ca?: string;
  readonly clientCert?: string;
  readonly clientKey?: string;
  /** The name in the server's certificate, if it is not the host; '' sends the server none. */
  readonly serverName?: string;
  /** Do not verify the server. */
  readonly insecure?: boolean;
}

export interface OutgoingRequest {
  /** A name or an address, IPv6 without brackets. */
  readonly host: string;
  readonly port: number;
  readonly tls: TlsIdentity | 'none';
  readonly method: string;
  /** Includes the query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  /** An iterable body is streamed, and the response may start before it ends. */
  readonly body?: string | AsyncIterable<Uint8Array>;
  /** Aborts the request, including a response that is still being read. */
  readonly signal?: AbortSignal;
}

/** Names are in lower case. */
export interface ReceivedHeaders {
  readonly [name: string]: string | readonly string[] | undefined;
  readonly 'content-type'?: string | undefined;
  readonly 'content-encoding'?: string | undefined;
  readonly location?: string | undefined;
}

export interface OutgoingResponse {
  readonly status: number;
  readonly statusText: string;
  readonly headers: ReceivedHeaders;
  /** Throws when the connection breaks before the end. A caller that does not read to the end must call `cancel`. */
  readonly body: AsyncIterable<Buffer>;
  cancel(): void;
}

/** A 101 Switching Protocols response, with the raw connection. */
export interface Upgraded {
  readonly kind: 'upgraded';
  readonly socket: Duplex;
  /** Bytes already read from the connection after the headers. */
  readonly head: Buffer;
  /** Alternating names and values, as the server sent them. */
  readonly rawHeaders: readonly string[];
}

/** If there is no response, both methods reject with the connection error and its `code`, such as ECONNREFUSED. */
export interface Sender {
  send(request: OutgoingRequest): Promise<OutgoingResponse>;
  /** Sends an upgrade request, always on a new connection. The server may decline with a regular response. */
  upgrade(request: OutgoingRequest): Promise<OutgoingResponse | Upgraded>;
}

/** A sender whose connections stay open for the next request to the same server with the same identity. */
export interface KeptConnections extends Sender {
  /** Closes all connections and aborts their requests. */
  close(): void;
}

/**
 * Carries all outbound requests: to kubelets, pods, webhooks, aggregated servers and identity providers. Each request
 * uses a new connection, except through `keepAlive`.
 */
export interface Outgoing extends Sender {
  /** `perServerMax` limits the connections to one server; further requests wait. */
  keepAlive(perServerMax?: number): KeptConnections;
  /** Returns the addresses that `send` would use for a host name. Rejects if there are none. */
  lookup(host: string): Promise<readonly string[]>;
}
