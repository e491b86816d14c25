import { Client, type ChannelCredentials } from '@grpc/grpc-js';
import { grpcTarget } from '../url-address.ts';
import { peerMessageBytesMax } from '../wire/definitions.ts';

/** Creates a gRPC client with its own connection to another member. Like Raft's connections, it uses no proxy. */
export function createPeerClient(url: string, credentials: ChannelCredentials): Client {
  return new Client(grpcTarget(url), credentials, {
    'grpc.max_receive_message_length': peerMessageBytesMax,
    'grpc.max_send_message_length': peerMessageBytesMax,
    'grpc.enable_http_proxy': 0,
    'grpc.enable_retries': 0,
    'grpc.use_local_subchannel_pool': 1,
  });
}
