/** The RPC protocol between the dashboard and the worker that runs the cluster. All values are structured-cloneable. */

/** The response headers that the worker forwards. */
export const forwardedHeaders = ['content-type', 'date', 'location', 'retry-after', 'server', 'warning'] as const;

export interface ResponseHead {
  readonly status: number;
  readonly headers: Readonly<Partial<Record<string, readonly string[]>>>;
}

interface Method<Params, Result> {
  readonly params: Params;
  readonly result: Result;
}

/** Identifies an open request or stream. The client chooses the ID. */
interface StreamId {
  readonly stream: number;
}

interface RequestHead extends StreamId {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
}

export interface RpcMethods {
  /** Sends an HTTP request to the API server. */
  readonly request: Method<RequestHead, ResponseHead>;
  /** Reads the next chunk of a response body, or undefined at its end. Pulling chunks provides backpressure. */
  readonly readBody: Method<StreamId, string | undefined>;
  /** Opens an `exec` or `attach` stream. Fails if the user is not authorized. */
  readonly openSocket: Method<StreamId & { readonly path: string }, void>;
  /** Reads the next message of an `exec` or `attach` stream, or undefined when it has closed. */
  readonly readSocket: Method<StreamId, Uint8Array | undefined>;
  readonly writeSocket: Method<StreamId & { readonly message: Uint8Array }, void>;
  /** Cancels a request or closes a stream. */
  readonly cancel: Method<StreamId, void>;
  /** Resolves when the cluster has started. */
  readonly ready: Method<undefined, void>;
  /** Moves the cluster's clock ahead. */
  readonly advance: Method<{ readonly ms: number }, void>;
  /** Returns the cluster's state, encoded for a shared link. */
  readonly link: Method<undefined, string>;
  readonly reset: Method<undefined, void>;
  /** Names a Web Lock that the client holds until its tab closes. The worker then cancels the client's streams. */
  readonly cancelOnLockRelease: Method<{ readonly lock: string }, void>;
}

export type RpcMethod = keyof RpcMethods;

export interface RpcRequest<Name extends RpcMethod = RpcMethod> {
  readonly id: number;
  readonly method: Name;
  readonly params: RpcMethods[Name]['params'];
}

/** A response, or a notification of the cluster clock's offset from the system clock. */
export type RpcMessage =
  | { readonly id: number; readonly result: RpcMethods[RpcMethod]['result'] }
  | { readonly id: number; readonly error: string }
  | { readonly aheadMs: number };
