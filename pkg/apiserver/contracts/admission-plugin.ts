import type { EmptyField } from '../../api/decode/empty-fields.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Cancellation } from '../../base/signals.ts';
import type { User } from './user.ts';

export type AdmissionOperation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';

export interface AdmissionAttributes {
  readonly operation: AdmissionOperation;
  readonly user: User;
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  /** The name in the request's path. A POST has none, but a PUT or an apply that creates the object has. */
  readonly pathName?: string;
  readonly object?: JsonObject;
  readonly oldObject?: JsonObject;
  readonly options?: JsonObject;
  readonly dryRun: boolean;
  /** What decoding has dropped from `object`. A plugin that decodes the object again replaces it. */
  readonly decoding?: { emptyFields?: readonly EmptyField[] | undefined };
  /** Adds a Warning header to the response. */
  warn(text: string): void;
  /**
   * Adds an annotation to the audit event of this request; keys have the form PLUGIN/NAME. Absent when the request is
   * not audited. `content`: the value contains parts of the object, and is left out when the audit policy excludes
   * request bodies.
   */
  annotate?(key: string, value: string, content?: 'content'): void;
  /** Aborts when the client disconnects or the request exceeds its time limit. */
  readonly cancellation?: Cancellation;
  /** Present during mutation only. */
  readonly rounds?: MutationRounds;
}

/**
 * The state of reinvocation: a webhook or policy that changes the object can request a second round, in which all
 * mutating plugins run again. There are at most two rounds.
 */
export interface MutationRounds {
  readonly round: 0 | 1;
  /** Set in round 0 to request round 1. */
  reinvoke: boolean;
  /** State that a plugin keeps from round 0 for round 1, by the name of the plugin. */
  readonly state: Map<string, unknown>;
}

/** Plugins run in the order of their list. They throw ApiError to reject a request. `mutate` returns a new object. */
export interface AdmissionPlugin {
  readonly name: string;
  handles(
    operation: AdmissionOperation,
    attributes: Pick<AdmissionAttributes, 'group' | 'resource' | 'subresource'>,
  ): boolean;
  mutate?(attributes: AdmissionAttributes & { readonly object: JsonObject }): Promise<JsonObject>;
  validate?(attributes: AdmissionAttributes): Promise<void>;
}
