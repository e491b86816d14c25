import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { labelOf } from '../../server/kind.ts';
import type { ObjectLocation } from '../../server/server.ts';

/** Prompts for --interactive. Any input other than y declines. */
export async function isConfirmed({ terminal }: Call, locations: readonly ObjectLocation[]): Promise<boolean> {
  if (terminal.input === undefined)
    throw new Failure('error: --interactive requires standard input, which this terminal does not have');
  terminal.out(`You are about to delete the following ${locations.length} resource(s):\n`);
  for (const { kind, name } of locations) terminal.out(`${labelOf(kind)}/${name}\n`);
  terminal.out('Do you want to continue? (y/N): ');
  let reply = '';
  for await (const chunk of terminal.input) {
    reply += new TextDecoder().decode(chunk);
    if (reply.includes('\n')) break;
  }
  return reply.trim().toLowerCase() === 'y';
}
