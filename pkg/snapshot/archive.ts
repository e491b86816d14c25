/** Random access to the outer tar archive of a saved cluster, whose members can be gigabytes long. */
import { createReadStream } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { Header } from 'tar/header';
import { damaged, saveAgain, SavedFileError, unreadable } from './saved-file-error.ts';

/** The position of one file in an archive. */
export interface Member {
  readonly name: string;
  readonly offset: number;
  readonly bytes: number;
}

const blockBytes = 512;
/** Each layer of an image is one member. */
const membersMax = 100_000;
const textBytesMax = 16 * 2 ** 20;

const paddingBytes = (bytes: number): number => (blockBytes - (bytes % blockBytes)) % blockBytes;

function parseHeader(
  file: string,
  block: Buffer,
): { readonly name: string; readonly type: string; readonly size: number } {
  try {
    const { cksumValid, path: name = '', type, size = -1 } = new Header(block);
    if (cksumValid && Number.isSafeInteger(size) && size >= 0) return { name, type, size };
  } catch (cause) {
    throw damaged(file, 'it has an invalid tar header', cause);
  }
  throw damaged(file, 'it has an invalid tar header');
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
    const block = Buffer.alloc(blockBytes);
    for (let at = 0, count = 0; count < membersMax; count++) {
      if ((await handle.read(block, 0, blockBytes, at).catch(fail)).bytesRead < blockBytes) throw truncated();
      if (block[0] === 0) return [...members.values()];
      const { name, type, size } = parseHeader(file, block);
      const offset = at + blockBytes;
      if (offset + size > total) throw truncated();
      at = offset + size + paddingBytes(size);
      // Other tar implementations add times and attributes in pax headers.
      if (type === 'ExtendedHeader' || type === 'GlobalExtendedHeader') continue;
      if (type !== (name.endsWith('/') ? 'Directory' : 'File') || members.has(name))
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

/** The archive contains private keys, so an extracted member is readable only by its owner. */
function encodeHeader({ name, bytes }: NewMember): Buffer {
  const [type, mode] = name.endsWith('/') ? (['Directory', 0o700] as const) : (['File', 0o600] as const);
  const block = Buffer.alloc(blockBytes);
  // A size of 8 GiB or more is encoded in base 256, which needs no pax header.
  new Header({ path: name, type, mode, size: bytes, uid: 0, gid: 0, mtime: new Date(0) }).encode(block);
  return block;
}

/** Writes an archive that `listArchive` can read. */
export async function writeArchive(handle: FileHandle, members: readonly NewMember[]): Promise<void> {
  // writeFile continues at the handle's position and, unlike write, never stops after a partial write.
  for (const member of members) {
    await handle.writeFile(encodeHeader(member));
    let written = 0;
    for await (const chunk of member.content()) {
      await handle.writeFile(chunk);
      written += chunk.length;
    }
    if (written !== member.bytes) throw new Error(`${member.name} changed while it was being archived`);
    await handle.writeFile(Buffer.alloc(paddingBytes(written)));
  }
  await handle.writeFile(Buffer.alloc(2 * blockBytes));
}
