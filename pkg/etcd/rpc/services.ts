import { must } from '../../base/assert.ts';
import type { CallHandler, GrpcServer } from '../../transport/grpc/grpc-server.ts';
import { serviceDefinition } from '../wire/codec.ts';
import { leaseKeepAlive } from './lease-keep-alive.ts';
import { snapshot } from './maintenance-snapshot.ts';
import type { RpcMember } from './member.ts';
import { encodedMethods } from './methods.ts';
import { raftState, raftStateMethod } from './raft-state.ts';
import type { Method } from './request.ts';
import type { UnaryMethods } from './restricted.ts';
import type { RpcCount } from './rpc-counters.ts';
import { clientUnary, type UnaryRpc } from './unary.ts';
import { watch } from './watch.ts';

type Streaming = (member: RpcMember, count: RpcCount, method: Method) => CallHandler;

/** By service, then by method. */
export type StreamingMethods = Readonly<Record<string, Readonly<Record<string, Streaming>>>>;

/** The services of a client port. */
export interface ClientMethods {
  readonly unary: UnaryMethods;
  readonly streaming: StreamingMethods;
}

export const storeStreams: StreamingMethods = {
  'etcdserverpb.Watch': { Watch: watch },
  'etcdserverpb.Lease': { LeaseKeepAlive: leaseKeepAlive },
  'etcdserverpb.Maintenance': { Snapshot: snapshot },
};

/** Adds the gRPC services of the client port. Throws when a method of the protocol has no handler. */
export function addClientServices(server: GrpcServer, member: RpcMember, methods: ClientMethods): void {
  for (const service of new Set([...Object.keys(methods.unary), ...Object.keys(methods.streaming)])) {
    for (const [name, method] of Object.entries(serviceDefinition(service)))
      server.handle(method.path, handlerOf(member, methods, service, name, method));
  }
  const count = member.counters.count('unary', 'coxswain.Raft', 'State');
  server.handle(raftStateMethod.path, clientUnary(member, count, raftState, raftStateMethod));
}

function handlerOf(
  member: RpcMember,
  { unary, streaming }: ClientMethods,
  service: string,
  name: string,
  method: Method,
): CallHandler {
  if (!method.requestStream && !method.responseStream) {
    const rpc = encodedMethods[service]?.[name] ?? unary[service]?.[name];
    return clientUnary(
      member,
      member.counters.count('unary', service, name),
      must(rpc, `a handler for ${service}/${name}`) as UnaryRpc<unknown, unknown>,
      method,
    );
  }
  const stream = must(streaming[service]?.[name], `a handler for ${service}/${name}`);
  const serve = stream(
    member,
    member.counters.count(method.requestStream ? 'bidi_stream' : 'server_stream', service, name),
    method,
  );
  return (call) => {
    member.counters.countClient('stream', call.header('client-api-version'));
    return serve(call);
  };
}
