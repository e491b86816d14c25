import type { JsonObject } from '../../../base/json.ts';
import type { BodyFields } from './fields.ts';
import type { ControlActions } from './control-actions.ts';

export interface RouteCall {
  readonly server: ControlActions;
  /** The value of {name} in the path. */
  readonly name: string;
  /** The validated JSON body. */
  readonly body: JsonObject;
  /** The body of a route that takes a file. */
  readonly file: Buffer;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
}

/** A route of the control API. The OpenAPI document is generated from these. */
export interface ApiRoute {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** The path under /coxswain/v1. {name} matches one segment. */
  readonly path: string;
  readonly description: string;
  readonly request?: BodyFields | 'file';
  /** The fields of the response, if it has any. */
  readonly response?: BodyFields | 'file';
  readonly run: (call: RouteCall) => Promise<JsonObject | Buffer | void>;
}

/** Returns 201 for routes that create a named object, and 200 for the others. */
export const successStatus = ({ method, response }: ApiRoute): number =>
  method === 'POST' && response !== undefined && response !== 'file' && 'name' in response ? 201 : 200;
