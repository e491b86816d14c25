import type { BrowserState } from './saved-state.ts';

/** Format version prefix. Later versions must keep reading this format. */
const format = '1.';

/** Limits the decompressed size, because a short link can expand to a very large text. */
const textBytesMax = 32 * 1024 * 1024;

/** Encodes the state for use in a URL. */
export async function packLink(state: BrowserState): Promise<string> {
  const stream = new Blob([JSON.stringify(state)]).stream().pipeThrough(new CompressionStream('deflate-raw'));
  return format + Buffer.from(await new Response(stream).arrayBuffer()).toString('base64url');
}

async function unpack(text: string): Promise<string> {
  const bytes = new Uint8Array(Buffer.from(text, 'base64'));
  const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw')).getReader();
  const parts: Uint8Array[] = [];
  let length = 0;
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    parts.push(part.value);
    length += part.value.length;
    if (length <= textBytesMax) continue;
    await reader.cancel();
    throw new RangeError(`the state is larger than ${textBytesMax / 1024 / 1024} MB`);
  }
  return Buffer.concat(parts).toString();
}

/** Decodes a link's state. Rejects if the format is unknown or the data is corrupt. */
export async function unpackLink(text: string): Promise<BrowserState> {
  if (!text.startsWith(format)) throw new Error('this link is not a cluster link, or was created by a later version');
  try {
    return JSON.parse(await unpack(text.slice(format.length))) as BrowserState;
  } catch (cause) {
    throw new Error('the cluster in this link cannot be read', { cause });
  }
}
