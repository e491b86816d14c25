import type { StatusRequest, StatusResponse } from '../../generated/grpc/etcd.ts';
import type { Endpoint } from './endpoints.ts';
import { method } from './wire.ts';

/** Asks one member for its version, its id and the leader's. */
export async function memberStatus(
  { calls }: Pick<Endpoint, 'calls'>,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<StatusResponse> {
  const { path, requestSerialize, responseDeserialize } = method<StatusRequest, StatusResponse>(
    'Maintenance',
    'Status',
    { ids: true },
  );
  return responseDeserialize(await calls.call({ path, request: requestSerialize({}), timeoutMs, signal }));
}
