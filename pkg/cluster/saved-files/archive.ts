/** Random access to the outer tar archive of a saved cluster, whose members can be gigabytes long. */
import { createReadStream } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import {
  paddedSize,
  parseTarHeader,
  tarBlockBytes,
  tarEnd,
  tarHeader,
  type TarHeader,
  tarPadding,
} from '../../base/archive/tar-header.ts';
import { damaged, saveAgain, SavedFileError, unreadable } from './saved-file-error.ts';

/** The position of one file in an archive. */
export interface Member {
  readonly name: string;
  readonly offset: number;
  readonly bytes: number;
}

/** Each layer of an image is one member. */
const membersMax = 100_000;
const textBytesMax = 16 * 2 ** 20;

/** Returns the type flag of a directory or a file. */
const typeOf = (name: string): string => (name.endsWith('/') ? '5' : '0');

function parseHeader(file: string, block: Buffer): TarHeader {
  try {
    return parseTarHeader(block);
  } catch (cause) {
    throw damaged(file, 'it has an invalid tar header', cause);
  }
}

/**
 * Lists an archive by reading only its headers. It may contain only files and directories with short, distinct names,
 * and directory names end with a slash. Throws a SavedFileError for anything else, and for a truncated file.
 */
export async function listArchive(file: string): Promise<readonly Member[]> {
  const fail = (cause: Error): never => {
    throw unreadable(file, cause);
  };
  const truncated = (): SavedFileError => new SavedFileError(`${file} is truncated`, saveAgain);
  const handle = await open(file).catch(fail);
  try {
    const { size: total } = await handle.stat();
    const members = new Map<string, Member>();
    const block = Buffer.alloc(tarBlockBytes);
    for (let at = 0, count = 0; count < membersMax; count++) {
      if ((await handle.read(block, 0, tarBlockBytes, at).catch(fail)).bytesRead < tarBlockBytes) throw truncated();
      if (block[0] === 0) return [...members.values()];
      const { name, type, size } = parseHeader(file, block);
      const offset = at + tarBlockBytes;
      if (offset + size > total) throw truncated();
      at = offset + paddedSize(size);
      // Other tar implementations add times and attributes in pax headers.
      if (type === 'x' || type === 'g') continue;
      if (type !== typeOf(name) || members.has(name))
        throw damaged(file, `its entry ${JSON.stringify(name)} is a link, a device or a duplicate`);
      members.set(name, { name, offset, bytes: size });
    }
    throw damaged(file, `it has more than ${membersMax} entries`);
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

/** Writes an archive that `listArchive` can read. It contains private keys, so only root can read its members. */
export async function writeArchive(handle: FileHandle, members: readonly NewMember[]): Promise<void> {
  // writeFile continues at the handle's position and, unlike write, never stops after a partial write.
  for (const member of members) {
    await handle.writeFile(tarHeader({ name: member.name, type: typeOf(member.name), size: member.bytes }));
    let written = 0;
    for await (const chunk of member.content()) {
      await handle.writeFile(chunk);
      written += chunk.length;
    }
    if (written !== member.bytes) throw new Error(`${member.name} changed while it was being archived`);
    await handle.writeFile(tarPadding(written));
  }
  await handle.writeFile(tarEnd());
}
