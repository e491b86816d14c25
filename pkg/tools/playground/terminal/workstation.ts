import { Failure } from '../../../kubectl/failure.ts';
import { linesOfText } from '../../../libraries/simulator/commands/input.ts';
import { type Files, mountedFiles } from '../../../libraries/simulator/files.ts';
import type { PodNetwork } from '../../../libraries/simulator/network.ts';
import { CommandError } from '../../../libraries/simulator/command-error.ts';
import type { Process, System } from '../../../libraries/simulator/process.ts';
import { terminalCommands } from './commands.ts';
import { HomeDirectory } from './home-directory.ts';
import type { TerminalHost } from './host.ts';
import { defaultKubeconfig, homePath, kubeconfigPath, KubeconfigSelection, setNamespace } from './kubeconfig.ts';
import { LocalPorts } from './local-ports.ts';
import { TerminalNetwork } from './network.ts';

const historyPath = `${homePath}/.bash_history`;
const historyCharsMax = 50_000;
/** Stands for the newlines of a multi-line command in the history file. */
const newlineSymbol = '\u2424';
/** Remembers the namespace that the dashboard selected last, so that a reload does not undo the user's own choice. */
const selectedNamespacePath = `${homePath}/.kube/dashboard-namespace`;

const defaultFiles = new Map([
  [`${homePath}/.bashrc`, 'alias k=kubectl\nalias ll="ls -l"\n'],
  [kubeconfigPath, defaultKubeconfig],
]);

/** The simulated computer on which terminal sessions run. They share its files, history and local ports. */
export class Workstation {
  readonly host: TerminalHost;
  readonly ports: LocalPorts;
  readonly files: Files;
  /** The commands whose arguments complete like kubectl's. */
  readonly kubectlNames = new Set(['kubectl']);
  readonly #home: HomeDirectory;

  constructor(host: TerminalHost) {
    this.host = host;
    this.ports = new LocalPorts(() => host.onPortsChange?.());
    this.#home = new HomeDirectory(host.storage);
    const root = new Map(Object.entries({ 'tmp/': '', 'etc/passwd': `user:x:1000:1000::${homePath}:/bin/bash\n` }));
    this.files = mountedFiles([
      { path: '/', volume: root, subPath: '', isReadOnly: false },
      { path: homePath, volume: this.#home.volume, subPath: '', isReadOnly: false },
    ]);
    this.#restoreDefaultFiles();
  }

  #restoreDefaultFiles(): void {
    for (const [path, text] of defaultFiles) {
      const name = path.slice(homePath.length + 1);
      if (!this.#home.volume.has(name)) this.#home.volume.set(name, text);
    }
  }

  /** Saves the home directory and loads the changes of other tabs. Throws if the storage is full. */
  sync(): void {
    this.#restoreDefaultFiles();
    this.#home.sync();
  }

  get history(): readonly string[] {
    return linesOfText(this.files.read(historyPath) ?? '').map((line) => line.replaceAll(newlineSymbol, '\n'));
  }

  addToHistory(command: string): void {
    if (command.trim() === '' || command.startsWith(' ') || this.history.at(-1) === command) return;
    const text = `${this.files.read(historyPath) ?? ''}${command.replaceAll('\n', newlineSymbol)}\n`;
    const start = text.length > historyCharsMax ? text.indexOf('\n', text.length - historyCharsMax) + 1 : 0;
    this.#home.volume.set(historyPath.slice(homePath.length + 1), text.slice(start));
  }

  /** Switches the current context to a namespace, unless that is already the dashboard's last selection. */
  selectNamespace(namespace: string): void {
    if ((this.files.read(selectedNamespacePath) ?? 'default') === namespace) return;
    try {
      setNamespace(this.files, namespace);
      this.files.write(selectedNamespacePath, namespace);
    } catch (err) {
      // The user has broken the kubeconfig. kubectl reports that.
      if (!(err instanceof Failure || err instanceof CommandError)) throw err;
    }
  }

  /** Returns the network of a process, which resolves short names in the namespace of its kubeconfig. */
  networkOf(process: Pick<Process, 'env' | 'cwd' | 'system'>): PodNetwork {
    const { namespace } = new KubeconfigSelection(process);
    return new TerminalNetwork(this.host, this.ports, namespace, process.system.killed);
  }

  /** Creates the system for one session, whose processes stop when `killed` aborts. */
  createSystem(killed: AbortSignal, log: (text: string) => void): System {
    const unsupported = (operation: string) => (): never => {
      throw new CommandError(`cannot ${operation} in this terminal`);
    };
    const commands = terminalCommands(this);
    return {
      clock: this.host.clock,
      files: this.files,
      hostname: 'coxswain',
      ip: '127.0.0.1',
      uid: 1000,
      gid: 1000,
      version: '',
      env: new Map(Object.entries({ HOME: homePath, USER: 'user', SHELL: '/bin/bash', PATH: '/usr/bin:/bin' })),
      killed,
      network: new TerminalNetwork(this.host, this.ports, 'default', killed),
      command: ['bash'],
      commands: () => commands,
      log,
      allocateMemory: unsupported('read an endless file'),
      listen: unsupported('listen on a port'),
      signal: unsupported('signal PID 1'),
      onSignal: () => undefined,
    };
  }
}
