import type { Storage } from '../storage/storage.ts';
import type { RequestInfo } from './request-info.ts';
import type { User } from './user.ts';

/** An authenticated request, and the remaining stages that serve it. */
export interface InterceptedRequest<T> {
  readonly info: RequestInfo;
  readonly user: User;
  readonly storage: Storage;
  /** Rejects unless the user may make the request. */
  authorize(): Promise<void>;
  /** Runs the request against a storage. For a watch, resolves when the watch closes. */
  handle(storage: Storage): Promise<T>;
}

/** Wraps requests, for a process that embeds the API server. It must call `authorize` before `handle`. */
export type RequestInterceptor = <T>(request: InterceptedRequest<T>) => Promise<T>;
