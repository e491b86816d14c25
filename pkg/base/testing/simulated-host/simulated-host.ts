// A Linux host for commands that run in the test's process. It has its own files, programs, ports and user.
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Readable, Writable } from 'node:stream';
import { errorMessage } from '../../errors.ts';
import { memoryDirectory } from '../memory-directory.ts';
import { SimulatedFiles } from './file-system.ts';
import { SimulatedNetwork } from './network.ts';
import { childProcessModule, type Program } from './programs.ts';

export const simulatedHome = '/home/tester';

function setOnProcess(values: object): void {
  for (const [name, value] of Object.entries(values)) {
    Object.defineProperty(process, name, { value, configurable: true, writable: true });
  }
}

/** Replaces some exports of a module below pkg/, such as "cluster/host/poll", for the code that is loaded later. */
export function replaceExports(module: string, exports: object): void {
  const file = `../../../${module}.ts`;
  jest.doMock(file, () => ({ ...jest.requireActual<object>(file), ...exports }));
}

/**
 * Replaces Node.js's modules for the rest of the test file. Only modules that are loaded later get the replacements, so
 * load the code under test with `await import()`.
 */
export class SimulatedHost {
  /** What the current command has printed and done, in order. */
  lines: string[] = [];
  readonly record = (line: string): void => void this.lines.push(line);
  readonly files = new SimulatedFiles(this.record);
  readonly network = new SimulatedNetwork(this.files);
  /** The standard input of the next command. */
  input = '';
  /** Whether the standard output and error of the next command are a terminal. */
  hasTerminal = false;
  program: Program = ({ argv }) => {
    this.record(`run ${argv.join(' ')}`);
    return {};
  };
  onSignal = (pid: number, signal: string): void => this.record(`kill -${signal} ${pid}`);

  constructor() {
    const { files, network } = this;
    const resolve = (...parts: string[]): string => path.resolve(files.workingDirectory, ...parts);
    const modules = {
      ...files.modules(),
      ...network.modules(),
      child_process: childProcessModule((call) => this.program(call)),
      path: { ...path, resolve, relative: (from: string, to: string) => path.relative(resolve(from), resolve(to)) },
      os: this.#osModule(),
    };
    jest.resetModules();
    for (const [name, module] of Object.entries(modules)) {
      for (const prefix of ['', 'node:']) jest.doMock(prefix + name, () => module);
    }
    replaceExports('base/http/free-port', {
      findFreePort: async (reserved?: readonly number[]) => network.freePort(20_000, reserved),
    });
    globalThis.fetch = () => Promise.reject(new Error('the simulated host has no network'));
    const umask = process.umask(0o022);
    afterAll(() => {
      process.umask(umask);
      this.#discard();
    });
  }

  #osModule(): object {
    const eth0 = [{ family: 'IPv4', address: '192.0.2.10', cidr: '192.0.2.10/24', internal: false }];
    return {
      ...os,
      arch: () => 'x64',
      cpus: () => [{}, {}],
      availableParallelism: () => 2,
      totalmem: () => 4 * 2 ** 30,
      homedir: () => simulatedHome,
      tmpdir: () => '/tmp',
      hostname: () => 'm-k8s',
      release: () => '6.1.0',
      networkInterfaces: () => ({ eth0 }),
      userInfo: () => ({ username: 'tester', uid: this.files.uid, gid: this.files.uid, homedir: simulatedHome }),
    };
  }

  #discard(): void {
    this.network.close();
    if (this.files.root !== '') rmSync(this.files.root, { recursive: true, force: true });
  }

  /** Starts again with an empty disk. */
  boot(uid: number): void {
    const { files } = this;
    this.#discard();
    // The path is short, because it leads to sockets.
    files.root = realpathSync(mkdtempSync(path.join(os.platform() === 'linux' ? memoryDirectory : '/tmp', 'host-')));
    files.workingDirectory = simulatedHome;
    files.uid = uid;
    for (const directory of [simulatedHome, '/tmp', '/run/ports']) files.makeDirectory(directory);
    setOnProcess({
      arch: 'x64',
      pid: 4_800_000,
      execPath: '/usr/bin/node',
      env: { HOME: simulatedHome, PATH: '/usr/bin' },
      cwd: () => files.workingDirectory,
      getuid: () => files.uid,
      getgid: () => files.uid,
      kill: (pid: number, signal: string | 0) => {
        if (signal !== 0) this.onSignal(pid, signal);
        else if (pid !== process.pid) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH' });
        return true;
      },
    });
  }

  /** Runs the main function of a program, and records its output and an exit code other than 0. */
  async run(main: () => Promise<unknown>): Promise<void> {
    const { stdout, stderr } = process;
    let hasExited = false;
    const output = (mark: string): Writable =>
      new Writable({
        write: (chunk: Buffer, _encoding, done) => {
          const lines = hasExited || chunk.length === 0 ? [] : String(chunk).replace(/\n$/, '').split('\n');
          for (const line of lines) this.record(`${mark} ${line}`);
          done();
        },
      });
    const exit = (code = process.exitCode): never => {
      if (!hasExited) process.exitCode = code;
      hasExited = true;
      throw new Error('the process has exited');
    };
    const stdin = Readable.from([Buffer.from(this.input)]);
    this.input = '';
    setOnProcess({ stdin, stdout: output('|'), stderr: output('!'), exit, exitCode: 0 });
    for (const stream of [process.stdout, process.stderr]) stream.isTTY = this.hasTerminal;
    this.hasTerminal = false;
    await main().catch((err: unknown) => {
      if (!hasExited) this.record(`throws ${errorMessage(err)}`);
    });
    if (process.exitCode !== 0) this.record(`exit ${process.exitCode}`);
    setOnProcess({ stdout, stderr, exitCode: 0 });
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.removeAllListeners(signal);
  }
}
