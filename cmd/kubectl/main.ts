import { setMaxListeners } from 'node:events';
import { homedir } from 'node:os';
import { SystemClock } from '../../pkg/base/clock.ts';
import { attempt } from '../../pkg/base/errors.ts';
import { errorText } from '../../pkg/kubectl/error-text.ts';
import { splitConnectionFlags } from '../../pkg/kubectl/connection-flags.ts';
import { complete } from '../../pkg/kubectl/complete.ts';
import { Failure } from '../../pkg/kubectl/failure.ts';
import { runKubectl } from '../../pkg/kubectl/run.ts';
import { chooseContext, defaultServer, LazyTransport } from '../../pkg/kubectl/host/connection.ts';
import { KubeconfigFiles } from '../../pkg/kubectl/host/kubeconfig-files.ts';
import { processTerminal, type ProcessStreams } from '../../pkg/kubectl/host/process-terminal.ts';
import { findPlugin, runPlugin } from '../../pkg/kubectl/host/plugins.ts';
import { allowsCredentialPlugin, readPreferences, withDefaultFlags } from './preferences.ts';
import { type SelectedKubeconfig, selectKubeconfig } from './selected-cluster.ts';

/** These work without a cluster, and `config` edits the user's own files. */
function needsNoCluster(argv: readonly string[]): boolean {
  const [command = 'help'] = attempt(() => splitConnectionFlags(argv).rest) ?? argv;
  const isLocal = ['config', 'completion', 'help', 'kustomize', 'options', 'plugin'].includes(command);
  const ownWords = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  return isLocal || ownWords.some((word) => /^(--help|-h|--client(=true)?|--local(=true)?)$/.test(word));
}

function selectCluster(argv: readonly string[]): SelectedKubeconfig | undefined {
  // Commands and flags can be completed without a cluster.
  if (argv[0] === '__complete') return attempt(() => selectKubeconfig(argv));
  return needsNoCluster(argv) ? undefined : selectKubeconfig(argv);
}

export async function main(argv: readonly string[]): Promise<void> {
  // All requests listen to one signal, and a drain evicts all pods concurrently. Node.js would warn of a leak.
  setMaxListeners(0);
  const stopping = new AbortController();
  process.once('SIGINT', () => stopping.abort(new Error('interrupted')));
  const selected = selectCluster(argv);
  if (selected?.kubeconfig !== undefined) process.env['KUBECONFIG'] = selected.kubeconfig;
  process.exitCode = await runInProcess(selected?.argv ?? argv, process, stopping.signal);
}

/** Runs one command with the files and environment of this process, and returns its exit code. */
export async function runInProcess(
  argv: readonly string[],
  streams: ProcessStreams,
  signal: AbortSignal,
): Promise<number> {
  const clock = new SystemClock();
  try {
    const plugin = findPlugin(argv, process.env['PATH'] ?? '');
    if (plugin !== undefined) {
      const beforeArguments = process.argv.slice(1, -argv.length);
      return await runPlugin(plugin, [process.execPath, ...process.execArgv, ...beforeArguments]);
    }
    const preferences = readPreferences(process.env, homedir());
    const { connection, rest } = splitConnectionFlags(withDefaultFlags(argv, preferences));
    const files = new KubeconfigFiles(connection.text('kubeconfig'));
    const allowsPlugin = (command: string): boolean => allowsCredentialPlugin(preferences, command);
    const isCompletion = rest[0] === '__complete';
    const transport = new LazyTransport(() => {
      const context = chooseContext(files, connection, allowsPlugin);
      if (isCompletion && context.server === defaultServer) throw new Failure('error: no context is selected');
      return context;
    }, clock);
    try {
      const terminal = processTerminal(
        { transport, clock, namespace: namespaceOf(files, connection), context: connection.text('context') },
        files,
        streams,
      );
      const chosen = {
        requiresSameVersion: connection.on('match-server-version'),
        missingContext: missingContextOf(files, connection.text('context')),
      };
      if (!isCompletion) return await runKubectl(rest, { ...terminal, ...chosen }, signal);
      for (const word of await complete(rest.slice(1), terminal, signal)) terminal.out(`${word}\n`);
      return 0;
    } finally {
      transport.close();
      // An open standard input would keep the process alive.
      streams.stdin.destroy();
    }
  } catch (err) {
    const { text, exitCode } = errorText(err);
    streams.stderr.write(`${text}\n`);
    return exitCode;
  }
}

function missingContextOf(files: KubeconfigFiles, name: string | undefined): string | undefined {
  try {
    return name === undefined || name === '' || files.read().contexts.has(name) ? undefined : name;
  } catch {
    // The command reports a kubeconfig that cannot be read.
    return undefined;
  }
}

/** Falls back to `default`: offline commands need no context, and the others report the error when they connect. */
function namespaceOf(...chosen: Parameters<typeof chooseContext>): string {
  return attempt(() => chooseContext(...chosen).namespace) ?? 'default';
}
