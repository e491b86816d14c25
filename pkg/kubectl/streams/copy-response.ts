import { dryRunOf } from '../changes/dry-run.ts';
import type { Call } from '../command.ts';
import { unsupported } from '../failure.ts';
import { readRawBody } from '../objects/read-files.ts';
import { bytesOf, type ServerRequest } from '../server/server.ts';

/** Streams a response to the terminal, as raw bytes if the terminal supports it. */
export async function copyResponse(
  { server, terminal, signal }: Call,
  method: string,
  path: string,
  options: ServerRequest = {},
): Promise<void> {
  const wanted = { ...options, ...(terminal.outBytes !== undefined && { binary: true as const }) };
  const { body, isBinary } = await server.open(method, path, wanted);
  for await (const chunk of body) {
    if (isBinary === true) terminal.outBytes?.(bytesOf(chunk));
    else terminal.out(chunk);
    await terminal.drained?.(signal);
  }
}

/** Implements --raw: sends the file of --filename and prints the response. */
export async function sendRaw(call: Call, method: string, path: string): Promise<void> {
  // Upstream ignores --dry-run here and performs the write.
  if (dryRunOf(call) !== 'none') throw unsupported('--dry-run with --raw', 'add "?dryRun=All" to the path');
  const hasBody = method !== 'DELETE' || call.flags.has('filename');
  await copyResponse(call, method, path, hasBody ? { body: await readRawBody(call) } : {});
}
