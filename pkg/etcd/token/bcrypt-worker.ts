import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Worker } from 'node:worker_threads';

/** The source of bcryptjs. The build defines it, because a bundle has no node_modules for the thread to load it from. */
declare const bcryptSource: string | undefined;

/** An idle thread holds about 10 MB. */
const idleMs = 5000;

interface Job {
  readonly resolve: (hash: string) => void;
  readonly reject: (cause: Error) => void;
}

function workerSource(): string {
  const library =
    typeof bcryptSource === 'undefined'
      ? readFileSync(createRequire(import.meta.filename).resolve('bcryptjs'), 'utf8')
      : bcryptSource;
  return `const { parentPort } = require('node:worker_threads');
    const bcrypt = {};
    (function (exports, module) {\n${library}\n})(bcrypt);
    parentPort.on('message', ([password, setting]) => parentPort.postMessage(bcrypt.hashSync(password, setting)));`;
}

/** A thread that computes hashes in order, and ends when it has been idle for a while. */
class HashThread {
  readonly #worker = new Worker(workerSource(), { eval: true, execArgv: [] });
  readonly #jobs: Job[] = [];
  #idleTimer: NodeJS.Timeout | undefined;
  hasEnded = false;

  constructor() {
    this.#worker.on('message', (hash: string) => this.#finish(hash));
    this.#worker.on('error', (cause: Error) => {
      this.hasEnded = true;
      for (const job of this.#jobs.splice(0)) job.reject(cause);
    });
  }

  hash(password: string, setting: string): Promise<string> {
    clearTimeout(this.#idleTimer);
    this.#worker.ref();
    this.#worker.postMessage([password, setting]);
    return new Promise((resolve, reject) => this.#jobs.push({ resolve, reject }));
  }

  #finish(hash: string): void {
    this.#jobs.shift()?.resolve(hash);
    if (this.#jobs.length > 0) return;
    this.#worker.unref();
    this.#idleTimer = setTimeout(() => {
      this.hasEnded = true;
      void this.#worker.terminate();
    }, idleMs).unref();
  }
}

let thread: HashThread | undefined;

/**
 * Computes a bcrypt hash off the event loop. bcryptjs's own asynchronous functions yield only every 100 ms, and ten
 * concurrent logins would block a leader for longer than an election timeout.
 */
export function hashInWorker(password: string, setting: string): Promise<string> {
  if (thread === undefined || thread.hasEnded) thread = new HashThread();
  return thread.hash(password, setting);
}
