/**
 * Copies of claims' folders, which the kubelet of their node makes: for snapshots, and for claims that start with the
 * data of a snapshot or of another claim. As for a removal, an annotation of the Node asks for one and then has how it
 * went:
 *
 *   copy.coxswain.local/TARGET: SOURCE requested ──kubelet──> SOURCE done at 2026-01-02T03:04:05Z
 */
import { formatTime, parseTime } from './meta/time.ts';

const copyPrefix = 'copy.coxswain.local/';

/** The annotation of a Node that asks its kubelet to make this folder. */
export const copyAnnotation = (target: string): string => `${copyPrefix}${target}`;

export type CopyState =
  | { readonly kind: 'requested' }
  /** `atMs` is the moment in which the copy was complete, by the node's clock. */
  | { readonly kind: 'done'; readonly atMs: number }
  | { readonly kind: 'failed'; readonly message: string };

export interface FolderCopy {
  /** The name of the folder that is copied. */
  readonly source: string;
  readonly state: CopyState;
}

export function copyText({ source, state }: FolderCopy): string {
  switch (state.kind) {
    case 'requested':
      return `${source} requested`;
    case 'done':
      return `${source} done at ${formatTime(state.atMs)}`;
    case 'failed':
      return `${source} failed: ${state.message}`;
  }
}

function parseCopy(text: string): FolderCopy {
  const [, source = '', rest = ''] = /^(\S*) ?([^]*)$/.exec(text) ?? [];
  const atMs = rest.startsWith('done at ') ? parseTime(rest.slice('done at '.length)) : undefined;
  if (atMs !== undefined) return { source, state: { kind: 'done', atMs } };
  if (rest.startsWith('failed: ')) return { source, state: { kind: 'failed', message: rest.slice('failed: '.length) } };
  return { source, state: { kind: 'requested' } };
}

/** Returns the copies that a node makes or has made, by the name of the new folder. */
export function copiesOf(annotations: Readonly<Record<string, string>> | undefined): ReadonlyMap<string, FolderCopy> {
  return new Map(
    Object.entries(annotations ?? {}).flatMap(([key, value]) =>
      key.startsWith(copyPrefix) ? [[key.slice(copyPrefix.length), parseCopy(value)]] : [],
    ),
  );
}

/** The folder of a snapshot lies beside those of the claims, so that a file system may share their blocks. */
export function isSnapshotFolderName(name: string): boolean {
  return /^snapshot-[0-9a-zA-Z][0-9a-zA-Z-]{0,62}$/.test(name);
}

/** A folder on one node. As text it is the handle of a snapshot: HOSTNAME/FOLDER. */
export interface FolderPlace {
  /** The node's label kubernetes.io/hostname. */
  readonly hostname: string;
  readonly folder: string;
}

export const snapshotHandle = ({ hostname, folder }: FolderPlace): string => `${hostname}/${folder}`;

/** Returns undefined if the text is not the handle of a folder's snapshot. */
export function parseSnapshotHandle(handle: string): FolderPlace | undefined {
  const [hostname = '', folder = '', ...more] = handle.split('/');
  return hostname !== '' && isSnapshotFolderName(folder) && more.length === 0 ? { hostname, folder } : undefined;
}
