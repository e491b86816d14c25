import { Client, credentials, type ServiceError } from '@grpc/grpc-js';
import type {
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  RangeRequest,
  RangeResponse,
} from '../../../pkg/generated/grpc/etcd.ts';
import { method, type Method } from '../../../pkg/etcd/client/wire.ts';

/** Lease IDs have 63 bits. The API server's etcd client does not decode them, so this function does. */

function call<Q, A>(
  address: string,
  { path, requestSerialize, responseDeserialize }: Method<Q, A>,
  request: Q,
): Promise<A> {
  const client = new Client(address, credentials.createInsecure());
  return new Promise<A>((resolve, reject) => {
    client.makeUnaryRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request,
      (err: ServiceError | null, answer?: A) => {
        if (err !== null) reject(err);
        else resolve(answer as A);
      },
    );
  }).finally(() => client.close());
}

/** Returns the id of the key's lease in decimal; 0 when it has none. */
export async function leaseOf(address: string, key: string): Promise<string> {
  const { kvs } = await call(address, method<RangeRequest, RangeResponse>('KV', 'Range'), {
    key: Buffer.from(key),
  });
  return String(kvs?.[0]?.lease ?? 0);
}

export async function grantedTtl(address: string, lease: string): Promise<number> {
  const answer = await call(
    address,
    method<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>('Lease', 'LeaseTimeToLive'),
    { ID: lease },
  );
  return Number(answer.grantedTTL ?? 0);
}
