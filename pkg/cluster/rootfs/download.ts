import { open, rename, rm, type FileHandle } from 'node:fs/promises';
import path from 'node:path';
import { addAbortSignal } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { advice, setting } from '../../base/advice.ts';
import { Backoff, type BackoffOptions } from '../../base/backoff.ts';
import { errorCode, errorMessage } from '../../base/errors.ts';
import { SystemRandom } from '../../base/random.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { isFullDisk } from '../model/state/disk-full.ts';
import type { DownloadStore } from './download-store.ts';
import { HttpError, type HttpGet } from './http-get.ts';
import type { DebianFile } from './package-list.ts';
import { linkSignal, untilAborted } from '../../base/signals.ts';
import { hasDigest } from '../images/oci/oci.ts';

export interface RetryPolicy extends BackoffOptions {
  /** The number of consecutive attempts without progress after which a download fails. */
  readonly attempts: number;
  /** The time after which a silent connection is closed. */
  readonly timeoutMs: number;
}

/** Outlasts an outage of 15 seconds. */
export const defaultRetryPolicy: RetryPolicy = {
  attempts: 6,
  timeoutMs: 30_000,
  baseMs: 500,
  factor: 2,
  maxMs: 15_000,
  jitter: 0.25,
};

export interface DownloadOptions {
  readonly get: HttpGet;
  readonly retry: RetryPolicy;
  readonly store: DownloadStore;
  /** What the user can do about a server that fails. By default, it is advice for Debian's mirror. */
  readonly fix?: string;
  readonly onRetry?: (detail: string) => void;
  readonly signal?: AbortSignal | undefined;
}

/** Four times the size of the largest download. */
const maxFileBytes = 256 * 2 ** 20;
/** An attempt that gets this much further than all earlier ones has made progress. */
const progressBytes = 64 * 2 ** 10;

const isCertificateError = (cause: unknown): boolean =>
  /CERT|^UNABLE_TO_VERIFY_LEAF_SIGNATURE$/.test(errorCode(cause) ?? '');
function isTransient(cause: unknown): boolean {
  if (cause instanceof HttpError) return cause.isTransient;
  const isSetting = cause instanceof ClusterError || errorCode(cause) === 'ERR_INVALID_URL';
  return !isSetting && !isCertificateError(cause) && !isFullDisk(cause);
}

const debianFix =
  'check the network and run the command again, or set https_proxy, or set DEBIAN_MIRROR to a mirror that this host can reach';

export function downloadError(url: string, cause: unknown, serverFix = debianFix): ClusterError {
  if (cause instanceof ClusterError) return cause;
  // When all addresses of a name fail, the error has no message of its own.
  const reason = errorMessage(cause instanceof AggregateError ? cause.errors[0] : cause);
  const message = `cannot download ${url}: ${reason}`;
  if (isFullDisk(cause)) return new ClusterError('disk-full', message, 'check that the disk has 2 GB free', { cause });
  const fix = isCertificateError(cause)
    ? advice`if a proxy or the mirror has its own CA, pass it with ${setting('ca')} FILE; otherwise check the host's clock`
    : serverFix;
  return new ClusterError('command-failed', message, fix, { cause });
}

/** Appends the rest of a URL's content to a file. Returns false when the server does not have it. */
async function appendRest(url: string, file: FileHandle, { get, retry, signal }: DownloadOptions): Promise<boolean> {
  let { size } = await file.stat();
  signal?.throwIfAborted();
  const response = await untilAborted(get(url, { fromByte: size, timeoutMs: retry.timeoutMs }), signal);
  if (response === undefined) return false;
  if (signal !== undefined) addAbortSignal(signal, response);
  if (response.statusCode === 200 && size > 0) await file.truncate((size = 0));
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxFileBytes) throw new HttpError('the file is too large');
    await file.appendFile(chunk);
  }
  return true;
}

/**
 * Downloads a URL to `target`, once `verify` has accepted the file. Retries with backoff, and resumes interrupted
 * transfers. Returns false when the server does not have the file.
 */
export async function downloadUrl(
  url: string,
  target: string,
  verify: (file: string) => Promise<unknown>,
  options: DownloadOptions,
): Promise<boolean> {
  const [{ retry, onRetry }, partial] = [options, `${target}.new`];
  const backoff = new Backoff(retry, new SystemRandom());
  await rm(partial, { force: true });
  const file = await open(partial, 'a');
  // Node.js warns about a signal with more than ten listeners, and more downloads than that run at once.
  const { signal, unlink } = linkSignal(options.signal);
  const attempt = async (): Promise<boolean> => {
    if (!(await appendRest(url, file, { ...options, signal }))) return false;
    await verify(partial).catch(async (err: unknown) => {
      await file.truncate(0);
      throw err;
    });
    await rename(partial, target);
    return true;
  };
  try {
    for (let furthest = 0; ;)
      try {
        return await attempt();
      } catch (cause) {
        signal.throwIfAborted();
        const { size } = await file.stat();
        if (size >= furthest + progressBytes) backoff.reset();
        furthest = Math.max(furthest, size);
        if (!isTransient(cause) || backoff.failures + 1 >= retry.attempts) throw downloadError(url, cause, options.fix);
        onRetry?.(`retrying ${path.basename(target)}: ${errorMessage(cause)}`);
        const requestedMs = cause instanceof HttpError ? Math.min(cause.retryAfterMs, retry.maxMs) : 0;
        await sleep(Math.max(backoff.nextMs(), requestedMs), undefined, { signal });
      }
  } finally {
    unlink();
    await file.close();
    await rm(partial, { force: true });
  }
}

/** Provides a verified file of an archive in a directory. Returns false when the server does not have it. */
export async function download(
  base: string,
  { path: name, sha256 }: DebianFile,
  directory: string,
  options: DownloadOptions,
): Promise<boolean> {
  const target = path.join(directory, path.basename(name));
  if (await hasDigest(target, `sha256:${sha256}`)) return true;
  if ((await options.store.take(sha256, target)) && (await hasDigest(target, `sha256:${sha256}`))) return true;
  await rm(target, { force: true });
  const verify = async (file: string): Promise<void> => {
    if (!(await hasDigest(file, `sha256:${sha256}`))) throw new Error('the file has the wrong SHA-256 checksum');
  };
  if (!(await downloadUrl(`${base}/${name}`, target, verify, options))) return false;
  await options.store.keep(sha256, target);
  return true;
}
