/**
 * Edits the file that `node --build-snapshot` writes. It has a magic number, a type, metadata, V8's heap and Node's own
 * state, and it ends with the code cache of the built-in modules. See SnapshotData::ToBlob in Node.js.
 */
const magic = 0x143da19;
const [typeOffset, defaultType] = [4, 0];

interface CachedModule {
  readonly id: string;
  readonly entry: Buffer;
}

/** Returns the list of modules at `start`, or undefined unless one begins there and ends with the file. */
function readCodeCache(snapshot: Buffer, start: number): readonly CachedModule[] | undefined {
  const sizeAt = (at: number): number =>
    at + 8 <= snapshot.length && snapshot.readUInt32LE(at + 4) === 0 ? snapshot.readUInt32LE(at) : Infinity;
  const count = sizeAt(start);
  if (count === 0 || count > 10_000) return undefined;
  const modules: CachedModule[] = [];
  let at = start + 8;
  while (modules.length < count) {
    const idEnd = at + 8 + sizeAt(at);
    const end = idEnd + 8 + sizeAt(idEnd);
    if (idEnd === at + 8 || idEnd > at + 256 || end > snapshot.length) return undefined;
    modules.push({ id: snapshot.toString('latin1', at + 8, idEnd), entry: snapshot.subarray(at, end) });
    at = end;
  }
  return at === snapshot.length ? modules : undefined;
}

/**
 * Returns a copy with the code cache of only some modules, because every process keeps the whole file in memory. The
 * copy has the type of the snapshot that nodejs.org embeds, which Node.js accepts with any heap flags. Returns
 * undefined for an unknown format.
 */
export function asDefaultSnapshot(snapshot: Buffer, keeps: (id: string) => boolean): Buffer | undefined {
  if (snapshot.length < 8 || snapshot.readUInt32LE(0) !== magic) return undefined;
  for (let start = typeOffset + 1; start < snapshot.length; start++) {
    const kept = readCodeCache(snapshot, start)?.filter(({ id }) => keeps(id));
    if (kept === undefined) continue;
    const result = Buffer.concat([snapshot.subarray(0, start + 8), ...kept.map(({ entry }) => entry)]);
    result.writeUInt8(defaultType, typeOffset);
    result.writeUInt32LE(kept.length, start);
    return result;
  }
  return undefined;
}
