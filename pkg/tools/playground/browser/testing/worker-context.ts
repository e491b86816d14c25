import vm from 'node:vm';
import { MessageChannel, type MessagePort } from 'node:worker_threads';

/** The globals of a web worker, apart from the JavaScript built-ins. */
const workerGlobals = {
  AbortController,
  AbortSignal,
  Blob,
  CompressionStream,
  DecompressionStream,
  Response,
  TextDecoder,
  TextEncoder,
  URL,
  URLSearchParams,
  atob,
  btoa,
  clearInterval,
  clearTimeout,
  console,
  // Insecure contexts have only getRandomValues.
  crypto: { getRandomValues: (bytes: Uint8Array<ArrayBuffer>) => crypto.getRandomValues(bytes) },
  performance,
  queueMicrotask,
  // A worker's timers must not keep the test process alive.
  setInterval: (callback: () => void, ms: number) => setInterval(callback, ms).unref(),
  setTimeout: (callback: () => void, ms: number) => setTimeout(callback, ms).unref(),
  structuredClone,
};

export interface WorkerContext {
  readonly context: vm.Context;
  /** Closes the message channels, which would keep Node.js running. */
  readonly close: () => void;
}

/** Creates a VM context with the globals of a web worker, plus `more`, and no Node.js APIs. */
export function createWorkerContext(more: object = {}): WorkerContext {
  const ports: MessagePort[] = [];
  class Channel {
    readonly port1: MessagePort;
    readonly port2: MessagePort;
    constructor() {
      ({ port1: this.port1, port2: this.port2 } = new MessageChannel());
      ports.push(this.port1);
    }
  }
  return {
    context: vm.createContext({ ...workerGlobals, MessageChannel: Channel, ...more }),
    close: () => {
      for (const port of ports) port.close();
    },
  };
}
