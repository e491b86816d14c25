import { writeBody } from '../answers/write-response.ts';
import type { Exchange } from '../answers/exchange.ts';
import type { ServerContext } from './server-context.ts';

/**
 * Answers for the files of the page that shows a cluster. They are the same for everybody and hold nothing of the cluster,
 * so that they need no login; the page then asks with its user's token. Returns false for all other paths.
 */
export async function servePage({ info, headers, response }: Exchange, server: ServerContext): Promise<boolean> {
  if (response === undefined) return false;
  const answer = await server.page?.serve({ method: info.method, path: info.path, headers });
  if (answer === undefined) return false;
  await writeBody(response, { ...answer, headOnly: info.method === 'HEAD' });
  return true;
}
