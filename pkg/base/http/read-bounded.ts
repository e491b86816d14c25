/** Reads a stream to its end. Throws the error from `tooLarge` as soon as the stream exceeds `bytesMax`. */
export async function readBounded(
  stream: AsyncIterable<Uint8Array>,
  bytesMax: number,
  tooLarge = (): Error => new Error(`the body is larger than ${bytesMax} bytes`),
): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    bytes += chunk.length;
    if (bytes > bytesMax) throw tooLarge();
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
