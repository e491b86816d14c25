import type { JsonObject } from '../../../pkg/base/json.ts';
import type { BodyFields } from './fields.ts';
import type { ControlActions } from './control-actions.ts';

export interface RouteCall {
  readonly plane: ControlActions;
  /** The value of {name} in the path. */
  readonly name: string;
  /** The members of a JSON body, checked. */
  readonly body: JsonObject;
  /** The body of a route that takes a file. */
  readonly file: Buffer;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
}

/** One call of the HTTP API. The OpenAPI document is made of these rows. */
export interface ApiRoute {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Below /coxswain/v1; {name} stands for one segment. */
  readonly path: string;
  readonly prose: string;
  readonly takes?: BodyFields | 'file';
  /** The members of the answer; absent: none. */
  readonly gives?: BodyFields | 'file';
  readonly run: (call: RouteCall) => Promise<JsonObject | Buffer | void>;
}

/** The status of a success: what was created can be named in later calls. */
export const statusOfSuccess = ({ method, gives }: ApiRoute): number =>
  method === 'POST' && gives !== undefined && gives !== 'file' && 'name' in gives ? 201 : 200;
