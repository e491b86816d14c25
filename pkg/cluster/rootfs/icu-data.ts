/**
 * What Node.js's own small-icu builds leave out too: languages other than English, dictionaries and transliteration.
 * Time zones, collation and Unicode properties stay.
 */
const unusedItems = /\/(?!en[._])[a-z]{2,3}(_[A-Z\d_]\w*)?\.res$|\.dict$|\/translit\//;
/** Larger converters are those of East Asian character sets. */
const maxConverterBytes = 32 * 1024;

/**
 * Removes unused items from the archive in libicudata, in place. The file keeps its size, because it is a shared
 * library. Returns the range that now holds only zeros, or undefined for an unknown format.
 */
export function trimIcuData(library: Buffer): readonly [start: number, end: number] | undefined {
  const header = library.indexOf('CmnD') - 12;
  if (header < 0 || library.readUInt16BE(header + 2) !== 0xda27) return undefined;
  // The table has a count, and the offsets of each item's name and content, sorted by name.
  const table = header + library.readUInt16LE(header);
  const offsetAt = (index: number, field: number): number =>
    table + library.readUInt32LE(table + 4 + 8 * index + field);
  const last = library.readUInt32LE(table) - 1;
  // The size of the last item is not recorded, so it stays where it is.
  const lastEntry = Buffer.from(library.subarray(table + 4 + 8 * last, table + 12 + 8 * last));
  const end = offsetAt(last, 4);
  const items = Array.from({ length: last }, (_, index) => ({
    name: offsetAt(index, 0),
    content: library.subarray(offsetAt(index, 4), offsetAt(index + 1, 4)),
  }));
  const kept = items.filter(({ name, content }) => {
    const text = library.toString('latin1', name, library.indexOf(0, name));
    return !unusedItems.test(text) && !(text.endsWith('.cnv') && content.length > maxConverterBytes);
  });
  let at = offsetAt(0, 4);
  for (const [index, { name, content }] of kept.entries()) {
    library.writeUInt32LE(name - table, table + 4 + 8 * index);
    library.writeUInt32LE(at - table, table + 8 + 8 * index);
    at += content.copy(library, at);
  }
  lastEntry.copy(library, table + 4 + 8 * kept.length);
  library.writeUInt32LE(kept.length + 1, table);
  library.fill(0, at, end);
  return [at, end];
}
