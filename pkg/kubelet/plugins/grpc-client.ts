/** Loaded on first use, because most nodes have no plugins. */
import { Client, credentials } from '@grpc/grpc-js';
import { fromJSON, type MethodDefinition, type PackageDefinition, type ServiceDefinition } from '@grpc/proto-loader';
import { must } from '../../base/assert.ts';
import { loaderOptions } from '../../generated/grpc/wire.ts';

const definitions = new Map<object, PackageDefinition>();

/** `service` is a full name, such as `csi.v1.Node`. */
export function methodOf(descriptor: object, service: string, name: string): MethodDefinition<object, object> {
  const definition = definitions.get(descriptor) ?? fromJSON(descriptor, { ...loaderOptions, longs: Number });
  definitions.set(descriptor, definition);
  return must((definition[service] as ServiceDefinition | undefined)?.[name], `${service} has the method ${name}`);
}

export function socketClient(path: string): Client {
  return new Client(`unix:${path}`, credentials.createInsecure(), {
    // A shared connection could lead to an earlier plugin at the same path.
    'grpc.use_local_subchannel_pool': 1,
    'grpc.default_authority': 'localhost',
    'grpc.enable_http_proxy': 0,
    'grpc.enable_channelz': 0,
  });
}
