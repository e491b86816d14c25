import type { Duplex } from 'node:stream';

/** How a server and this client identify themselves to each other. PEM fields contain the text itself. */
export interface TlsIdentity {
  /** Absent: the authorities of the system. */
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
  /** Sent piece by piece as it comes, while the answer may begin. */
  readonly body?: string | AsyncIterable<Uint8Array>;
  /** Ends the request, and an answer that is still being read. */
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

/** The answer 101: from now on both sides send what they like. */
export interface Upgraded {
  readonly kind: 'upgraded';
  readonly socket: Duplex;
  /** What has been read from the connection after the headers. */
  readonly head: Buffer;
  /** Names and values in turn, as the server sent them. */
  readonly rawHeaders: readonly string[];
}

/** Both reject when there is no answer, with the error of the connection and its `code`, such as ECONNREFUSED. */
export interface Sender {
  send(request: OutgoingRequest): Promise<OutgoingResponse>;
  /** Sends a request for another protocol, always on a connection of its own. A server may refuse with a usual answer. */
  upgrade(request: OutgoingRequest): Promise<OutgoingResponse | Upgraded>;
}

/** A sender whose connections stay open for the next request to the same server with the same identity. */
export interface KeptConnections extends Sender {
  /** Ends all connections, and the requests on them. */
  close(): void;
}

/**
 * The only way from this server to others: kubelets, pods, webhooks, aggregated servers and those that know who may do
 * what. Each request has a connection of its own, except through `keepAlive`.
 */
export interface Outgoing extends Sender {
  /** `perServerMax` limits the connections to one server; further requests wait. */
  keepAlive(perServerMax?: number): KeptConnections;
  /** Returns the addresses that `send` would take for a name. Rejects when it has none. */
  lookup(host: string): Promise<readonly string[]>;
}
