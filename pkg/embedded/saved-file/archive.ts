import { createReadStream } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import {
  isTarHeader,
  paddedSize,
  parseTarHeader,
  tarBlockBytes,
  tarEnd,
  TarError,
  tarHeader,
  tarPadding,
} from '../../base/tar-header.ts';
import { ClusterError } from '../../cluster/cluster-error.ts';

/** One file in an archive: where its bytes lie. */
export interface Member {
  readonly name: string;
  readonly offset: number;
  readonly bytes: number;
}

/** Each layer of an image is one member. */
const membersMax = 100_000;
const textBytesMax = 16 * 2 ** 20;
const saveAgain = 'copy it again, or save the cluster again';

/** Returns the error for a saved cluster that cannot be opened. `why` is a clause: "it has no disks". */
export function damaged(file: string, why: string, cause?: unknown): ClusterError {
  return new ClusterError('bad-file', `${file} is damaged: ${why}`, saveAgain, { cause });
}

/**
 * Lists the outer archive of a saved cluster by its headers alone. It has only files and directories, with short and
 * distinct names; those of directories end with a slash. Throws for anything else, and for a truncated file.
 */
export async function listArchive(file: string): Promise<readonly Member[]> {
  const unreadable = (cause: Error): never => {
    throw new ClusterError('bad-file', `${file} cannot be read: ${cause.message}`, 'name an existing file', { cause });
  };
  const handle = await open(file).catch(unreadable);
  try {
    const { size: total } = await handle.stat();
    const members = new Map<string, Member>();
    const block = Buffer.alloc(tarBlockBytes);
    for (let at = 0, count = 0; count < membersMax; count++) {
      const cutOff = (await handle.read(block, 0, tarBlockBytes, at).catch(unreadable)).bytesRead < tarBlockBytes;
      if (at === 0 && (cutOff || !isTarHeader(block)))
        throw new ClusterError(
          'bad-file',
          `${file} has no saved cluster`,
          'name a file that "coxswain save" has written',
        );
      if (!cutOff && block[0] === 0) return [...members.values()];
      const { name = '', type = '', size = Infinity } = cutOff ? {} : parseTarHeader(block);
      const offset = at + tarBlockBytes;
      if (offset + size > total)
        throw new ClusterError('bad-file', `${file} is cut off: its end is missing`, saveAgain);
      at = offset + paddedSize(size);
      // Times and attributes, which another tar has added.
      if (type === 'x' || type === 'g') continue;
      if (type !== (name.endsWith('/') ? '5' : '0') || members.has(name))
        throw damaged(file, `its entry ${JSON.stringify(name)} is a link, a device or a duplicate`);
      members.set(name, { name, offset, bytes: size });
    }
    throw damaged(file, `it has more than ${membersMax} entries`);
  } catch (err) {
    throw err instanceof TarError ? damaged(file, err.message) : err;
  } finally {
    await handle.close();
  }
}

export function memberStream(file: string, { offset, bytes }: Member): Readable {
  if (bytes === 0) return Readable.from([]);
  return createReadStream(file, { start: offset, end: offset + bytes - 1, highWaterMark: 2 ** 20 });
}

/** Returns the text of a small member. */
export async function readMember(file: string, member: Member): Promise<string> {
  if (member.bytes > textBytesMax) throw damaged(file, `its ${member.name} has ${member.bytes} bytes`);
  return (await buffer(memberStream(file, member))).toString('utf8');
}

export interface NewMember {
  /** Ends with a slash for a directory. */
  readonly name: string;
  readonly bytes: number;
  readonly content: () => Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
}

export function bufferMember(name: string, ...chunks: readonly Uint8Array[]): NewMember {
  return { name, bytes: chunks.reduce((sum, { length }) => sum + length, 0), content: () => chunks };
}

/** Writes the archive that `listArchive` reads. */
export async function writeArchive(handle: FileHandle, members: readonly NewMember[]): Promise<void> {
  // writeFile continues at the handle's position, and unlike write it does not stop after a part.
  for (const { name, bytes, content } of members) {
    await handle.writeFile(tarHeader({ name, type: name.endsWith('/') ? '5' : '0', size: bytes }));
    let written = 0;
    for await (const chunk of content()) {
      await handle.writeFile(chunk);
      written += chunk.length;
    }
    if (written !== bytes) throw new Error(`${name} changed while it was being archived`);
    await handle.writeFile(tarPadding(bytes));
  }
  await handle.writeFile(tarEnd());
}
