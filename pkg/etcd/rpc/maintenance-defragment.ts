import type { DefragmentRequest, DefragmentResponse } from '../../generated/grpc/etcd.ts';
import type { RpcMember } from './member.ts';

/**
 * Has nothing to do: the store is in memory, compaction frees memory at once, and snapshot files have no free pages.
 */
export async function defragment({ counters }: RpcMember, _request: DefragmentRequest): Promise<DefragmentResponse> {
  counters.durations.onDefragment(0);
  return {};
}
