import type { ClusterNode, CommandOptions, CommandResult } from '../model/contracts/node.ts';

/** Returns the result of a command line, or undefined for a success without output. */
export type CommandHandler = (command: string) => Partial<CommandResult> | undefined;

/** A node that has files in memory and records the commands that it runs. */
export class FakeNode implements ClusterNode {
  isUp = true;
  readonly kubeletLog = 'read /var/log/kubelet.log';
  readonly readyTimeoutMs = 120_000;
  readonly commands: string[] = [];
  readonly files = new Map<string, string>();
  readonly name: string;
  readonly ip: string;
  readonly #handler: CommandHandler;
  constructor(name: string, handler: CommandHandler = () => undefined, ip = '') {
    this.name = name;
    this.ip = ip;
    this.#handler = handler;
  }
  exec(command: readonly string[], { onLine }: CommandOptions = {}): Promise<CommandResult> {
    const text = command.join(' ');
    this.commands.push(text);
    if (text.startsWith('kubeadm init')) onLine?.('[upload-config] Storing the configuration');
    const result = { code: 0, stdout: '', stderr: '', ...this.#handler(text) };
    if (result.code === 0 && text.startsWith('kubeadm init'))
      this.files.set('/etc/kubernetes/admin.conf', 'clusters:\n- cluster:\n    server: https://192.168.1.10:6443\n');
    if (result.code === 0 && text.startsWith('kubeadm join')) this.files.set('/var/lib/kubelet/config.yaml', '');
    // A real command exits some time after it has printed a line.
    return new Promise((resolve) => void setImmediate(resolve, result));
  }
  async shell(command: readonly string[] = []): Promise<number> {
    return (await this.exec(command)).code;
  }
  writeFile(file: string, content: string): Promise<void> {
    this.files.set(file, content);
    return Promise.resolve();
  }
  readFile(file: string): Promise<string> {
    const text = this.files.get(file);
    if (text !== undefined) return Promise.resolve(text);
    return Promise.reject(Object.assign(new Error(`${file}: no such file`), { code: 'ENOENT' }));
  }
  listFiles(directory: string): Promise<readonly string[]> {
    const below = [...this.files.keys()].filter((file) => file.startsWith(`${directory}/`));
    return Promise.resolve(below.map((file) => file.slice(directory.length + 1)));
  }
  powerOff(): Promise<void> {
    return Promise.resolve();
  }
  powerOn(): Promise<void> {
    return Promise.resolve();
  }
}

/** The result of `kubectl get --output=json` with these items. */
export function listResult(...items: readonly object[]): Partial<CommandResult> {
  return { stdout: JSON.stringify({ items }) };
}
