import { createReadStream, type Stats } from 'node:fs';
import { readdir, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';

const escapes: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&#34;',
  "'": '&#39;',
};
const escaped = (text: string): string => text.replace(/[&<>"']/g, (character) => escapes[character] ?? character);

/** Resolves a path under the node's log directory. Links that lead outside it are not followed. */
export async function findNodeLog(
  directory: string,
  parts: readonly string[],
): Promise<{ readonly file: string; readonly stats: Stats } | undefined> {
  const file = await realpath(path.join(directory, ...parts)).catch(() => undefined);
  const root = await realpath(directory);
  if (file === undefined || (file !== root && !file.startsWith(`${root}/`))) return undefined;
  return { file, stats: await stat(file) };
}

/** Serves GET /logs/PATH with a file or a directory listing. Returns false if the path does not exist. */
export async function sendNodeLog(
  directory: string,
  parts: readonly string[],
  response: ServerResponse,
): Promise<boolean> {
  const found = await findNodeLog(directory, parts);
  if (found === undefined) return false;
  const { file, stats } = found;
  if (stats.isDirectory()) {
    const rows = (await readdir(file, { withFileTypes: true }))
      .map((entry) => `${entry.name}${entry.isDirectory() ? '/' : ''}`)
      .sort()
      .map((name) => `<a href="${encodeURI(name)}">${escaped(name)}</a>\n`);
    response.setHeader('content-type', 'text/html; charset=utf-8').end(`<pre>\n${rows.join('')}</pre>\n`);
    return true;
  }
  if (!stats.isFile()) return false;
  response.setHeader('content-type', 'text/plain; charset=utf-8');
  // Data appended after the stat is left for the next request.
  if (stats.size > 0) await pipeline(createReadStream(file, { end: stats.size - 1 }), response);
  else response.end();
  return true;
}
