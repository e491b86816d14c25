import { status, type MethodDefinition } from '@grpc/grpc-js';
import { errorMessage } from '../../base/errors.ts';
import type { ServerCall } from '../../transport/grpc/server-call.ts';

/** The path and the codecs of a method. */
export type Method = MethodDefinition<unknown, unknown>;

/** Decodes a request. Fails the call and returns undefined when it is malformed. */
export function decodeRequest(call: ServerCall, method: Method, bytes: Buffer): unknown {
  try {
    return method.requestDeserialize(bytes);
  } catch (cause) {
    call.fail(status.INTERNAL, `grpc: error unmarshalling request: ${errorMessage(cause)}`);
    return undefined;
  }
}
