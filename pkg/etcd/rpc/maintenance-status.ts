import type { StatusRequest, StatusResponse } from '../../generated/grpc/etcd.ts';
import { noMember } from '../raft/types.ts';
import { listAlarms } from '../server/state-machine.ts';
import { clusterVersion, type RpcMember } from './member.ts';

export async function maintenanceStatus(
  { server, version }: RpcMember,
  _request: StatusRequest,
): Promise<StatusResponse> {
  const { status, state } = server;
  const errors = listAlarms(state.alarms).map((alarm) => `memberID:${alarm.memberID} alarm:${alarm.alarm} `);
  if (status.leader === noMember) errors.unshift('etcdserver: no leader');
  return {
    header: server.header(),
    version,
    dbSize: state.store.databaseBytes,
    dbSizeInUse: state.store.databaseBytes,
    leader: status.leader.toString(),
    raftIndex: status.commit,
    raftTerm: status.term,
    raftAppliedIndex: server.appliedIndex,
    errors,
    ...(server.isLearner ? { isLearner: true } : {}),
    storageVersion: clusterVersion({ version }),
    downgradeInfo: {},
    dbSizeQuota: Math.min(server.options.limits.quotaBytes, Number.MAX_SAFE_INTEGER),
  };
}
