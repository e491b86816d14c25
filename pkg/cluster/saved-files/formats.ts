import { constants, gunzipSync } from 'node:zlib';

const stateFlag = '"coxswain control-plane --state FILE"';

const savedCluster = {
  title: 'a saved cluster',
  fix: `restore it with "coxswain create --from FILE" or withSavedCluster(), or serve its objects with ${stateFlag}`,
};

/** The formats of saved files, and how to open each of them. */
export const formats = {
  cluster: savedCluster,
  node: savedCluster,
  etcd: { title: 'an etcd snapshot', fix: `serve its objects with ${stateFlag}` },
  objects: { title: 'a JSON or YAML dump', fix: `serve its objects with ${stateFlag}, or use "kubectl apply -f FILE"` },
  recording: { title: 'a dashboard recording', fix: 'open it with "coxswain dashboard FILE"' },
  archive: { title: 'an archive', fix: 'decompress or extract it, then open the resulting file or directory' },
  unknown: { title: 'not a saved cluster', fix: 'use a file that "coxswain save" or saveTo() has written' },
} as const;

export type SavedFormat = keyof typeof formats;

/** A format that the first bytes of a file identify. */
export interface DetectedFormat {
  readonly format: SavedFormat;
  readonly title: string;
}

/** Enough for the first tar headers and the start of a manifest. */
export const headBytes = 8192;

const signatures: readonly (readonly [offset: number, hex: string, format: SavedFormat, title?: string])[] = [
  // bbolt's magic number, in the first page.
  [16, 'edda0ced', 'etcd'],
  [257, '7573746172', 'archive', 'a tar archive'],
  [0, '504b0304', 'archive', 'a zip archive'],
  [0, '28b52ffd', 'archive', 'compressed with zstd'],
  [0, 'fd377a585a00', 'archive', 'compressed with xz'],
  [4, '314159265359', 'archive', 'compressed with bzip2'],
];

export const isGzip = (bytes: Buffer): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b;

const detected = (format: SavedFormat, title: string = formats[format].title): DetectedFormat => ({ format, title });

function detectUncompressed(head: Buffer): DetectedFormat {
  const [, , format, title] =
    signatures.find(([at, hex]) => head.toString('hex', at, at + hex.length / 2) === hex) ?? [];
  // Dropping the zero bytes makes UTF-16 text match too.
  const text = head.toString('latin1').replaceAll('\0', '');
  if (title === 'a tar archive' && text.includes('manifest.json')) {
    const [, kind] = /"format": *"coxswain-(cluster|node)"/.exec(text) ?? [];
    if (kind === 'cluster' || kind === 'node') return detected(kind);
  }
  if (format !== undefined) return detected(format, title);
  if (/^\s*\{\s*"format":\s*"coxswain recording"/.test(text)) return detected('recording');
  return detected(/\b(apiVersion|kind)"?:/.test(text) ? 'objects' : 'unknown');
}

/** Identifies a file by its first `headBytes` bytes. Every format except the two tar formats may be gzipped. */
export function detectFormat(bytes: Buffer): DetectedFormat {
  const head = bytes.subarray(0, headBytes);
  if (!isGzip(head)) return detectUncompressed(head);
  let inner: DetectedFormat;
  try {
    inner = detectUncompressed(gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }).subarray(0, headBytes));
  } catch {
    return detected('unknown', 'a damaged gzip file');
  }
  if (inner.format !== 'cluster' && inner.format !== 'node') return inner;
  return { format: 'archive', title: `${inner.title}, compressed with gzip` };
}
