import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { accessSync, constants, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { availableParallelism, hostname, networkInterfaces, totalmem } from 'node:os';
import path from 'node:path';
import { type Clock, sleep } from '../../base/clock.ts';
import { explain, KubeadmError } from '../config/kubeadm-error.ts';
import { askHealth } from './health.ts';
import type { ShellResult } from '../../base/persistent-shell.ts';
import { runProgram } from './run-command.ts';

export interface HostProcess {
  readonly pid: string;
  readonly words: readonly string[];
}

/** What kubeadm asks of the machine that it runs on, besides its files. */
export interface Host {
  readonly hostname: string;
  readonly isRoot: boolean;
  readonly processors: number;
  readonly memoryBytes: number;
  /** The address of the interface with the default route, else the first one. Throws when there is none. */
  address(): string;
  /** The address from which this machine reaches another. Nothing is sent. */
  addressTowards(address: string, port: number): Promise<string>;
  isPortFree(port: number): Promise<boolean>;
  /** Why a Unix socket accepts no connections, tried until `waitMs` are over; undefined when it does. */
  socketFault(path: string, waitMs: number): Promise<string | undefined>;
  /** Why a name has no address; undefined when it has one. */
  lookupFault(name: string): Promise<string | undefined>;
  /** Resolves when a process of this machine answers that it is healthy; rejects with its last other answer. */
  askHealth(url: string): Promise<true>;
  hasProgram(name: string): boolean;
  /** Processes of this machine, and not of others that share its kernel, with the words of their command lines. */
  processes(): readonly HostProcess[];
  run(program: string, args: readonly string[]): Promise<ShellResult>;
}

/** Without a name server a look-up takes half a minute, for no more than a warning. */
const lookupMs = 2000;

export class SystemHost implements Host {
  readonly #clock: Clock;
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  readonly hostname = hostname();
  readonly isRoot = process.getuid?.() === 0;
  readonly processors = availableParallelism();
  readonly memoryBytes = totalmem();

  address(): string {
    const all = networkInterfaces();
    const usable = (name: string): string | undefined =>
      all[name]?.find((row) => row.family === 'IPv4' && !row.internal)?.address;
    const found = [defaultInterface(), ...Object.keys(all)].map((name) => usable(name ?? '')).find(Boolean);
    if (found === undefined)
      throw new KubeadmError(
        'preflight',
        'this machine has no IPv4 address; give --apiserver-advertise-address or --node-ip',
      );
    return found;
  }

  addressTowards(address: string, port: number): Promise<string> {
    return new Promise((resolve) => {
      const socket = createSocket('udp4');
      const end = (found: string): void => {
        socket.close();
        resolve(found);
      };
      socket.once('error', () => end(this.address()));
      socket.connect(port, address, () => end(socket.address().address));
    });
  }

  isPortFree(port: number): Promise<boolean> {
    return new Promise((resolve) => {
      const server = createServer();
      server.once('error', () => resolve(false));
      server.listen(port, () => server.close(() => resolve(true)));
    });
  }

  async socketFault(path: string, waitMs: number): Promise<string | undefined> {
    const deadline = this.#clock.monotonicMs() + waitMs;
    for (;;) {
      const fault = await connectFault(path);
      if (fault === undefined || this.#clock.monotonicMs() > deadline) return fault;
      await sleep(this.#clock, 50);
    }
  }

  lookupFault(name: string): Promise<string | undefined> {
    return new Promise((resolve) => {
      const timer = this.#clock.after(lookupMs, () => resolve(`no answer within ${lookupMs / 1000} s`));
      lookup(name)
        .then(() => undefined, explain)
        .then((fault) => {
          timer.cancel();
          resolve(fault);
        }, resolve);
    });
  }

  askHealth(url: string): Promise<true> {
    return askHealth(url);
  }

  hasProgram(name: string): boolean {
    return (process.env['PATH'] ?? '').split(':').some((directory) => {
      try {
        accessSync(path.join(directory, name), constants.X_OK);
        return true;
      } catch {
        return false;
      }
    });
  }

  processes(): readonly HostProcess[] {
    const own = readlinkSync('/proc/self/ns/pid');
    return readdirSync('/proc')
      .filter((pid) => /^\d+$/.test(pid))
      .flatMap((pid) => {
        try {
          if (readlinkSync(`/proc/${pid}/ns/pid`) !== own) return [];
          return [{ pid, words: readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0') }];
        } catch {
          // It has ended.
          return [];
        }
      });
  }

  run(program: string, args: readonly string[]): Promise<ShellResult> {
    return runProgram(program, args);
  }
}

function connectFault(path: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect(path);
    socket.once('connect', () => {
      socket.destroy();
      resolve(undefined);
    });
    socket.once('error', (err) => resolve(explain(err)));
  });
}

/** The interface of the route to everywhere, from the kernel's table: columns name, destination, ..., mask. */
function defaultInterface(): string | undefined {
  let table: string;
  try {
    table = readFileSync('/proc/net/route', 'utf8');
  } catch {
    return undefined;
  }
  return table
    .split('\n')
    .map((line) => line.split('\t'))
    .find((fields) => fields[1] === '00000000' && fields[7] === '00000000')?.[0];
}
