import { SystemClock } from '../../../../base/clock.ts';
import { runKubectl } from '../../../../kubectl/run.ts';
import type { ExtendedTerminal } from '../../../../kubectl/terminal.ts';
import { startBrowserControlPlane } from '../browser-control-plane.ts';

/** Runs each kubectl command until its output contains the expected text, and returns the last output of each. */
export async function runCommands(
  steps: readonly (readonly [words: string, expected: string])[],
): Promise<readonly string[]> {
  const plane = await startBrowserControlPlane({ nodes: 1, containers: 'simulated' });
  const transport = plane.transport('kubernetes-admin', 'system:masters');
  const printed: string[] = [];
  for (const [words, expected] of steps) {
    let text = '';
    for (let tries = 0; tries < 400 && !text.includes(expected); tries++) {
      text = '';
      const terminal: ExtendedTerminal = {
        transport,
        clock: new SystemClock(),
        namespace: 'default',
        readFile: () => Promise.reject(new Error('files are not supported')),
        out: (more) => void (text += more),
        err: (more) => void (text += more),
        openSocket: (path) => plane.openSocket(transport, path),
      };
      await runKubectl(words.split(' '), terminal, new AbortController().signal);
      await new Promise((resolve) => {
        setTimeout(resolve, 25);
      });
    }
    printed.push(text);
  }
  await plane.stop();
  return printed;
}
