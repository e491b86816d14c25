import type { SavedState } from './saved-state.ts';

/** Before the text, so that later versions can write another one and still read this. */
const format = '1.';

/** A few letters may hold very much text. */
const textBytesMax = 32 * 1024 * 1024;

/** The state as a text that may stand in an address. */
export async function packLink(state: SavedState): Promise<string> {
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
    throw new RangeError(`it holds more than ${textBytesMax / 1024 / 1024} MB`);
  }
  return Buffer.concat(parts).toString();
}

/** Rejects for a text that holds no cluster, with the reason. */
export async function unpackLink(text: string): Promise<SavedState> {
  if (!text.startsWith(format)) throw new Error('this link holds no cluster, or one for a later version');
  try {
    return JSON.parse(await unpack(text.slice(format.length))) as SavedState;
  } catch (cause) {
    throw new Error('the cluster in this link cannot be read', { cause });
  }
}
