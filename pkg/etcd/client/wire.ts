import type { MethodDefinition } from '@grpc/grpc-js';
import protobuf from 'protobufjs/light.js';
import { must } from '../../base/assert.ts';
import { etcdDescriptor } from '../../generated/grpc/etcd.ts';
import { loaderOptions } from '../../generated/grpc/wire.ts';

/** A gRPC method with request `Q` and response `A`. */
export type Method<Q, A> = MethodDefinition<Q, A>;

let root: protobuf.Root | undefined;
const methods = new Map<string, Method<unknown, unknown>>();

/** Like `@grpc/proto-loader`, which also describes every type and so adds 0.1 s to the API server's start. */
function define(service: string, name: string, shape: protobuf.IConversionOptions): Method<unknown, unknown> {
  root ??= protobuf.Root.fromJSON(etcdDescriptor as protobuf.INamespace);
  const found = must(root.lookupService(service).methods[name], `${service} has the method ${name}`);
  found.resolve();
  const [request, response] = [found.resolvedRequestType as protobuf.Type, found.resolvedResponseType as protobuf.Type];
  return {
    path: `/${service}/${name}`,
    requestStream: found.requestStream === true,
    responseStream: found.responseStream === true,
    requestSerialize: (value) => request.encode(request.fromObject(value as object)).finish() as Buffer,
    requestDeserialize: (bytes) => request.toObject(request.decode(bytes), shape),
    responseSerialize: (value) => response.encode(response.fromObject(value as object)).finish() as Buffer,
    responseDeserialize: (bytes) => response.toObject(response.decode(bytes), shape),
  };
}

/**
 * Returns a method of an etcd service. `ids: true` decodes 64-bit fields exactly, as strings. `ids: false` decodes them
 * as numbers, which is 2.7 times cheaper and correct for revisions and counts, but not for member, cluster and lease
 * IDs, so those fields must not be read.
 */
export function method<Q, A>(
  service: 'KV' | 'Watch' | 'Lease' | 'Maintenance' | 'Cluster',
  name: string,
  { ids }: { readonly ids: boolean },
): Method<Q, A> {
  const key = `${service}/${name}/${ids}`;
  let known = methods.get(key);
  if (known === undefined) {
    known = define(`etcdserverpb.${service}`, name, { ...loaderOptions, longs: ids ? String : Number });
    methods.set(key, known);
  }
  return known as Method<Q, A>;
}
