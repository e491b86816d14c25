/**
 * A checkpoint has a directory for each pod that it has shut down, named by the pod's UID. Its file pod.json lists
 * `archives`. The first one is in 0.tar, the second in 1.tar, and so on. The file is written last.
 */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../base/errors.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import type { FileSetId } from '../contracts/rollback-calls.ts';

/** The archive of a container's root has the upper directory of its overlay, with whiteouts for deleted files. */
export const containerRoot = '/';
export const sharedMemory = '/dev/shm';

export interface SavedDirectory {
  /** Undefined for a directory that the pod's containers share. */
  readonly container?: string | undefined;
  /** `containerRoot`, the path of an image's volume, `sharedMemory`, or the name of a memory volume. */
  readonly name: string;
}

export interface SavedFile {
  /** In Latin-1. */
  readonly text: string;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

export interface SavedPod {
  readonly stoppedAtMs: number;
  readonly addresses: readonly string[];
  /** The TCP ports that the pod was listening on. */
  readonly ports: readonly number[];
  /** The host's ID for the pod's root user, if the pod has a user namespace. */
  readonly rootId?: number | undefined;
  /** The IDs of the images, by the names of the containers that were running. */
  readonly images: Readonly<Record<string, string>>;
  readonly archives: readonly SavedDirectory[];
  /** Those of the files hosts, hostname and resolv.conf in /etc that the pod has changed. */
  readonly networkFiles: Readonly<Record<string, SavedFile>>;
}

export function fileSetId(uid: string, container: string | undefined): FileSetId {
  return container === undefined ? uid : `${uid}/${container}`;
}

export function archivePath(directory: string, index: number): string {
  return path.join(directory, `${index}.tar`);
}

export async function readSavedPod(directory: string): Promise<SavedPod | undefined> {
  const text = await readFile(path.join(directory, 'pod.json'), 'utf8').catch(ignoreErrno('ENOENT'));
  return text === undefined ? undefined : (JSON.parse(text) as SavedPod);
}

export async function writeSavedPod(directory: string, saved: SavedPod): Promise<void> {
  await replaceFile(path.join(directory, 'pod.json'), JSON.stringify(saved));
}
