import { type Clock, SystemClock } from '../../../base/clock.ts';
import { type ControlPlane, startControlPlane, type ControlPlaneOptions } from '../../control-plane.ts';
import { openWebSocket } from '../../../kubectl/host/web-socket.ts';
import { CredentialFiles } from '../../../client/credentials.ts';
import { parseKubeconfig } from '../../../client/kubeconfig.ts';
import { runKubectl } from '../../../kubectl/run.ts';
import type { ExtendedTerminal } from '../../../kubectl/terminal.ts';

export interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Somebody with a cluster whose containers are played, and a terminal. */
export interface TestCluster {
  readonly plane: ControlPlane;
  /** Files for `-f`, by name. */
  readonly files: Record<string, string>;
  /** Runs kubectl. The words are those between blanks; an array has them as they are. */
  kubectl(words: string | readonly string[], more?: Partial<ExtendedTerminal>, signal?: AbortSignal): Promise<Outcome>;
  /** Runs kubectl until what it prints has this, and returns that. Rejects after a while with what it printed last. */
  until(words: string | readonly string[], shape: RegExp): Promise<string>;
}

const patienceMs = 60_000;

export async function startTestCluster(options: ControlPlaneOptions = {}): Promise<TestCluster> {
  const clock: Clock = options.clock ?? new SystemClock();
  const plane = await startControlPlane({ nodes: 2, containers: 'played', ...options });
  const transport = plane.transport('kubernetes-admin', 'system:masters');
  const config = parseKubeconfig(plane.kubeconfig, { file: 'learner' });
  const credentials = new CredentialFiles(config, clock);
  const files: Record<string, string> = {};
  const kubectl: TestCluster['kubectl'] = async (words, more, signal = new AbortController().signal) => {
    let [out, err] = ['', ''];
    const terminal: ExtendedTerminal = {
      transport,
      clock,
      namespace: 'default',
      readFile: (path) =>
        files[path] === undefined ? Promise.reject(new Error(`no file ${path}`)) : Promise.resolve(files[path]),
      out: (text) => void (out += text),
      err: (text) => void (err += text),
      openSocket: (path, protocol, stop) => openWebSocket({ config, credentials, path, protocol }, stop),
      ...more,
    };
    const code = await runKubectl(typeof words === 'string' ? words.split(' ') : words, terminal, signal);
    return { code, out, err };
  };
  const until: TestCluster['until'] = async (words, shape) => {
    const deadlineMs = Date.now() + patienceMs;
    for (;;) {
      const { out, err } = await kubectl(words);
      if (shape.test(out + err)) return out + err;
      if (Date.now() > deadlineMs) throw new Error(`${String(words)} never told ${String(shape)}:\n${out}${err}`);
      await new Promise((resolve) => {
        setTimeout(resolve, 50);
      });
    }
  };
  // New nodes have a taint for a moment.
  if (options.nodes !== 0) await until('get nodes -o jsonpath={.items[*].spec.taints}', /^$/);
  return { plane, files, kubectl, until };
}
