import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { availableParallelism, hostname, networkInterfaces, totalmem } from 'node:os';
import path from 'node:path';
import { type Clock, sleep } from '../../base/clock.ts';
import { attempt } from '../../base/errors.ts';
import { canAccess } from '../../base/files/can-access.ts';
import { canListen } from '../../base/http/free-port.ts';
import { explain, KubeadmError } from '../config/kubeadm-error.ts';
import { checkHealth } from './health.ts';
import type { ShellResult } from '../../base/shell/persistent-shell.ts';
import { runCommand } from './run-command.ts';
import { systemctl } from './systemctl.ts';

export interface HostProcess {
  readonly pid: string;
  readonly words: readonly string[];
}

/** Host operations that kubeadm needs, other than file access. */
export interface Host {
  readonly hostname: string;
  readonly isRoot: boolean;
  readonly cpuCount: number;
  readonly memoryBytes: number;
  /** Returns the address of the interface with the default route, or else of the first one. Throws if there is none. */
  address(): string;
  /** Returns the source address for connections to a destination, without sending anything. */
  addressTowards(address: string, port: number): Promise<string>;
  isPortFree(port: number): Promise<boolean>;
  /** Tries to connect to a Unix socket for up to `waitMs`. Returns the error, or undefined on success. */
  socketError(path: string, waitMs: number): Promise<string | undefined>;
  /** Resolves a host name. Returns the error, or undefined on success. */
  lookupError(name: string): Promise<string | undefined>;
  /** Resolves if the health endpoint reports success. Otherwise rejects with its response. */
  checkHealth(url: string): Promise<true>;
  hasCommand(name: string): boolean;
  /** Lists this node's processes with their arguments, excluding those of other nodes that share the kernel. */
  processes(): readonly HostProcess[];
  run(program: string, args: readonly string[]): Promise<ShellResult>;
}

/** Without a DNS server a lookup takes 30 seconds, and its failure is only a warning. */
const lookupMs = 2000;

export class SystemHost implements Host {
  readonly #clock: Clock;
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  readonly hostname = hostname();
  readonly isRoot = process.getuid?.() === 0;
  readonly cpuCount = availableParallelism();
  readonly memoryBytes = totalmem();

  address(): string {
    const all = networkInterfaces();
    const usable = (name: string): string | undefined =>
      all[name]?.find((row) => row.family === 'IPv4' && !row.internal)?.address;
    const found = [defaultInterface(), ...Object.keys(all)].map((name) => usable(name ?? '')).find(Boolean);
    if (found === undefined)
      throw new KubeadmError(
        'preflight',
        'this node has no IPv4 address; pass --apiserver-advertise-address or --node-ip',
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
      socket.once('connect', () => end(socket.address().address));
      socket.connect(port, address);
    });
  }

  isPortFree(port: number): Promise<boolean> {
    return canListen({ port });
  }

  async socketError(path: string, waitMs: number): Promise<string | undefined> {
    const deadline = this.#clock.monotonicMs() + waitMs;
    for (;;) {
      const problem = await connectError(path);
      if (problem === undefined || this.#clock.monotonicMs() > deadline) return problem;
      await sleep(this.#clock, 50);
    }
  }

  lookupError(name: string): Promise<string | undefined> {
    return new Promise((resolve) => {
      const timer = this.#clock.after(lookupMs, () => resolve(`no response within ${lookupMs / 1000} s`));
      lookup(name)
        .then(() => undefined, explain)
        .then((problem) => {
          timer.cancel();
          resolve(problem);
        }, resolve);
    });
  }

  checkHealth(url: string): Promise<true> {
    return checkHealth(url);
  }

  hasCommand(name: string): boolean {
    return (process.env['PATH'] ?? '').split(':').some((directory) => canAccess(path.join(directory, name), 'execute'));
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
          // The process has exited.
          return [];
        }
      });
  }

  run(program: string, args: readonly string[]): Promise<ShellResult> {
    return program === 'systemctl' ? systemctl(args) : runCommand(program, args);
  }
}

function connectError(path: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect(path);
    socket.once('connect', () => {
      socket.destroy();
      resolve(undefined);
    });
    socket.once('error', (err) => resolve(explain(err)));
  });
}

/** Returns the interface of the default route. The kernel's table has the columns name, destination, ..., mask. */
function defaultInterface(): string | undefined {
  return attempt(() => readFileSync('/proc/net/route', 'utf8'))
    ?.split('\n')
    .map((line) => line.split('\t'))
    .find((fields) => fields[1] === '00000000' && fields[7] === '00000000')?.[0];
}
