import { sleep } from '../../../base/clock.ts';
import { joinLines } from '../../../libraries/simulator/commands/input.ts';
import { getopt } from '../../../libraries/simulator/commands/options.ts';
import { resolvePath } from '../../../libraries/simulator/files.ts';
import { allCommands } from '../../../libraries/simulator/images/image-commands.ts';
import { assertWithinLimit } from '../../../libraries/simulator/limits.ts';
import type { PodNetwork } from '../../../libraries/simulator/network.ts';
import { CommandError } from '../../../libraries/simulator/command-error.ts';
import { type Executable, noInput, type Process, spawn } from '../../../libraries/simulator/process.ts';
import { runShell } from '../../../libraries/simulator/shell/shell.ts';
import type { TerminalHost } from './host.ts';
import { kubectl } from './kubectl.ts';
import { clearScreen } from './line-editor.ts';
import type { LocalPorts } from './local-ports.ts';

/** The parts of the workstation that its commands use. */
interface CommandContext {
  readonly host: TerminalHost;
  readonly ports: LocalPorts;
  readonly kubectlNames: Set<string>;
  readonly history: readonly string[];
  networkOf(process: Process): PodNetwork;
}

const helpText = `This is a bash-like shell that runs in your browser.

  kubectl, k        Manage the cluster. Press Tab to complete.
  vi, nano FILE     Edit a file. Files in ~ are saved.
  curl, wget URL    Reach a Service, a pod IP, a node port, or a
                    port of "kubectl proxy" or "port-forward".
  watch COMMAND     Repeat a command until you press Ctrl+C.
  COMMAND &         Run in the background. See jobs, fg, kill.

Pipes, redirections, here-documents, variables, loops and aliases
work. Put your own aliases in ~/.bashrc. Other commands:
`;

/** Runs a command and returns its standard output. */
async function capture(process: Process, argv: readonly string[]): Promise<{ code: number; text: string }> {
  let text = '';
  const out = (more: string): void => void (text = assertWithinLimit(text + more));
  const code = await spawn({ ...process, input: noInput, out }, argv);
  return { code, text };
}

const watch: Executable = async (process) => {
  const { number, operands } = getopt(process.argv, 'n|interval:', { stopsAtOperand: true });
  if (operands.length === 0) throw new CommandError('usage: watch [-n SECONDS] COMMAND', 2);
  const [seconds, command] = [Math.max(0.1, number('n', 2)), operands.join(' ')];
  for (;;) {
    const { text } = await capture(process, ['bash', '-c', `alias k=kubectl; eval "$1" 2>&1`, 'watch', command]);
    process.out(`${clearScreen}Every ${seconds}s: ${command}\n\n${text}`);
    await sleep(process.system.clock, seconds * 1000, { signal: process.system.killed });
  }
};

/** The Kubernetes tutorials get a node's address from minikube. This provides that address and nothing else. */
const minikube: Executable = async (process) => {
  const [subcommand = '', name] = process.argv.slice(1).filter((arg) => arg !== '--url');
  const isUrl = subcommand === 'service' && process.argv.length === 4 && process.argv.includes('--url');
  if (!isUrl && (subcommand !== 'ip' || name !== undefined))
    throw new CommandError('this is not a minikube cluster; only "minikube ip" and "minikube service NAME --url" work');
  const get = async (object: string, path: string): Promise<string> => {
    const { text } = await capture(process, ['kubectl', 'get', object, `-o=jsonpath={${path}}`]);
    if (text === '') throw new CommandError(`found no ${isUrl ? 'node port' : 'node address'}`);
    return text;
  };
  const ip = await get('nodes', '.items[0].status.addresses[?(@.type=="InternalIP")].address');
  const ports = isUrl ? (await get(`service/${name ?? ''}`, '.spec.ports[*].nodePort')).split(' ') : [];
  process.out(joinLines(isUrl ? ports.map((port) => `http://${ip}:${port}`) : [ip]));
  return 0;
};

/** Returns the commands of the terminal: those of a simulated container, plus kubectl and interactive tools. */
export function terminalCommands(workstation: CommandContext): Readonly<Record<string, Executable>> {
  const edit: Executable = async ({ argv, cwd, system: { files, killed } }) => {
    const [name, ...others] = getopt(argv, '').operands;
    if (name === undefined || others.length > 0) throw new CommandError(`usage: ${argv[0] ?? ''} FILE`, 2);
    const path = resolvePath(cwd, name);
    if (files.isDirectory(path)) throw new CommandError(`${name}: Is a directory`);
    if (!files.isDirectory(resolvePath(path, '..'))) throw new CommandError(`${name}: No such directory`);
    const text = await workstation.host.edit(name, files.read(path) ?? '', killed);
    if (text !== undefined) files.write(path, text === '' || text.endsWith('\n') ? text : `${text}\n`);
    return 0;
  };
  const withNetwork =
    (name: string): Executable =>
    (process) => {
      const system = { ...process.system, commands: () => allCommands, network: workstation.networkOf(process) };
      return spawn({ ...process, system }, [name, ...process.argv.slice(1)]);
    };
  const print =
    (text: () => string): Executable =>
    ({ argv, out }) => {
      if (argv.length > 1) throw new CommandError('takes no arguments', 2);
      out(text());
      return 0;
    };
  const { stress: _stress, ps: _ps, mount: _mount, ...common } = allCommands;
  // The terminal has a scrollback buffer, so pagers only print.
  const pager: Executable = (process) => spawn(process, ['cat', ...process.argv.slice(1)]);
  const commands: Readonly<Record<string, Executable>> = {
    ...common,
    ...Object.fromEntries(['curl', 'nc', 'nslookup', 'wget'].map((name) => [name, withNetwork(name)])),
    bash: runShell,
    clear: print(() => clearScreen),
    complete: ({ argv }) => {
      const { value, operands } = getopt(argv, 'o: F:');
      if (value('F')?.includes('kubectl') !== true) throw new CommandError("only kubectl's completion is supported");
      for (const name of operands) workstation.kubectlNames.add(name);
      return 0;
    },
    help: print(
      () =>
        `${helpText}\n${Object.keys(commands)
          .sort()
          .join(' ')
          .replace(/(.{1,62})(?: |$)/g, '  $1\n')}`,
    ),
    history: print(() => joinLines(workstation.history.map((line, at) => `${String(at + 1).padStart(5)}  ${line}`))),
    jq: async (process) => (await import('./jq/jq.ts')).jq(process),
    kubectl: (process) => kubectl(process, workstation),
    less: pager,
    minikube,
    more: pager,
    nano: edit,
    vi: edit,
    vim: edit,
    watch,
  };
  return commands;
}
