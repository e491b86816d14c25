/**
 * A copy of the membership outside the log. Without it, a member that loses a part of its log could forget that others
 * have joined, and lead a second cluster. Releases up to 2.4.0 neither write nor read it.
 */
import path from 'node:path';
import { crc32 } from 'node:zlib';
import type { Logger } from '../../base/log.ts';
import type { Member } from '../snapshot/membership.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { replaceDurably } from '../wal/replace-file.ts';

export interface MembershipAt {
  /** The last applied entry. */
  readonly index: number;
  readonly members: readonly Member[];
  readonly removed: readonly bigint[];
}

interface StoredMembership {
  readonly format: number;
  readonly index: number;
  readonly members: readonly (Omit<Member, 'id'> & { readonly id: string })[];
  readonly removed: readonly string[];
}

const format = 1;

export function membershipFile(dataDirectory: string): string {
  return path.join(dataDirectory, 'member', 'membership');
}

/** Returns undefined if the file is missing, damaged or of a later format. The next start writes it again. */
export function readMembershipFile(files: FileSystem, dataDirectory: string): MembershipAt | undefined {
  const file = membershipFile(dataDirectory);
  if (!files.exists(file)) return undefined;
  const [json = '', checksum] = files.read(file).toString().split('\n');
  if (json === '' || checksum !== String(crc32(json))) return undefined;
  const stored = JSON.parse(json) as StoredMembership;
  if (stored.format !== format) return undefined;
  return {
    index: stored.index,
    members: stored.members.map((member) => ({ ...member, id: BigInt(`0x${member.id}`) })),
    removed: stored.removed.map((id) => BigInt(`0x${id}`)),
  };
}

function encode({ index, members, removed }: MembershipAt): Buffer {
  const stored: StoredMembership = {
    format,
    index,
    members: members.map((member) => ({ ...member, id: member.id.toString(16) })),
    removed: removed.map((id) => id.toString(16)),
  };
  const json = JSON.stringify(stored);
  return Buffer.from(`${json}\n${crc32(json)}\n`);
}

/** Writes the file in the background. A failure does not stop the member, whose log has the same facts. */
export class MembershipWriter {
  readonly #files: FileSystem;
  readonly #file: string;
  readonly #logger: Logger;
  #latest: MembershipAt | undefined;
  #writing = Promise.resolve();
  constructor(files: FileSystem, dataDirectory: string, logger: Logger) {
    this.#files = files;
    this.#file = membershipFile(dataDirectory);
    this.#logger = logger;
  }
  save(membership: MembershipAt): void {
    this.#latest = membership;
    this.#writing = this.#writing
      .then(() =>
        membership === this.#latest ? replaceDurably(this.#files, this.#file, encode(membership)) : undefined,
      )
      .catch((err: unknown) => this.#logger.warn({ err, file: this.#file }, 'failed to save a copy of the membership'));
  }
  flush(): Promise<void> {
    return this.#writing;
  }
}
