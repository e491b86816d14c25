/**
 * Copies of volume directories, made by the node's kubelet for snapshots and for PVCs whose data source is a snapshot
 * or another PVC. As with removals, a Node annotation requests the copy and then holds its result:
 *
 *   copy.coxswain.local/TARGET: SOURCE requested ──kubelet──> SOURCE done at 2026-01-02T03:04:05Z
 */
import { formatTime, parseTime } from './meta/time.ts';

const copyPrefix = 'copy.coxswain.local/';
const sharedSuffix = ':shared';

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
  /** Set if the copy goes to the volumes that the nodes share. The annotation then has `SOURCE:shared`. */
  readonly isShared?: true | undefined;
  readonly state: CopyState;
}

export function copyText({ source: directory, isShared, state }: DirectoryCopy): string {
  const source = isShared ? `${directory}${sharedSuffix}` : directory;
  switch (state.kind) {
    case 'requested':
      return `${source} requested`;
    case 'done':
      return `${source} done at ${formatTime(state.atMs)}`;
    case 'failed':
      return `${source} failed: ${state.message}`;
  }
}

function parseCopyState(text: string): CopyState {
  const atMs = text.startsWith('done at ') ? parseTime(text.slice('done at '.length)) : undefined;
  if (atMs !== undefined) return { kind: 'done', atMs };
  return text.startsWith('failed: ')
    ? { kind: 'failed', message: text.slice('failed: '.length) }
    : { kind: 'requested' };
}

function parseCopy(text: string): DirectoryCopy {
  const [, source = '', rest = ''] = /^(\S*) ?([^]*)$/.exec(text) ?? [];
  const state = parseCopyState(rest);
  if (!source.endsWith(sharedSuffix)) return { source, state };
  return { source: source.slice(0, -sharedSuffix.length), isShared: true, state };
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
