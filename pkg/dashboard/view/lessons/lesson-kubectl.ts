import { SystemClock } from '../../../base/clock.ts';
import type { Kubectl } from '../../lessons/lesson-kubectl.ts';
import type { BrowserTransport } from '../../source/browser-transport.ts';
import { loadKubectl } from '../terminal/load-kubectl.ts';

const clock = new SystemClock();

/** The terminal's kubectl, for what a lesson itself does: with the same rights, and in the lesson's namespace. */
export const pageKubectl =
  (transport: BrowserTransport, namespace: string): Kubectl =>
  async (words, input = '') => {
    const { runKubectl } = await loadKubectl();
    const [out, err]: [string[], string[]] = [[], []];
    const terminal = {
      transport,
      clock,
      namespace,
      readFile: () => Promise.resolve(input),
      out: (text: string) => void out.push(text),
      err: (text: string) => void err.push(text),
    };
    const code = await runKubectl(words, terminal, new AbortController().signal);
    return { code, out: out.join(''), err: err.join('') };
  };
