import { must } from '../../base/assert.ts';
import { etcdDescriptor } from '../../generated/grpc/etcd.ts';
import { decodeMessage, encodeMessage } from '../../transport/grpc/message-codec.ts';
import { findMessageType, findMethodTypes, type MessageType } from '../../transport/grpc/message-types.ts';

/** A gRPC method with request `Q` and response `A`. */
export interface Method<Q, A> {
  readonly path: string;
  readonly requestSerialize: (request: Q) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => A;
}

const types = new Map<string, MessageType>();

function typeOf(name: string): MessageType {
  let type = types.get(name);
  if (type === undefined) types.set(name, (type = findMessageType(etcdDescriptor, `etcdserverpb.${name}`)));
  return type;
}

export const encodeEtcd = (type: string, message: object): Buffer => encodeMessage(typeOf(type), message);

/** Decodes 64-bit fields as numbers, which are exact for revisions but not for IDs. Throws for malformed bytes. */
export const decodeEtcd = <Message>(type: string, bytes: Buffer): Message =>
  decodeMessage<Message>(typeOf(type), bytes, { longs: Number });

/** Returns a method that decodes 64-bit fields as strings. */
export function method<Q, A>(service: 'KV' | 'Lease' | 'Maintenance' | 'Cluster', name: string): Method<Q, A> {
  const fullName = `etcdserverpb.${service}`;
  const { request, response } = must(
    findMethodTypes(etcdDescriptor, fullName, name),
    `${service} has the method ${name}`,
  );
  return {
    path: `/${fullName}/${name}`,
    requestSerialize: (value) => encodeMessage(request, value as object),
    responseDeserialize: (bytes) => decodeMessage<A>(response, bytes, { longs: String }),
  };
}
