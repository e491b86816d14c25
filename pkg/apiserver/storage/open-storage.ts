import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/log.ts';
import { EtcdClient } from '../../etcd/client/etcd-client.ts';
import type { TlsOptions } from '../../etcd/client/member-calls.ts';
import { EtcdStorage } from './etcd-storage.ts';
import { defaultCacheLimits, type CacheLimits } from './resource-cache.ts';
import type { Encryption } from './encryption/encryption.ts';
import { createValueCodec, encryptedCodec, type StorageMediaType } from './value-codec.ts';
import { decodingWritesOnce } from './written-values.ts';

export interface StorageConfig {
  /** --etcd-servers */
  readonly endpoints: readonly string[];
  /** --etcd-cafile, --etcd-certfile, --etcd-keyfile: contents of the PEM files. */
  readonly tls?: TlsOptions;
  /** --storage-media-type: the format for writing; both formats can be read. */
  readonly mediaType: StorageMediaType;
  /** --etcd-prefix */
  readonly prefix?: string;
  /** --etcd-compaction-interval; 0: never. */
  readonly compactionIntervalMs?: number;
  readonly bookmarkIntervalMs?: number;
  readonly limits?: Partial<CacheLimits>;
  /** --encryption-provider-config; absent: values are not encrypted. */
  readonly encryption?: Encryption;
}

/**
 * Returns at once, without waiting for etcd: each call waits, and `health` returns the state. Closes itself when the
 * signal aborts; `close` waits for that to finish.
 */
export function openStorage(
  config: StorageConfig,
  { clock, logger, signal }: { readonly clock: Clock; readonly logger: Logger; readonly signal: AbortSignal },
): EtcdStorage {
  const client = new EtcdClient({
    endpoints: config.endpoints,
    ...(config.tls === undefined ? {} : { tls: config.tls }),
    clock,
    logger,
  });
  const plain = createValueCodec(config.mediaType);
  const codec = decodingWritesOnce(config.encryption === undefined ? plain : encryptedCodec(plain, config.encryption));
  const context = { client, codec, clock, logger, root: config.prefix ?? '/registry' };
  const storage = new EtcdStorage(context, {
    limits: { ...defaultCacheLimits, ...config.limits },
    compactionIntervalMs: config.compactionIntervalMs ?? 5 * 60_000,
    bookmarkIntervalMs: config.bookmarkIntervalMs ?? 60_000,
  });
  const close = (): void => {
    void storage.close();
  };
  if (signal.aborted) close();
  else signal.addEventListener('abort', close, { once: true });
  return storage;
}
