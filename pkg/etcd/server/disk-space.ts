import type { Clock } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { EtcdServer } from './etcd-server.ts';
import { fitsQuota } from './quota.ts';

/** How often creating the next segment is retried on a full disk. */
const retryMs = 5000;
/** How often the alarm is checked while the disk is full, and raised again if necessary. */
const checkMs = 500;

/**
 * Raises NOSPACE for this member while its disk has no space for the next WAL segment, and disarms it when space is
 * available again. The current segment has space for the alarm itself. This member rejects writes that need space as
 * soon as it detects the full disk (`checkQuota`), and all members do once the alarm is applied. A quota alarm stays
 * until it is disarmed manually, as in upstream. Rejects when the disk fails.
 */
export async function watchDiskSpace(
  server: EtcdServer,
  clock: Clock,
  { signal }: { readonly signal: AbortSignal },
): Promise<void> {
  const {
    logger,
    disk: { wal },
  } = server.options;
  let triedMs = clock.monotonicMs();
  let wasFull = false;
  /** The disk has space again, but its alarm is still active. */
  let isOver = false;
  let changing: Promise<void> | undefined;
  const change = (action: 'ACTIVATE' | 'DEACTIVATE'): void => {
    changing ??= changeAlarm(server, action).finally(() => {
      changing = undefined;
    });
  };
  const check = (): void => {
    if (wal.hasSpare) return;
    if (!wasFull)
      logger.error(
        { logBytes: wal.bytes },
        'the disk is full: no space for the next WAL segment; rejecting writes until space is freed',
      );
    wasFull = true;
    isOver = false;
    change('ACTIVATE');
  };
  let wake = (): void => undefined;
  const rest = (ms: number): Promise<void> =>
    new Promise((resolve) => {
      const timer = relaxed(clock).after(ms, resolve);
      wake = () => {
        timer.cancel();
        resolve();
      };
    });
  signal.addEventListener('abort', () => wake(), { once: true });
  wal.onFull(() => {
    check();
    wake();
  });
  // Any other alarm from before the start is that of the quota or of an administrator, and stays.
  void server.linearize().then(
    () => {
      isOver ||= wal.wasFullAtLastStop && !wasFull && hasAlarm(server);
      if (isOver) wake();
    },
    () => undefined,
  );
  while (!signal.aborted) {
    check();
    if (wasFull && clock.monotonicMs() - triedMs >= retryMs) {
      triedMs = clock.monotonicMs();
      isOver = await wal.ensureSpare();
      wasFull = !isOver;
      if (isOver) logger.info({ logBytes: wal.bytes }, 'disk space is available again');
    }
    if (isOver && hasQuota(server)) {
      if (hasAlarm(server)) change('DEACTIVATE');
      else isOver = false;
    }
    if (!signal.aborted) await rest(wasFull || isOver ? checkMs : retryMs);
  }
  wal.onFull(() => undefined);
  await changing;
}

function hasAlarm({ state, memberId }: EtcdServer): boolean {
  return state.alarms.has(`${memberId}/NOSPACE`);
}

/** Returns true when the quota allows any request, so it cannot be the cause of the alarm. */
function hasQuota(server: EtcdServer): boolean {
  return fitsQuota(server, server.options.limits.requestBytesMax);
}

/** Raises or disarms this member's alarm, unless it is already in that state. */
async function changeAlarm(server: EtcdServer, action: 'ACTIVATE' | 'DEACTIVATE'): Promise<void> {
  if (hasAlarm(server) === (action === 'ACTIVATE')) return;
  try {
    await server.propose({ alarm: { action, alarm: 'NOSPACE', memberID: server.memberId.toString() } });
  } catch (err) {
    server.options.logger.warn({ err: errorMessage(err) }, 'the NOSPACE alarm could not be changed yet; retrying');
  }
}
