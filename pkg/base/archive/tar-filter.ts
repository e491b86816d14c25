import { paddedSize, paxHeader, tarBlockBytes, tarEnd, TarError, tarHeader } from './tar-header.ts';
import { Input, readEntry, shown, type ArchiveMember } from './tar-input.ts';

export interface TarRules {
  /** Leading path components to drop. */
  readonly stripComponents?: number;
  /** The limit on the total size of all entries: their stored data plus one block each. */
  readonly bytesMax?: number;
  /** Whether this relative, normalized path must be a regular file or a directory. */
  readonly mustBePlain?: (path: string) => boolean;
  /** Moves each entry to another relative path. The other rules apply to that one. */
  readonly rename?: (path: string) => string;
  /** Selects entries by their relative paths, before `rename`. */
  readonly includes?: (path: string, entry: ArchiveMember) => boolean;
  /** Set if the result is stored, and not extracted, so that its paths may have any length. */
  readonly isStored?: boolean;
}

/** Names of the links that shorten long paths. Remove them from the target directory after the extraction. */
export const shortcutPrefix = '.coxswain-shortcut-';

/** The memory limit for the tracked paths of symbolic links. */
const linkBytesMax = 256 * 2 ** 20;
/** Leaves room for a last component below PATH_MAX. */
const shortBytesMax = 3500;
/** Linux follows 40 links in one path. */
const shortcutsInPathMax = 39;
const passedRecords =
  /^(?:[amc]time|[ug]id|SCHILY\.(?:acl|xattr)\..*|RHT\.security\.selinux|GNU\.sparse\.(?:major|minor|realsize))$/s;

/**
 * Copies the data of a sparse file. tar trusts the sparse map over the header size, so a mismatch would make it parse
 * unchecked data as headers.
 */
async function* sparseData(input: Input, { name, size, records }: ArchiveMember): AsyncGenerator<Buffer> {
  const invalid = new TarError(`its sparse file ${shown(name)} is invalid`);
  if (records.get('GNU.sparse.major') !== '1' || records.get('GNU.sparse.minor') !== '0') throw invalid;
  let [left, text, index, count, dataBytes] = [paddedSize(size), '', 0, 0, 0];
  while (index <= 2 * count) {
    if (left === 0 || text.length > 20) throw invalid;
    const block = await input.read(tarBlockBytes);
    left -= tarBlockBytes;
    const lines = (text + block.toString('latin1')).split('\n');
    text = lines.pop() ?? '';
    // The number of regions, then the offset and the length of each.
    for (const line of lines) {
      if (index > 2 * count) break;
      if (!/^\d{1,19}$/.test(line)) throw invalid;
      if (index === 0) count = Number(line);
      else if (index % 2 === 0) dataBytes += paddedSize(Number(line));
      index++;
    }
    yield block;
  }
  if (dataBytes !== left) throw invalid;
  yield* input.stream(left);
}

type LinkTree = Map<string, LinkTree | 'link'>;

/** The symbolic links that the archive has created so far. */
class Links {
  readonly #root: LinkTree = new Map();
  #bytes = 0;

  /** Returns how many components of the path lead to a link; 0 if none does. */
  depthIn(parts: readonly string[]): number {
    let tree: LinkTree | 'link' | undefined = this.#root;
    for (const [index, part] of parts.entries()) {
      tree = tree.get(part);
      if (tree === 'link') return index + 1;
      if (tree === undefined) break;
    }
    return 0;
  }

  add(parts: readonly string[]): void {
    let tree = this.#root;
    for (const [index, part] of parts.entries()) {
      const known = tree.get(part);
      const next = index === parts.length - 1 ? 'link' : known instanceof Map ? known : (new Map() as LinkTree);
      this.#bytes += known === undefined ? part.length + 256 : 0;
      if (this.#bytes > linkBytesMax) throw new TarError('it has too many symbolic links');
      // Copy the string, because a slice would retain the whole header.
      tree.set(Buffer.from(part, 'latin1').toString('latin1'), next);
      if (next !== 'link') tree = next;
    }
  }
}

/**
 * tar cannot create a path longer than PATH_MAX. So it is first given a link to a deep directory, and extracts the rest
 * through that link.
 */
class Shortcuts {
  readonly #names = new Map<string, string>();
  /** Entries for new links, which must precede the entry that uses them. */
  readonly pending: Buffer[] = [];

