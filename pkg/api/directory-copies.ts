/**
 * Copies of volume directories, made by the node's kubelet for snapshots and for PVCs whose data source is a snapshot
 * or another PVC. As with removals, a Node annotation requests the copy and then holds its result:
 *
 *   copy.coxswain.local/TARGET: SOURCE requested ──kubelet──> SOURCE done at 2026-01-02T03:04:05Z
 */
import { formatTime, parseTime } from './meta/time.ts';

const copyPrefix = 'copy.coxswain.local/';

/** The Node annotation that requests this directory from the kubelet. */
export const copyAnnotation = (target: string): string => `${copyPrefix}${target}`;

export type CopyState =
  | { readonly kind: 'requested' }
  /** `atMs` is when the copy completed, by the node's clock. */
  | { readonly kind: 'done'; readonly atMs: number }
  | { readonly kind: 'failed'; readonly message: string };

export interface DirectoryCopy {
  /** The name of the directory that is copied. */
  readonly source: string;
  readonly state: CopyState;
}

export function copyText({ source, state }: DirectoryCopy): string {
  switch (state.kind) {
    case 'requested':
      return `${source} requested`;
    case 'done':
      return `${source} done at ${formatTime(state.atMs)}`;
    case 'failed':
      return `${source} failed: ${state.message}`;
  }
}

function parseCopy(text: string): DirectoryCopy {
  const [, source = '', rest = ''] = /^(\S*) ?([^]*)$/.exec(text) ?? [];
  const atMs = rest.startsWith('done at ') ? parseTime(rest.slice('done at '.length)) : undefined;
  if (atMs !== undefined) return { source, state: { kind: 'done', atMs } };
  if (rest.startsWith('failed: ')) return { source, state: { kind: 'failed', message: rest.slice('failed: '.length) } };
  return { source, state: { kind: 'requested' } };
}

/** Returns the copies that a node makes or has made, by the name of the new directory. */
export function copiesOf(
  annotations: Readonly<Record<string, string>> | undefined,
): ReadonlyMap<string, DirectoryCopy> {
  return new Map(
    Object.entries(annotations ?? {}).flatMap(([key, value]) =>
      key.startsWith(copyPrefix) ? [[key.slice(copyPrefix.length), parseCopy(value)]] : [],
    ),
  );
}

/** Snapshot directories are next to the volume directories, so that the file system can share their blocks. */
export function isSnapshotDirectoryName(name: string): boolean {
  return /^snapshot-[0-9a-zA-Z][0-9a-zA-Z-]{0,62}$/.test(name);
}

/** A directory on one node. Its string form is a snapshot handle: HOSTNAME/DIRECTORY. */
export interface DirectoryLocation {
  /** The node's label kubernetes.io/hostname. */
  readonly hostname: string;
  readonly directory: string;
}

export const snapshotHandle = ({ hostname, directory }: DirectoryLocation): string => `${hostname}/${directory}`;

/** Returns undefined if the string is not a directory snapshot handle. */
export function parseSnapshotHandle(handle: string): DirectoryLocation | undefined {
  const [hostname = '', directory = '', ...more] = handle.split('/');
  return hostname !== '' && isSnapshotDirectoryName(directory) && more.length === 0
    ? { hostname, directory }
    : undefined;
}
