import { Transform } from 'node:stream';
import { frameMessage, MessageReader } from '../../../transport/grpc/message-reader.ts';

/** BuildKit's limit for a message, and for a Dockerfile. */
export const buildKitMessageBytesMax = 16 * 2 ** 20;

/** Returns a filter for one direction of a gRPC call, which replaces each message with any number of messages. */
export function messageFilter(replace: (message: Buffer) => readonly Buffer[]): Transform {
  const reader = new MessageReader(buildKitMessageBytesMax);
  return new Transform({
    transform(chunk: Buffer, _, done) {
      try {
        const messages: Buffer[] = [];
        const error = reader.push(chunk, (message) => messages.push(...replace(message)));
        done(error && new Error(`invalid message: ${error.kind}`), Buffer.concat(messages.map(frameMessage)));
      } catch (err) {
        done(err as Error);
      }
    },
  });
}
