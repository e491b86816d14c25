import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import { etcdDescriptor } from '../../generated/grpc/etcd.ts';
import { loaderOptions } from '../../generated/grpc/wire.ts';

/** A gRPC method with request `Q` and response `A`. */
export type Method<Q, A> = MethodDefinition<Q, A>;

let exact: ReturnType<typeof fromJSON> | undefined;
let fast: ReturnType<typeof fromJSON> | undefined;

/**
 * Returns a method of an etcd service. `ids: true` decodes 64-bit fields exactly, as strings. `ids: false` decodes them
 * as numbers, which is 2.7 times cheaper and correct for revisions and counts, but not for member, cluster and lease
 * IDs, so those fields must not be read.
 */
export function method<Q, A>(
  service: 'KV' | 'Watch' | 'Lease' | 'Maintenance' | 'Cluster',
  name: string,
  options: { readonly ids: boolean },
): Method<Q, A> {
  const descriptor = etcdDescriptor as Parameters<typeof fromJSON>[0];
  if (options.ids) exact ??= fromJSON(descriptor, loaderOptions);
  else fast ??= fromJSON(descriptor, { ...loaderOptions, longs: Number });
  const definition = ((options.ids ? exact : fast) as ReturnType<typeof fromJSON>)[
    `etcdserverpb.${service}`
  ] as ServiceDefinition;
  return definition[name] as Method<Q, A>;
}
