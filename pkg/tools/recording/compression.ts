/**
 * The size limit after decompression: more than an hour of any cluster's changes, and less than a browser tab can hold.
 */
const textBytesMax = 400 * 1024 * 1024;

const gzipMark = [0x1f, 0x8b];

/** Compresses with the Streams API, which works in both browsers and Node.js. */
export async function compressRecording(text: string): Promise<Uint8Array> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('gzip'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** Returns the text of a recording, which may already be decompressed. Rejects if it exceeds the size limit. */
export async function decompressRecording(bytes: Uint8Array<ArrayBuffer>): Promise<string> {
  if (!gzipMark.every((byte, at) => bytes[at] === byte)) return new TextDecoder().decode(bytes);
  const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')).getReader();
  const decoder = new TextDecoder();
  let [text, length] = ['', 0];
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    length += part.value.length;
    if (length > textBytesMax) {
      await reader.cancel();
      throw new RangeError(`the recording exceeds the limit of ${textBytesMax / 1024 / 1024} MB`);
    }
    text += decoder.decode(part.value, { stream: true });
  }
  return text + decoder.decode();
}
