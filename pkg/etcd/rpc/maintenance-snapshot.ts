import { createHash } from 'node:crypto';
import type { SnapshotResponse } from '../../generated/grpc/etcd.ts';
import type { CallHandler } from '../../transport/grpc/grpc-server.ts';
import { decodeMetaPage } from '../bbolt/page.ts';
import type { CallerCredentials } from './access.ts';
import { clusterVersion, type RpcMember } from './member.ts';
import type { Method } from './request.ts';
import { started, type RpcCount } from './rpc-counters.ts';
import { credentialsOf, serveToEnd } from './unary.ts';

/**
 * Sends the present state as a database that etcd's own tools can restore, followed by its SHA-256. Learners serve it
 * too. A slow client delays no other request, because the state is captured at the beginning of the call.
 */
export function snapshot(member: RpcMember, count: RpcCount, method: Method): CallHandler {
  return (call) => {
    const startedMs = started(count);
    const serve = async (): Promise<void> => {
      for await (const response of snapshotResponses(member, credentialsOf(call))) {
        if (call.isOver) return;
        count.sent++;
        await call.send(method.responseSerialize(response));
      }
    };
    return {
      message: () => {
        count.received++;
        serveToEnd(call, count, startedMs, serve(), (cause) =>
          member.server.options.logger.error({ err: cause }, 'sending a snapshot to a client failed'),
        );
      },
    };
  };
}

/** Yields the chunks of the database and finally their digest. */
export async function* snapshotResponses(
  member: RpcMember,
  credentials: CallerCredentials,
): AsyncGenerator<SnapshotResponse> {
  const { server, access, counters } = member;
  server.state.auth.checkAdmin(await access.callerOf(credentials));
  const beganMs = server.options.clock.monotonicMs();
  const state = server.captureState();
  const version = clusterVersion(member);
  const digest = createHash('sha256');
  let left: number | undefined;
  const response = (blob: Buffer): SnapshotResponse => ({
    blob,
    version,
    ...(left === undefined || left === 0 ? {} : { remaining_bytes: left }),
  });
  for await (const chunk of server.options.snapshots.format.database(state)) {
    left = (left ?? databaseBytes(chunk)) - chunk.length;
    digest.update(chunk);
    yield response(chunk);
  }
  yield response(digest.digest());
  counters.durations.onSnapshot((server.options.clock.monotonicMs() - beganMs) / 1000);
}

/** Reads the size of the database from the meta page in the first chunk. */
function databaseBytes(first: Buffer): number {
  const meta = decodeMetaPage(first);
  return meta instanceof Error ? 0 : meta.pageCount * meta.pageSize;
}
