import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { builtInCommand } from '../../pkg/cluster/host/built-in-kubectl.ts';
import type { Session } from './session.ts';

/** Starts the process that serves the link. It outlives this command. Returns undefined if it fails. */
async function createOneTimeLink(url: string, bundle: string): Promise<string | undefined> {
  const [program, ...args] = builtInCommand(bundle, ['internal', 'browser-link']);
  const server = spawn(program, args, { detached: true, windowsHide: true, stdio: ['pipe', 'pipe', 'ignore'] });
  server.on('error', () => undefined).unref();
  server.stdin.on('error', () => undefined).end(url);
  for await (const link of createInterface({ input: server.stdout })) {
    server.stdout.destroy();
    return link;
  }
  return undefined;
}

/**
 * Opens a URL that has a token, without making it an argument. A private file that redirects would not do, because a
 * browser in a snap or on the Windows side of WSL cannot read it.
 */
export async function openBrowser(url: string, session: Session): Promise<void> {
  const link = await createOneTimeLink(url, session.host().bundle);
  if (link === undefined) return session.warn('cannot create a link for the browser; open the URL manually');
  const opener = process.platform === 'darwin' ? 'open' : process.platform === 'win32' ? 'explorer.exe' : 'xdg-open';
  spawn(opener, [link], { detached: true, stdio: 'ignore' })
    .on('error', () => session.warn(`cannot run ${opener}; open the URL manually`))
    .unref();
}
