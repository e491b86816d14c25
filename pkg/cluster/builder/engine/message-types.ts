/** Declares the parts of BuildKit's protobuf messages that Coxswain reads or writes. */
import protobuf from 'protobufjs/light.js';

export const field = (id: number, type = 'bytes'): protobuf.IField => ({ id, type });
export const list = (id: number, type = 'bytes'): protobuf.IField => ({ id, type, rule: 'repeated' });
export const map = (id: number, type: string): protobuf.IMapField => ({ id, type, keyType: 'string' });

/** `Messages` has the type of each message, by its name. */
interface MessageTypes<Messages> {
  readonly encode: <Name extends keyof Messages & string>(name: Name, message: Partial<Messages[Name]>) => Buffer;
  readonly decode: <Name extends keyof Messages & string>(name: Name, bytes: Uint8Array) => Messages[Name];
}

export function messageTypes<Messages>(table: Record<string, protobuf.IType['fields']>): MessageTypes<Messages> {
  const nested = Object.fromEntries(Object.entries(table).map(([name, fields]) => [name, { fields }]));
  const schema = protobuf.Root.fromJSON({ nested });
  return {
    encode: (name, message) => Buffer.from(schema.lookupType(name).encode(message).finish()),
    decode: (name, bytes) => schema.lookupType(name).decode(bytes) as never,
  };
}
