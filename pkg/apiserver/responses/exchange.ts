import type { IncomingHttpHeaders } from 'node:http';
import type { Duplex } from 'node:stream';
import type { X509Certificate } from 'node:crypto';
import type { JsonObject } from '../../base/json.ts';
import type { StageTimes } from '../../base/tracing/stage-times.ts';
import type { Cancellation } from '../../base/signals.ts';
import type { AuditRecord } from '../audit/record.ts';
import type { HttpRequest, HttpResponse } from '../contracts/http.ts';
import type { User } from '../contracts/user.ts';
import type { RequestInfo } from '../contracts/request-info.ts';
import type { Stored } from '../storage/storage.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import type { Representation } from './negotiate.ts';
import type { Workload } from './slices.ts';
import type { EmptyField } from '../../api/decode/empty-fields.ts';

/**
 * The state of one request in flight: the only object that the stages of the pipeline share. Each stage adds its
 * result.
 */
export interface Exchange extends Workload {
  readonly request: HttpRequest;
  /** Absent for an upgrade. */
  readonly response?: HttpResponse | undefined;
  readonly upgrade?: { readonly socket: Duplex; readonly head: Buffer } | undefined;
  readonly certificate?: X509Certificate | undefined;
  readonly caller?: object | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly info: RequestInfo;
  /** Aborts when the client disconnects, the time limit passes or the server stops. */
  readonly cancellation: Cancellation;
  readonly receivedMs: number;
  auditId: string;
  /** Present when the audit policy records this request. */
  audit?: AuditRecord;
  user: User;
  readonly responseHeaders: Record<string, string>;
  readonly warnings: string[];
  /** What decoding has dropped from the object that this request writes. */
  emptyFields?: readonly EmptyField[] | undefined;
  /** Stage timings; recorded only while a dashboard is watching. */
  stages?: StageTimes;
  /** The request's writes, in order; recorded together with `stages`. */
  wrote?: readonly { readonly revision: number; readonly object: string }[];
  /** Listeners of onResponseStart. Not in a WeakMap, which would retain finished requests until the next full GC. */
  startListeners?: ((status: number) => void)[];
}

/** The user of a request that has not been authenticated yet. */
export const unauthenticatedUser: User = { name: '', uid: '', groups: [], extra: {} };

/** More than the Warning headers of one response can hold: see warning-lines.ts. */
export const warningsMax = 1000;
const warningLengthMax = 8192;

export function warn({ warnings }: Exchange, text: string): void {
  if (warnings.length >= warningsMax) return;
  const kept = text.slice(0, warningLengthMax);
  if (!warnings.includes(kept)) warnings.push(kept);
}

/** The result of a verb; the encode stage turns it into bytes. */
export type ApiResponse =
  /** Any object, in the requested version. */
  | {
      readonly kind: 'object';
      readonly status: number;
      readonly object: JsonObject;
      readonly served?: ServedResource;
      readonly representation: Representation;
    }
  /** A stored object: its stored bytes are sent unchanged where the format allows. */
  | {
      readonly kind: 'stored';
      readonly status: number;
      readonly stored: Stored;
      readonly served: ServedResource;
      readonly representation: Representation;
    }
  | {
      readonly kind: 'list';
      readonly list: ListResponse;
      readonly served: ServedResource;
      readonly representation: Representation;
    }
  /** An encoded body. */
  | {
      readonly kind: 'bytes';
      readonly status: number;
      readonly contentType: string;
      readonly body: Buffer | string;
      readonly headers?: Readonly<Record<string, string>>;
    }
  /** The verb wrote the response itself: watch, log, exec. */
  | { readonly kind: 'done' };

export interface ListResponse {
  readonly items: readonly Stored[];
  readonly revision: string;
  readonly continueToken?: string;
  readonly remaining?: number;
  /** The shard selector that was applied. */
  readonly shard?: string | undefined;
}
