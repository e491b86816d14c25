// Stores files in the cache of GitHub Actions. The URLs of uploads and downloads are secret, so no error quotes them.
import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream, mkdirSync, renameSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { isInstalled, optionally, print, run, runnerVariable } from './runner.mjs';

const requestMsMax = 30_000;
const transferMsMax = 600_000;
const compression = isInstalled('zstd') ? 'zstd -T0' : 'gzip';
const version = createHash('sha256').update(`coxswain ${compression} ${process.arch}`).digest('hex');

/** GitHub Enterprise Server has only the former version of the service. */
const hasService = () => Boolean(process.env['ACTIONS_RESULTS_URL'] && process.env['ACTIONS_CACHE_SERVICE_V2']);

/** @type {(url: string | URL, options: RequestInit, timeoutMs: number) => Promise<Response>} */
async function send(url, options, timeoutMs) {
  // This process blocks while commands run, so it would not notice that the server has closed an idle connection.
  const headers = { ...options.headers, connection: 'close' };
  const response = await fetch(url, { ...options, headers, signal: AbortSignal.timeout(timeoutMs) }).catch((err) => {
    throw new Error(`the cache service is not reachable (${err.cause?.code ?? err.name})`);
  });
  // Another job has stored the same key.
  if (response.ok || response.status === 409) return response;
  throw new Error(`the cache service responded with ${response.status}`);
}

/** @type {(method: string, fields: object) => Promise<Record<string, string>>} */
async function call(method, fields) {
  const url = new URL(
    `/twirp/github.actions.results.api.v1.CacheService/${method}`,
    process.env['ACTIONS_RESULTS_URL'],
  );
  const authorization = `Bearer ${runnerVariable('ACTIONS_RUNTIME_TOKEN')}`;
  const headers = { authorization, 'content-type': 'application/json' };
  const body = JSON.stringify({ ...fields, version });
  return (await send(url, { method: 'POST', headers, body }, requestMsMax)).json();
}

/** @type {(key: string, file: string) => Promise<boolean>} */
async function download(key, file) {
  const entry = await call('GetCacheEntryDownloadURL', { key });
  const url = entry['signed_download_url'] ?? entry['signedDownloadUrl'];
  if (!entry['ok'] || !url) return false;
  await pipeline((await send(url, {}, transferMsMax)).body, createWriteStream(file, { mode: 0o600 }));
  return true;
}

/** @type {(key: string, write: () => string) => Promise<void>} */
async function upload(key, write) {
  const entry = await call('CreateCacheEntry', { key });
  const url = entry['signed_upload_url'] ?? entry['signedUploadUrl'];
  if (!entry['ok'] || !url) return print(`Not caching ${key}: ${entry['message'] ?? 'another job does'}`);
  const file = write();
  const size = String(statSync(file).size);
  // From this version of Azure's API on, one request can have 5,000 MiB.
  const headers = { 'x-ms-blob-type': 'BlockBlob', 'x-ms-version': '2020-04-08', 'content-length': size };
  await send(url, { method: 'PUT', headers, body: createReadStream(file), duplex: 'half' }, transferMsMax);
  const { ok, message } = await call('FinalizeCacheEntryUpload', { key, size_bytes: size });
  if (!ok) throw new Error(message ?? 'the cache service rejected the upload');
  print(`Cached ${key}`);
}

/** @type {(key: string) => string} */
const archiveOf = (key) => path.join(runnerVariable('RUNNER_TEMP'), `${key}.archive`);

/**
 * Creates `directory` from the cache. Returns false if the cache does not have it.
 * @type {(key: string, directory: string) => Promise<boolean>}
 */
export async function restoreDirectory(key, directory) {
  const archive = archiveOf(key);
  const partial = `${directory}.partial`;
  const isRestored = await optionally(`restore ${key}`, async () => {
    if (!hasService() || !(await download(key, archive))) return false;
    mkdirSync(partial, { recursive: true, mode: 0o700 });
    run(['tar', '-I', compression, '-xpf', archive, '-C', partial]);
    renameSync(partial, directory);
    print(`Restored ${key}`);
    return true;
  });
  for (const leftover of [archive, partial]) rmSync(leftover, { recursive: true, force: true });
  return isRestored === true;
}

/**
 * `fill` is called first, unless the cache cannot take the directory.
 * @type {(key: string, directory: string, options?: { excluded?: readonly string[], fill?: () => void }) => Promise<void>}
 */
export async function saveDirectory(key, directory, { excluded = [], fill } = {}) {
  if (!hasService()) return print(`Not caching ${key}: this runner has no cache service`);
  const archive = archiveOf(key);
  const write = () => {
    fill?.();
    run([
      'tar',
      '-I',
      compression,
      '-cf',
      archive,
      '-C',
      directory,
      ...excluded.map((name) => `--exclude=./${name}`),
      '.',
    ]);
    return archive;
  };
  await optionally(`cache ${key}`, () => upload(key, write));
  rmSync(archive, { force: true });
}
