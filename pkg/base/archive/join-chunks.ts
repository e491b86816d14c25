/**
 * Joins the headers and small files of an archive into chunks of about `chunkBytes`, because each chunk costs a system
 * call or a message. A chunk that has at least an eighth of that size is not copied. If `chunks` throws, the chunks
 * before the error are still yielded.
 */
export async function* joinChunks(
  chunks: Iterable<Buffer> | AsyncIterable<Buffer>,
  chunkBytes: number,
): AsyncGenerator<Buffer> {
  const pending: Buffer[] = [];
  let pendingBytes = 0;
  function* flush(): Generator<Buffer> {
    pendingBytes = 0;
    if (pending.length > 0) yield Buffer.concat(pending.splice(0));
  }
  try {
    for await (const chunk of chunks) {
      if (chunk.length >= chunkBytes / 8) {
        yield* flush();
        yield chunk;
        continue;
      }
      pending.push(chunk);
      pendingBytes += chunk.length;
      if (pendingBytes >= chunkBytes) yield* flush();
    }
  } catch (err) {
    yield* flush();
    throw err;
  }
  yield* flush();
}
