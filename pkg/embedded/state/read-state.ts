import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { readEtcdState } from './etcd-state.ts';
import { readManifestState, stateBytesMax } from './manifest-state.ts';
import type { SavedState } from '../../../pkg/embedded/state/saved-state.ts';

/** Every database of etcd has it in its first page. */
const databaseMark = Buffer.from([0xed, 0xda, 0x0c, 0xed]);
const markAt = 16;

/** Formats that must be unpacked first, with the offset and the first bytes that identify them. */
const archives = [
  ['a tar archive', 257, '7573746172'],
  ['a zip archive', 0, '504b0304'],
  ['compressed with zstd', 0, '28b52ffd'],
  ['compressed with xz', 0, 'fd377a585a00'],
  ['compressed with bzip2', 4, '314159265359'],
] as const;

function unpacked(name: string, file: Buffer): Buffer {
  let bytes = file;
  try {
    if (file[0] === 0x1f && file[1] === 0x8b) bytes = gunzipSync(file, { maxOutputLength: stateBytesMax });
  } catch (err) {
    throw new Error(`${name} is compressed with gzip and cannot be unpacked: ${errorMessage(err)}`);
  }
  const [format] = archives.find(([, at, mark]) => bytes.toString('hex', at, at + mark.length / 2) === mark) ?? [];
  if (format !== undefined) throw new Error(`${name} is ${format}: unpack it, then open the file or directory in it`);
  return bytes;
}

/** Reads a saved state from its bytes, whichever of the forms it has. Throws when it has none of them. */
export function readStateBytes(name: string, file: Buffer, nowMs: number): SavedState {
  const bytes = unpacked(name, file);
  const state = bytes.subarray(markAt, markAt + databaseMark.length).equals(databaseMark)
    ? readEtcdState(name, bytes)
    : readManifestState([{ name, bytes }], nowMs);
  return checked(name, state);
}

/** Reads a file, or the files of a folder that `kubectl cluster-info dump --output-directory` has written. */
export function readSavedState(file: string, nowMs: number): SavedState {
  if (!statSync(file).isDirectory()) return readStateBytes(file, readFileSync(file), nowMs);
  const names = readdirSync(file, { recursive: true, encoding: 'utf8' }).filter((name) => /\.(json|ya?ml)$/.test(name));
  const files = names.sort().map((name) => ({ name, bytes: readFileSync(path.join(file, name)) }));
  return checked(file, readManifestState(files, nowMs));
}

function checked(name: string, state: SavedState): SavedState {
  if (state.snapshot.size > 0) return state;
  const [first = 'it is empty'] = state.leftOut;
  throw new Error(`${name} has no objects of Kubernetes: ${first}`);
}
