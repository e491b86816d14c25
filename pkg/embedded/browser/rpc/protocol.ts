/** What the page and the worker that holds its cluster say to each other. Everything survives `postMessage`. */

/** Headers that somebody on the page reads. A worker's answer has no others. */
export const forwardedHeaders = ['content-type', 'date', 'retry-after', 'warning'] as const;

export interface ResponseHead {
  readonly status: number;
  readonly headers: Readonly<Partial<Record<string, readonly string[]>>>;
}

/** Each question by its name: what is asked, and what is answered. */
export interface RpcMethods {
  /** Starts an HTTP request. Its number is chosen by the page. */
  readonly send: {
    readonly requested: {
      readonly request: number;
      readonly method: string;
      readonly path: string;
      readonly headers: Readonly<Record<string, string>>;
      readonly body?: string | undefined;
    };
    readonly answered: ResponseHead;
  };
  /** The next part of the answer's body; undefined at its end. Nothing is sent that was not asked for. */
  readonly more: { readonly requested: { readonly request: number }; readonly answered: string | undefined };
  /** Joins the page with a container, as a WebSocket for `exec` and `attach` does. Fails with the reason if it may not. */
  readonly join: { readonly requested: { readonly request: number; readonly path: string }; readonly answered: void };
  /** The next message of a joined container; undefined at its end. */
  readonly hear: { readonly requested: { readonly request: number }; readonly answered: Uint8Array | undefined };
  /** A message to a joined container. */
  readonly tell: {
    readonly requested: { readonly request: number; readonly message: Uint8Array };
    readonly answered: void;
  };
  /** The request, or the joined container, is not wanted any more. */
  readonly cancel: { readonly requested: { readonly request: number }; readonly answered: void };
  /** Resolves when there is a cluster. */
  readonly ready: { readonly requested: undefined; readonly answered: void };
  /** Moves the cluster's time on, and all that happens meanwhile. */
  readonly advance: { readonly requested: { readonly ms: number }; readonly answered: void };
  /** The cluster's state, as a text for an address. */
  readonly link: { readonly requested: undefined; readonly answered: string };
  readonly reset: { readonly requested: undefined; readonly answered: void };
  /** The page holds this lock of the browser as long as it is open. */
  readonly here: { readonly requested: { readonly lock: string }; readonly answered: void };
}

export type RpcMethod = keyof RpcMethods;

export type RpcRequest = {
  readonly [Word in RpcMethod]: {
    readonly id: number;
    readonly word: Word;
    readonly requested: RpcMethods[Word]['asked'];
  };
}[RpcMethod];

/** The answer to the question of this number, or how far the cluster's time is ahead of the computer's from now on. */
export type RpcMessage =
  | { readonly aheadMs: number }
  | { readonly id: number; readonly answered: RpcMethods[RpcMethod]['answered'] }
  | { readonly id: number; readonly failure: string };
