import { errorMessage } from '../../../base/errors.ts';
import { linkSignal } from '../../../base/signals.ts';
import type { Transport } from '../../../client/transport.ts';
import { splitConnectionFlags } from '../../../kubectl/connection-flags.ts';
import { Failure } from '../../../kubectl/failure.ts';
import type { Flags } from '../../../kubectl/flags/flags.ts';
import { runKubectl } from '../../../kubectl/run.ts';
import type { Archives, ExtendedTerminal } from '../../../kubectl/terminal.ts';
import { resolvePath, walk } from '../../../libraries/simulator/files.ts';
import { assertWithinLimit } from '../../../libraries/simulator/limits.ts';
import { CommandError } from '../../../libraries/simulator/command-error.ts';
import { BrokenPipe, type Input, type Process } from '../../../libraries/simulator/process.ts';
import { readAll } from '../../../libraries/simulator/shell/pipe.ts';
import type { TerminalHost } from './host.ts';
import { KubeconfigSelection, serverUrl } from './kubeconfig.ts';
import type { LocalPorts } from './local-ports.ts';
import { Tty } from './tty.ts';

interface Environment {
  readonly host: TerminalHost;
  readonly ports: LocalPorts;
}

async function* bytesOf(input: Input): AsyncGenerator<Uint8Array> {
  for (let chunk = await input.read(); chunk !== undefined; chunk = await input.read()) yield Buffer.from(chunk);
}

function readFile({ cwd, input, system: { files } }: Process, name: string): Promise<string> {
  if (name === '-') return readAll(input);
  if (/^https?:\/\//.test(name))
    throw new Failure(
      `error: cannot download ${name}: this terminal has no internet access; paste the manifest with "vi FILE"`,
    );
  const text = files.read(resolvePath(cwd, name));
  if (text !== undefined) return Promise.resolve(text);
  const code = files.isDirectory(resolvePath(cwd, name)) ? 'EISDIR' : 'ENOENT';
  throw Object.assign(new Error(`${code}: ${name}`), { code });
}

async function archivesOf({ cwd, system: { files } }: Process): Promise<Archives> {
  const { extractEntries, packArchive, readArchive } = await import('../../../libraries/simulator/commands/tar.ts');
  return {
    pack: (path, name) => {
      const entries = [...walk(files, resolvePath(cwd, path), name)];
      if (entries.length === 0) return undefined;
      return (async function* () {
        yield packArchive(entries);
      })();
    },
    unpack: (target, prefix) => {
      let latin1 = '';
      return {
        write: (bytes) => void (latin1 = assertWithinLimit(latin1 + Buffer.from(bytes).toString('latin1'))),
        end: async () => {
          const entries = readArchive(Buffer.from(latin1, 'latin1'));
          if (entries.some(({ name }) => !name.startsWith(prefix))) throw new Failure('error: tar contents corrupted');
          const relative = entries.map(({ name, text }) => ({ name: name.slice(prefix.length), text }));
          extractEntries(files, resolvePath(cwd, target), relative);
        },
      };
    },
  };
}

/** Connects kubectl to a process's streams and files. */
export async function kubectlTerminal(
  process: Process,
  { host, ports }: Environment,
  flags?: Flags,
): Promise<ExtendedTerminal> {
  const { cwd, env, input, out, err } = process;
  const { files, killed } = process.system;
  const connection = await host.connect();
  const kubeconfig = new KubeconfigSelection(process, flags);
  const transport: Transport = {
    send: async (request) => {
      kubeconfig.assertConnectable();
      return connection.transport.send(request);
    },
    close: () => undefined,
  };
  return {
    ...connection,
    transport,
    out,
    err,
    namespace: kubeconfig.namespace,
    kubeconfig: kubeconfig.access(),
    serverAddress: serverUrl,
    directory: cwd,
    environment: Object.fromEntries(env),
    input: bytesOf(input),
    readFile: async (name) => readFile(process, name),
    listDirectory: async (path) => files.list(resolvePath(cwd, path))?.map((name) => name.replace(/\/$/, '')),
    edit: async (text, suffix) => (await host.edit(`kubectl-edit${suffix}`, text, killed)) ?? text,
    keepText: async (text, suffix) => {
      files.write(`/tmp/kubectl-edit${suffix}`, text);
      return `/tmp/kubectl-edit${suffix}`;
    },
    archives: () => archivesOf(process),
    forwardPorts: (...args) => ports.forward(transport, ...args),
    serveApi: (options, signal) => ports.serveApi(transport, options, signal),
    ...(input instanceof Tty && { takeOver: (onSize) => input.enterRawMode(onSize) }),
  };
}

/** The `kubectl` command. */
export async function kubectl(process: Process, environment: Environment): Promise<number> {
  const link = linkSignal(process.system.killed);
  let outputError: unknown;
  // kubectl writes from callbacks that cannot throw, so a closed pipe or a full file cancels it instead.
  const out = (text: string): void => {
    try {
      process.out(text);
    } catch (err) {
      outputError ??= err;
      link.abort();
    }
  };
  try {
    const { connection, rest } = splitConnectionFlags(process.argv.slice(1));
    const [unsupported] = [...connection.given].find(([name]) => !['context', 'kubeconfig'].includes(name)) ?? [];
    if (unsupported !== undefined)
      throw new Failure(`error: --${unsupported}: this terminal has one server and one user`);
    const code = await runKubectl(
      rest,
      await kubectlTerminal({ ...process, out }, environment, connection),
      link.signal,
    );
    if (outputError instanceof BrokenPipe || outputError instanceof CommandError) throw outputError;
    return code;
  } catch (err) {
    if (err instanceof BrokenPipe || err instanceof CommandError) throw err;
    process.err(err instanceof Failure ? `${err.message}\n` : `error: ${errorMessage(err)}\n`);
    return 1;
  } finally {
    link.unlink();
  }
}
