import type { JsonObject } from '../../../base/json.ts';

/** Selects writes. A field that is absent matches every write. */
export interface WriteFilter {
  /** The user name, such as system:serviceaccount:default:operator. */
  readonly user?: string;
  /** A patch counts as UPDATE, or as CREATE if it creates the object. */
  readonly operation?: 'CREATE' | 'UPDATE' | 'DELETE';
  /** The plural name, such as pods or deployments. */
  readonly resource?: string;
  /** A subresource such as status or scale, or '' for the object itself. */
  readonly subresource?: string;
  readonly namespace?: string;
  readonly name?: string;
}

/** 409 Conflict, 429 Too Many Requests, 500 Internal Error, 503 Service Unavailable or 504 Timeout. */
export type FaultStatus = 409 | 429 | 500 | 503 | 504;

/** An error to inject into the writes that match. */
export interface WriteFault extends WriteFilter {
  /** Default: 409, or 504 with `afterCommit`. */
  readonly status?: FaultStatus;
  /** The number of writes that fail. Default: 1. */
  readonly times?: number;
  /** Commits the write before returning the error, as if the response were lost. No-op writes are not affected. */
  readonly afterCommit?: boolean;
}

/** Selects watches. A field that is absent matches every watch. */
export interface WatchFilter {
  readonly user?: string;
  /** The plural name, such as pods or deployments. */
  readonly resource?: string;
}

/** An authenticated API request. */
export interface ApiRequest {
  readonly user: string;
  /** The RBAC verb: get, list, watch, create, update, patch, delete or deletecollection. */
  readonly verb: string;
  readonly path: string;
  readonly group: string;
  /** '' for a request such as discovery, which is not about a resource. */
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  /** Whether `serveStale` would affect this request. */
  readonly acceptsStale: boolean;
}

/** A change to one stored object. */
export interface StoredWrite {
  readonly request: ApiRequest;
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
  readonly namespace: string;
  readonly name: string;
  /** The new object, or its last state if it was deleted. */
  readonly object: JsonObject;
  /** The object before an update. */
  readonly previous?: JsonObject;
}

export interface RequestResult {
  /** Absent if the request succeeded. */
  readonly error?: { readonly status: number; readonly message: string };
  /** False if authorization denied the request. */
  readonly authorized: boolean;
  /** Whether the request tried to write and succeeded, but left the object as it was. */
  readonly unchanged: boolean;
  readonly writes: readonly StoredWrite[];
}

/** Decides whether a write fails. Called before the first change that a request commits. */
export type WriteHook = (write: StoredWrite) => WriteAction | undefined;

export interface WriteAction {
  readonly status: FaultStatus;
  /** If present, the write is committed, and this function is called before the error is sent. */
  readonly onCommit?: () => void;
}

/** Called when a request starts. `result` never rejects; for a watch, it resolves when the watch closes. */
export type RequestListener = (request: ApiRequest, result: Promise<RequestResult>) => void;
