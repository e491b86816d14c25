import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Features } from '../../api/features/features.ts';
import { errorMessage } from '../../base/errors.ts';
import { detectFormat, isGzip } from '../../cluster/saved-files/formats.ts';
import { readPart } from '../../cluster/saved-files/node-file.ts';
import { openSavedFile, wrongFormat } from '../../cluster/saved-files/open-saved-file.ts';
import { describeFailure, SavedFileError } from '../../cluster/saved-files/saved-file-error.ts';
import { readEtcdState } from './etcd-state.ts';
import { readManifestState, stateBytesMax } from './manifest-state.ts';
import { unpackObjects } from './packed-objects.ts';
import type { SavedState } from './saved-state.ts';

function decompressed(name: string, bytes: Buffer): Buffer {
  try {
    return isGzip(bytes) ? gunzipSync(bytes, { maxOutputLength: stateBytesMax }) : bytes;
  } catch (cause) {
    throw new Error(`${name} is compressed with gzip and cannot be unpacked: ${errorMessage(cause)}`, { cause });
  }
}

function requireObjects(name: string, state: SavedState): SavedState {
  if (state.snapshot.size > 0) return state;
  const [first = 'it is empty'] = state.leftOut;
  throw new Error(`${name} has no Kubernetes objects: ${first}`);
}

/** Reads an etcd snapshot or a JSON or YAML dump, which may be gzipped. Throws for any other format. */
export function readStateBytes(name: string, content: Buffer, nowMs: number, features?: Features): SavedState {
  const bytes = decompressed(name, content);
  const found = detectFormat(bytes);
  if (found.format === 'etcd') return requireObjects(name, readEtcdState(name, bytes, features));
  // For text that is not recognized, the YAML parser reports the better error.
  if (found.format !== 'objects' && found.format !== 'unknown')
    throw new Error(describeFailure(wrongFormat(name, found)));
  return requireObjects(name, readManifestState([{ name, bytes }], nowMs, features));
}

/** Reads a dump, an etcd snapshot, or a directory from `kubectl cluster-info dump --output-directory`. */
export function readSavedState(file: string, nowMs: number, features?: Features): SavedState {
  if (!statSync(file).isDirectory()) return readStateBytes(file, readFileSync(file), nowMs, features);
  const names = readdirSync(file, { recursive: true, encoding: 'utf8' }).filter((name) => /\.(json|ya?ml)$/.test(name));
  const files = names.sort().map((name) => ({ name, bytes: readFileSync(path.join(file, name)) }));
  return requireObjects(file, readManifestState(files, nowMs, features));
}

/**
 * Reads the API objects of any saved file that has them, including the snapshots of clusters with containers.
 * `features` are those of the control plane that will serve the objects.
 */
export async function openState(file: string, nowMs: number, features?: Features): Promise<SavedState> {
  try {
    const saved = await openSavedFile(file, 'cluster', 'node', 'etcd', 'objects', 'unknown');
    if (saved.format === 'node') return unpackObjects(await readPart(saved, 'objects.json.gz'), nowMs, false, features);
    if (saved.format !== 'cluster') return readSavedState(file, nowMs, features);
    // Loaded on demand: it imports etcd's log reader and state machine.
    return await (await import('./cluster-state.ts')).readClusterState(saved, nowMs, features);
  } catch (err) {
    // With `err` as its cause, the error would be printed twice.
    throw err instanceof SavedFileError ? new Error(describeFailure(err)) : err;
  }
}
