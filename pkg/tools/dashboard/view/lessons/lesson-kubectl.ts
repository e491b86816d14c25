import { SystemClock } from '../../../../base/clock.ts';
import type { Kubectl } from '../../lessons/lesson-kubectl.ts';
import type { BrowserTransport } from '../../source/browser-transport.ts';
import { loadKubectl } from '../terminal/load-kubectl.ts';

const clock = new SystemClock();

/** Returns the kubectl for a lesson's setup and checks. It has the user's permissions. */
export const lessonKubectl =
  (transport: BrowserTransport, namespace: string): Kubectl =>
  async (args, input = '') => {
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
    const code = await runKubectl(args, terminal, new AbortController().signal);
    return { code, out: out.join(''), err: err.join('') };
  };
