import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';
import protobuf from 'protobufjs/light.js';
import { etcdDescriptor } from '../../generated/grpc/etcd.ts';
import { raftDescriptor } from '../../generated/grpc/raft.ts';
import { decodeMessage, encodeMessage } from '../../transport/grpc/message-codec.ts';
import { findMessageType } from '../../transport/grpc/message-types.ts';
import { hotCodecs } from './hot-codecs.ts';

/**
 * The types of both descriptors, whose package names do not overlap. Decoded messages have the form that loaderOptions
 * in pkg/generated/grpc/wire.ts define.
 */
const root = protobuf.Root.fromJSON(etcdDescriptor as protobuf.INamespace);
root.addJSON(raftDescriptor.nested);
root.resolveAll();

const shape: protobuf.IConversionOptions = {
  longs: String,
  enums: String,
  defaults: false,
  arrays: true,
  objects: true,
  oneofs: false,
};

export interface Codec<T> {
  encode(value: T): Buffer;
  decode(bytes: Uint8Array): T;
}

/** Returns the codec of a message by its full name, such as etcdserverpb.PutRequest. Throws for an unknown name. */
export function codec<T>(name: string): Codec<T> {
  return codecOf<T>(root.lookupType(name));
}

function codecOf<T>(type: protobuf.Type): Codec<T> {
  const general = isOfApi(type) ? apiCodec<T>(type.fullName.slice(1)) : generalCodec<T>(type);
  const hot = hotCodecs.get(type.fullName.slice(1));
  if (hot === undefined) return general;
  const { encode, decode } = hot;
  return {
    encode: encode === undefined ? general.encode : (value) => encode(value as never) ?? general.encode(value),
    decode:
      decode === undefined
        ? general.decode
        : (bytes) => (Buffer.isBuffer(bytes) ? (decode(bytes) as T | undefined) : undefined) ?? general.decode(bytes),
  };
}

/** Unlike Raft's messages, etcd's own are all proto3. */
const isOfApi = ({ fullName }: protobuf.Type): boolean => (fullName.split('.')[1] ?? '') in etcdDescriptor.nested;

/** Gives the same results as `generalCodec`, without generating code at the first call. */
function apiCodec<T>(name: string): Codec<T> {
  const type = findMessageType(etcdDescriptor, name);
  return {
    encode: (value) => encodeMessage(type, value as object),
    decode: (bytes) => decodeMessage<T>(type, bytes, { longs: String }),
  };
}

function generalCodec<T>(type: protobuf.Type): Codec<T> {
  return {
    encode: (value) => type.encode(type.fromObject(value as Record<string, unknown>)).finish() as Buffer,
    decode: (bytes) => type.toObject(type.decode(bytes), shape) as T,
  };
}

/**
 * Returns a codec for messages that were already accepted into the log or a snapshot, which all members must decode
 * alike. `decode` accepts any text: a lone surrogate, which early builds of 1.36.0 wrote, becomes U+FFFD.
 */
export function storedCodec<T>(name: string): Codec<T> {
  const type = root.lookupType(name);
  const strict = codecOf<T>(type);
  return {
    encode: strict.encode,
    decode: (bytes) => {
      try {
        return strict.decode(bytes);
      } catch {
        const reader = protobuf.Reader.create(bytes);
        reader.stringVerify = () => repairedText(reader.bytes());
        return type.toObject(type.decode(reader), shape) as T;
      }
    },
  };
}

/** A lone surrogate was written as three bytes, and a decoder would replace each of them with U+FFFD. */
function repairedText(bytes: Uint8Array): string {
  const text = Buffer.from(bytes).toString('latin1');
  return Buffer.from(text.replace(/\xed[\xa0-\xbf][\x80-\xbf]/g, '\xef\xbf\xbd'), 'latin1').toString();
}

/** Returns the general codec. `codec` gives the same results, faster for some messages. */
export function plainCodec<T>(name: string): Codec<T> {
  return generalCodec<T>(root.lookupType(name));
}

/** Returns the protobufjs type, for code that is too hot for plain objects. */
export function messageType(name: string): protobuf.Type {
  return root.lookupType(name);
}

/** Returns a service definition for clients and servers of grpc-js. */
export function serviceDefinition(name: string): ServiceDefinition {
  const service = root.lookupService(name);
  const methods = service.methodsArray.map((method): [string, MethodDefinition<unknown, unknown>] => {
    method.resolve();
    const request = codecOf(method.resolvedRequestType as protobuf.Type);
    const response = codecOf(method.resolvedResponseType as protobuf.Type);
    return [
      method.name,
      {
        path: `/${name}/${method.name}`,
        requestStream: method.requestStream === true,
        responseStream: method.responseStream === true,
        requestSerialize: (value) => request.encode(value),
        requestDeserialize: (bytes) => request.decode(bytes),
        // An encoded response is sent as it is.
        responseSerialize: (value) => (Buffer.isBuffer(value) ? value : response.encode(value)),
        responseDeserialize: (bytes) => response.decode(bytes),
      },
    ];
  });
  return Object.fromEntries(methods);
}

/** Returns the full names of a method's request and response types. */
export function methodTypes(service: string, name: string): { readonly request: string; readonly response: string } {
  const method = root.lookupService(service).methods[name];
  if (method === undefined) throw new Error(`no method ${service}/${name}`);
  method.resolve();
  return {
    request: (method.resolvedRequestType as protobuf.Type).fullName.slice(1),
    response: (method.resolvedResponseType as protobuf.Type).fullName.slice(1),
  };
}
