import { type Clock, SystemClock } from '../../../base/clock.ts';
import { type ControlPlane, startControlPlane, type ControlPlaneOptions } from '../../embedded/control-plane.ts';
import { openWebSocket } from '../../../kubectl/host/web-socket.ts';
import { CredentialFiles } from '../../../client/credentials.ts';
import { parseKubeconfig } from '../../../client/kubeconfig.ts';
import { runKubectl } from '../../../kubectl/run.ts';
import type { ExtendedTerminal } from '../../../kubectl/terminal.ts';

export interface CommandResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** A control plane with simulated containers, and a kubectl that is connected to it. */
export interface TestCluster {
  readonly plane: ControlPlane;
  /** The files that `-f` reads, by name. */
  readonly files: Record<string, string>;
  /** Runs kubectl. A string is split at spaces. */
  kubectl(
    argv: string | readonly string[],
    more?: Partial<ExtendedTerminal>,
    signal?: AbortSignal,
  ): Promise<CommandResult>;
  /** Polls kubectl until its output matches, and returns the output. Rejects with the last output after a timeout. */
  until(argv: string | readonly string[], pattern: RegExp): Promise<string>;
}

const timeoutMs = 60_000;

export async function startTestCluster(options: ControlPlaneOptions = {}): Promise<TestCluster> {
  const clock: Clock = options.clock ?? new SystemClock();
  const plane = await startControlPlane({ nodes: 2, containers: 'simulated', ...options });
  const transport = plane.transport('kubernetes-admin', 'system:masters');
  const config = parseKubeconfig(plane.kubeconfig, { file: 'test' });
  const credentials = new CredentialFiles(config, clock);
  const files: Record<string, string> = {};
  const kubectl: TestCluster['kubectl'] = async (argv, more, signal = new AbortController().signal) => {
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
    const code = await runKubectl(typeof argv === 'string' ? argv.split(' ') : argv, terminal, signal);
    return { code, out, err };
  };
  const until: TestCluster['until'] = async (argv, pattern) => {
    const deadlineMs = Date.now() + timeoutMs;
    for (;;) {
      const { out, err } = await kubectl(argv);
      if (pattern.test(out + err)) return out + err;
      if (Date.now() > deadlineMs) throw new Error(`${String(argv)} never printed ${String(pattern)}:\n${out}${err}`);
      await new Promise((resolve) => {
        setTimeout(resolve, 50);
      });
    }
  };
  // Wait until the not-ready taint of the new nodes has been removed.
  if (options.nodes !== 0) await until('get nodes -o jsonpath={.items[*].spec.taints}', /^$/);
  return { plane, files, kubectl, until };
}
