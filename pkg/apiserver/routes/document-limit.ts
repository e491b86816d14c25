/**
 * Limit of the cached OpenAPI documents of custom kinds, whose keys begin with `prefix`. Older documents are dropped
 * and built again on demand, which takes milliseconds.
 */
export const customBytesMax = 8 * 1024 * 1024;

export function dropOldest(documents: Map<string, { readonly body: Buffer }>, prefix: string, bytesMax: number): void {
  const counted = [...documents].filter(([key]) => key.startsWith(prefix));
  let bytes = counted.reduce((sum, [, { body }]) => sum + body.length, 0);
  for (const [key, { body }] of counted) {
    if (bytes <= bytesMax) return;
    documents.delete(key);
    bytes -= body.length;
  }
}
