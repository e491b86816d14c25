import vm from 'node:vm';
import { SystemClock } from '../../../../../base/clock.ts';
import { runKubectl } from '../../../../../kubectl/run.ts';
import type { ExtendedTerminal } from '../../../../../kubectl/terminal.ts';
import { createWorkerContext, type WorkerContext } from '../../../../playground/browser/testing/worker-context.ts';
import { openMessageSocket } from '../../../view/terminal/message-socket.ts';
import { WorkerClient, type WorkerPort } from '../worker-client.ts';
import { WorkerTransport } from '../worker-transport.ts';

export interface TestWorker extends WorkerContext {
  readonly client: WorkerClient;
}

/** Runs a worker script with more globals. `hash` is the fragment of the worker's URL. */
export function startTestWorker(script: string, more: object = {}, hash = ''): TestWorker {
  const port: WorkerPort = {
    onmessage: null,
    postMessage: (message) =>
      void vm.runInContext('onmessage', worker.context)({ data: structuredClone(message) as unknown }),
  };
  const worker = createWorkerContext({
    location: { href: `https://pages.example/folder/cluster.js${hash}`, hash },
    postMessage: (message: unknown) =>
      queueMicrotask(() => port.onmessage?.({ data: structuredClone(message) } as MessageEvent)),
    ...more,
  });
  vm.runInContext(script, worker.context);
  return { ...worker, client: new WorkerClient(port) };
}

/** Runs kubectl and returns its output. `input` is sent to the container's stdin. */
export async function kubectlIn(worker: WorkerClient, command: string, input: readonly string[] = []): Promise<string> {
  const transport = new WorkerTransport(worker);
  let printed = '';
  const print = (text: string): void => void (printed += text);
  async function* typed(): AsyncGenerator<Uint8Array> {
    for (const text of input) yield new TextEncoder().encode(text);
    await new Promise(() => undefined);
  }
  const terminal: ExtendedTerminal = {
    transport,
    clock: new SystemClock(),
    namespace: 'default',
    readFile: () => Promise.reject(new Error('there are no files')),
    out: print,
    err: print,
    input: typed(),
    takeOver: () => () => undefined,
    openSocket: (path, protocol, signal) => openMessageSocket(transport, path, protocol, signal),
  };
  await runKubectl(command.split(' '), terminal, new AbortController().signal);
  return printed;
}
