import { text } from 'node:stream/consumers';
import { serveOneTimeLink } from '../../pkg/tools/dashboard/server/one-time-link.ts';

/** A browser's first start can be slow. */
const lifetimeMs = 120_000;

/** Reads a URL from the standard input, and prints a link to it. The process ends when that link is used. */
export async function serveBrowserLink(): Promise<void> {
  // Root relays the connections of a browser on Windows to WSL, and a browser can run as the user of sudo.
  const uids = [0, process.getuid?.() ?? 0, Number(process.env['SUDO_UID'] ?? 0)];
  const link = await serveOneTimeLink(await text(process.stdin), { signal: AbortSignal.timeout(lifetimeMs), uids });
  process.stdout.write(`${link}\n`);
}
