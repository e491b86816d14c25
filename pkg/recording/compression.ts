/** What a page may unpack: more than any cluster writes in an hour, and less than a tab can hold. */
const textBytesMax = 400 * 1024 * 1024;

const gzipMark = [0x1f, 0x8b];

/** The bytes of a file, compressed. Browsers and Node have the same streams for it. */
export async function compressRecording(text: string): Promise<Uint8Array> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('gzip'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** The text of a file; also of one that a server or a person has unpacked. Rejects for one that is too large. */
export async function decompressRecording(bytes: Uint8Array<ArrayBuffer>): Promise<string> {
  if (!gzipMark.every((byte, at) => bytes[at] === byte)) return new TextDecoder().decode(bytes);
  const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')).getReader();
  const decoder = new TextDecoder();
  let [text, length] = ['', 0];
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    length += part.value.length;
    if (length > textBytesMax) {
      await reader.cancel();
      throw new RangeError(`a recording of more than ${textBytesMax / 1024 / 1024} MB cannot be opened`);
    }
    text += decoder.decode(part.value, { stream: true });
  }
  return text + decoder.decode();
}