  shorten(parts: readonly string[], entry: ArchiveMember): string {
    let [short, used] = ['', 0];
    for (const part of parts) {
      if (short.length > shortBytesMax) {
        if (++used > shortcutsInPathMax) throw new TarError(`its path ${shown(parts.join('/'))} is too long`);
        short = this.#names.get(short) ?? this.#add(short, entry);
      }
      short = short === '' ? part : `${short}/${part}`;
    }
    return short === '' ? '.' : short;
  }

  /** The link gets the owner of the entry that needs it, because an ordinary user cannot give a file to root. */
  #add(target: string, { block, records }: ArchiveMember): string {
    if (this.#names.size * shortBytesMax > linkBytesMax) throw new TarError('it has too many long paths');
    const name = `${shortcutPrefix}${this.#names.size}`;
    this.#names.set(target, name);
    const owner = [...records].filter(([key]) => key === 'uid' || key === 'gid');
    this.pending.push(paxHeader([...owner, ['linkpath', target]]), tarHeader({ name, type: '2', size: 0 }, block));
    return name;
  }
}

/** The character device 0:0, by which an overlay marks a deleted file. It cannot be opened. */
export const isWhiteout = ({ type, block }: ArchiveMember): boolean =>
  type === '3' && block.subarray(329, 345).every((byte) => [0, 0x20, 0x30].includes(byte));

function componentsOf(name: string, strip: number): readonly string[] {
  const parts = name.split('/').filter((part) => part !== '' && part !== '.');
  if (name.startsWith('/') || parts.includes('..') || parts[strip]?.startsWith(shortcutPrefix) === true)
    throw new TarError(`its path ${shown(name)} escapes the target directory`);
  return parts.slice(strip);
}

/**
 * Validates a tar stream before it reaches GNU tar, which restores what Node cannot: owners in a user namespace, ACLs,
 * extended attributes and devices. Throws TarError before an entry that is outside the target directory, is under a
 * symbolic link from the archive, or violates the rules. Headers are re-encoded, so that tar sees only validated data.
 */
export async function* filterTar(source: AsyncIterable<Buffer>, rules: TarRules = {}): AsyncGenerator<Buffer> {
  const { stripComponents = 0, bytesMax = Infinity, mustBePlain, rename, includes, isStored = false } = rules;
  const [input, links, shortcuts] = [new Input(source), new Links(), new Shortcuts()];
  const renamed = (parts: readonly string[]): readonly string[] =>
    rename === undefined ? parts : componentsOf(rename(parts.join('/')), 0);
  const written = (parts: readonly string[], entry: ArchiveMember): string =>
    isStored ? parts.join('/') : shortcuts.shorten(parts, entry);
  let bytes = 0;
  for (let entry = await readEntry(input); entry !== undefined; entry = await readEntry(input)) {
    const { type, name, size } = entry;
    bytes += tarBlockBytes + size;
    if (bytes > bytesMax) throw new TarError(`it unpacks to more than ${Math.ceil(bytesMax / 2 ** 20)} MiB`);
    const original = componentsOf(name, stripComponents);
    if (includes?.(original.join('/'), entry) === false) {
      await input.skip(paddedSize(size));
      continue;
    }
    const parts = renamed(original);
    if (parts.length === 0 && type === '5') continue;
    const target = type === '1' ? renamed(componentsOf(entry.linkName, stripComponents)) : [];
    const targetDepth = links.depthIn(target);
    if (links.depthIn(parts) > 0 || (targetDepth > 0 && targetDepth < target.length))
      throw new TarError(`its entry ${shown(name)} is under a symbolic link`);
    const isPlain = type === '0' || type === '5' || isWhiteout(entry);
    if (parts.length === 0 || (!isPlain && mustBePlain?.(parts.join('/')) === true))
      throw new TarError(`its entry ${shown(name)} is a link or device, but must be a file or directory`);
    // A hard link to a symbolic link is also a symbolic link.
    if (type === '2' || targetDepth > 0) links.add(parts);
    const isSparse = [...entry.records.keys()].some((key) => key.startsWith('GNU.sparse.'));
    const records = [...entry.records].filter(([key]) => passedRecords.test(key));
    records.push([isSparse ? 'GNU.sparse.name' : 'path', written(parts, entry)]);
    if (type === '1' || type === '2')
      records.push(['linkpath', type === '1' ? written(target, entry) : entry.linkName]);
    const header = tarHeader({ name: 'entry', type, size }, entry.block);
    yield Buffer.concat([...shortcuts.pending.splice(0), paxHeader(records), header]);
    yield* isSparse ? sparseData(input, entry) : input.stream(paddedSize(size));
  }
  await input.finish();
  yield tarEnd();
}
