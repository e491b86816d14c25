import { EtcdError } from '../../etcd/client/errors.ts';
import { StorageError } from './storage.ts';

/** Converts an error of the etcd client to a StorageError, and returns any other error unchanged. */
export function toStorageError(err: unknown): unknown {
  if (!(err instanceof EtcdError)) return err;
  switch (err.code) {
    case 'compacted':
      return new StorageError('compacted', err.message, { cause: err });
    case 'futureRevision':
      return new StorageError('tooNew', err.message, { cause: err });
    case 'tooLarge':
      return new StorageError('tooLarge', err.message, { cause: err });
    // Use etcd's own timeout message, which clients recognize, whichever side timed out.
    case 'timeout':
      return new StorageError('unavailable', 'etcdserver: request timed out', { cause: err });
    case 'unavailable':
    case 'cancelled':
    case 'noSpace':
    case 'leaseNotFound':
    case 'denied':
    case 'invalid':
    case 'other':
      return new StorageError('unavailable', err.message, { cause: err });
  }
}

export async function withStorageErrors<T>(result: Promise<T>): Promise<T> {
  try {
    return await result;
  } catch (err) {
    throw toStorageError(err);
  }
}
