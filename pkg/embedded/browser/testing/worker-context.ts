import vm from 'node:vm';
import { MessageChannel, type MessagePort } from 'node:worker_threads';

/** What a browser's worker has beyond the language itself. */
const ofWorkers = {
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
  // All that pages have which came without HTTPS.
  crypto: { getRandomValues: (bytes: Uint8Array) => crypto.getRandomValues(bytes) },
  performance,
  queueMicrotask,
  // A worker ends with its page: its timers keep nothing running.
  setInterval: (callback: () => void, ms: number) => setInterval(callback, ms).unref(),
  setTimeout: (callback: () => void, ms: number) => setTimeout(callback, ms).unref(),
  structuredClone,
};

export interface WorkerContext {
  readonly context: vm.Context;
  /** Open channels keep Node running. */
  readonly close: () => void;
}

/** A place to run a script that has nothing of Node's, only what browsers give a worker, and what is given here. */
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
    context: vm.createContext({ ...ofWorkers, MessageChannel: Channel, ...more }),
    close: () => {
      for (const port of ports) port.close();
    },
  };
}
