import immediate, { type Dirent } from 'node:fs';
import pooled from 'node:fs/promises';
import { attempt } from '../../base/errors.ts';

/** The file calls that write a volume. */
export interface VolumeFiles {
  mkdir(directory: string): Promise<void>;
  entries(directory: string): Promise<readonly Dirent[]>;
  writeFile(file: string, content: Buffer, mode: number): Promise<void>;
  chmod(file: string, mode: number): Promise<void>;
  chown(file: string, user: number, group: number): Promise<void>;
  lchown(link: string, user: number, group: number): Promise<void>;
  symlink(target: string, link: string): Promise<void>;
  readlink(link: string): Promise<string>;
  rename(from: string, to: string): Promise<void>;
  /** Does nothing if the file is missing. */
  removeFile(file: string): Promise<void>;
}

export const diskFiles: VolumeFiles = {
  mkdir: (directory) => pooled.mkdir(directory),
  entries: (directory) => pooled.readdir(directory, { withFileTypes: true }),
  writeFile: (file, content, mode) => pooled.writeFile(file, content, { mode }),
  chmod: (file, mode) => pooled.chmod(file, mode),
  chown: (file, user, group) => pooled.chown(file, user, group),
  lchown: (link, user, group) => pooled.lchown(link, user, group),
  symlink: (target, link) => pooled.symlink(target, link),
  readlink: (link) => pooled.readlink(link),
  rename: (from, to) => pooled.rename(from, to),
  removeFile: (file) => pooled.rm(file, { force: true }),
};

/** For a tmpfs. No disk is involved, and the thread pool would cost ten times as much as each call. */
export const memoryFiles: VolumeFiles = {
  mkdir: async (directory) => immediate.mkdirSync(directory),
  entries: async (directory) => immediate.readdirSync(directory, { withFileTypes: true }),
  writeFile: async (file, content, mode) => immediate.writeFileSync(file, content, { mode }),
  chmod: async (file, mode) => immediate.chmodSync(file, mode),
  chown: async (file, user, group) => immediate.chownSync(file, user, group),
  lchown: async (link, user, group) => immediate.lchownSync(link, user, group),
  symlink: async (target, link) => immediate.symlinkSync(target, link),
  readlink: async (link) => immediate.readlinkSync(link),
  rename: async (from, to) => immediate.renameSync(from, to),
  removeFile: async (file) => attempt(() => immediate.unlinkSync(file), 'ENOENT'),
};
