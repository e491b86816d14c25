import type { DowngradeRequest, DowngradeResponse } from '../../generated/grpc/etcd.ts';
import { EtcdError } from '../wire/errors.ts';
import type { RpcMember } from './member.ts';

/**
 * Validates a downgrade by one minor version, as upstream does. Enabling it is rejected, because no earlier version of
 * this server could use the data.
 */
export async function downgrade({ server, version }: RpcMember, request: DowngradeRequest): Promise<DowngradeResponse> {
  const action = request.action ?? 'VALIDATE';
  if (action !== 'VALIDATE' && action !== 'ENABLE' && action !== 'CANCEL') throw new EtcdError('unknownMethod');
  if (action === 'CANCEL') throw new EtcdError('noInflightDowngrade');
  await server.linearize();
  const target = /^(\d+)\.(\d+)(?:\.\d+)?$/.exec(request.version ?? '');
  if (target === null) throw new EtcdError('wrongDowngradeVersionFormat');
  const [major, minor] = version.split('.').map(Number);
  if (Number(target[1]) !== major || Number(target[2]) !== (minor ?? 0) - 1)
    throw new EtcdError('invalidDowngradeTargetVersion');
  if (action === 'ENABLE')
    throw new EtcdError(
      'unsupported',
      "downgrade enable: take a snapshot and restore it with the other version's etcdutl instead",
    );
  return { header: server.header(), version: `${major}.${minor}.0` };
}
