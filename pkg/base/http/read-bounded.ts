import { ByteCollector } from '../memory/byte-collector.ts';

/** Reads a stream to its end. Throws the error from `tooLarge` as soon as the stream exceeds `bytesMax`. */
export async function readBounded(
  stream: AsyncIterable<Uint8Array>,
  bytesMax: number,
  tooLarge = (): Error => new Error(`the body is larger than ${bytesMax} bytes`),
): Promise<Buffer> {
  const body = new ByteCollector();
  for await (const chunk of stream) {
    if (body.length + chunk.length > bytesMax) throw tooLarge();
    body.push(chunk);
  }
  return body.take();
}
