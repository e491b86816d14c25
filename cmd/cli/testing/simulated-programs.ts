// The programs that the drivers run: in the toolbox, in the sandbox, on a node, or through Vagrant.
import { readFileSync, writeSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { createSync, extractSync } from 'tar';
import {
  simulatedChildPid,
  type ProgramCall,
  type ProgramResult,
} from '../../../pkg/base/testing/simulated-host/programs.ts';
import type { SimulatedHost } from '../../../pkg/base/testing/simulated-host/simulated-host.ts';
import { adminKubeconfigText } from './admin-kubeconfig.ts';
import { SimulatedKernel, type InitProcess } from './simulated-kernel.ts';

const apiServerManifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const builtImageId = 'b'.repeat(64);

function flagValue(argv: readonly string[], flag: string): string {
  const inline = argv.find((word) => word.startsWith(`${flag}=`))?.slice(flag.length + 1);
  return inline ?? (argv.includes(flag) ? (argv[argv.indexOf(flag) + 1] ?? '') : '');
}

/** Separates a command from the programs that put it into namespaces. */
function unwrap(argv: readonly string[]): { readonly command: readonly string[]; readonly pid?: number } {
  const toolbox = argv.findIndex((word) => word.endsWith('/toolbox.sh'));
  if (toolbox >= 0) return { command: argv.slice(toolbox + 4) };
  const nsenter = argv.findIndex((word) => word.endsWith('/nsenter'));
  if (nsenter < 0) return { command: argv[1] === '--library-path' ? argv.slice(3) : argv };
  const end = argv.indexOf('--', nsenter);
  const command = argv.slice(end + 1).filter((word) => !word.endsWith('/join.sh'));
  return { command, pid: Number(/(\d+)\/ns\//.exec(argv[end - 1] ?? '')?.[1]) };
}

/** Leaves out the text of the script that syncs files, and its time. */
function describe(command: readonly string[]): string {
  const [, , , script, since, ...trees] = command;
  if (script !== 'sync-trees.sh') return command.join(' ');
  return `sync ${since === '0' ? 'all' : 'changed'} files of ${trees.join(' ')}`;
}

export class SimulatedPrograms {
  readonly kernel: SimulatedKernel;
  /** Results for the command lines that contain a text. */
  readonly replies = new Map<string, ProgramResult>();
  showsWholeCalls = false;
  kubeletVersion = '';
  readonly #host: SimulatedHost;
  readonly #vmStates = new Map<string, string>();

  constructor(host: SimulatedHost) {
    this.#host = host;
    this.kernel = new SimulatedKernel(host);
  }

  run(call: ProgramCall): ProgramResult | Promise<ProgramResult> {
    const { command, pid = 0 } = unwrap(call.argv);
    const init = this.kernel.inits.get(pid);
    const line = describe(command);
    const { argv, env, detached } = call;
    const shown = this.showsWholeCalls ? `${argv.join(' ')} ${JSON.stringify({ env, detached })}` : line;
    this.#host.record(`[${init?.name ?? 'host'}] ${shown}`);
    const reply = [...this.replies].find(([part]) => line.includes(part))?.[1];
    if (reply !== undefined) return reply;
    if (command[0]?.endsWith('/launch.sh')) return this.#launch(command, init);
    if (init === undefined) return this.#runOnHost({ ...call, argv: command });
    if (init.name === 'sandbox') return this.#runInSandbox(command, init);
    return this.runOnNode(`/proc/${pid}/root`, command, call.input);
  }

  #launch(command: readonly string[], sandbox: InitProcess | undefined): ProgramResult {
    const { files, record } = this.#host;
    const launcher = this.kernel.launch(command, sandbox);
    if (command.at(-1) === 'm-k8s' && files.exists(`${sandbox?.directory}/quick.json`)) {
      const root = `/proc/${launcher + 1}/root`;
      files.write(`${root}/etc/kubernetes/admin.conf`, adminKubeconfigText('https://127.0.0.1:6443'));
      const controlApi = createServer(({ method, url = '' }, response) => {
        record(`[m-k8s] control API: ${method} ${url}`);
        const { code = 200, stdout = url.startsWith('/nodes') ? 'server: inside' : '' } = this.replies.get(url) ?? {};
        response.writeHead(code).end(stdout);
      });
      this.kernel.listen(launcher + 1, `${root}/run/coxswain.sock`, controlApi);
    }
    return { stdout: String(launcher) };
  }

  #runInSandbox(command: readonly string[], { pid, directory }: InitProcess): ProgramResult {
    const { files } = this.#host;
    // The caller closes its copies of the sockets once the process has started.
    const inherit = (port: number): unknown => setImmediate(() => this.kernel.listen(pid, port));
    if (command.includes('forward')) {
      inherit(Number(files.read(`${directory}/host-port`)));
      setImmediate(() => files.write(`${directory}/api.sock`));
    }
    if (command.includes('--page-file'))
      inherit((JSON.parse(files.read(flagValue(command, '--page-file'))) as { port: number }).port);
    if (command.includes('uplink')) {
      const uplink = createServer(({ url = '' }, response) => response.end(this.replies.get(url)?.stdout));
      this.kernel.listen(pid, flagValue(command, '--listen'), uplink);
    }
    return {};
  }

  async runOnNode(root: string, command: readonly string[], input: Promise<Buffer>): Promise<ProgramResult> {
    const { files } = this.#host;
    const line = command.join(' ');
    const file = root + command.at(-1);
    if (/^(cat|test) /.test(line)) return files.exists(file) ? { stdout: files.read(file) } : { code: 1 };
    if (command[0] === 'tee') files.write(file, files.read(file) + String(await input));
    if (command[3] === 'write-file.sh') files.write(root + command[4], await input);
    if (line.startsWith('kubectl get pv')) return { stdout: '{"items": []}' };
    const restartsQuickNode = line === 'systemctl restart single-node';
    const unit = restartsQuickNode ? files.read(`${root}/run/systemd/generator/single-node.service`) : '';
    const quickVersion = /--kubernetes-version=(\S+)/.exec(unit)?.[1];
    if (quickVersion !== undefined) this.kubeletVersion = `v${quickVersion}.0`;
    return command[0] === 'kubeadm' ? { stdout: this.#kubeadm(root, command) } : {};
  }

  #kubeadm(root: string, command: readonly string[]): string {
    const { files } = this.#host;
    const [, verb, noun] = command;
    const setVersion = (text: string): void => {
      const version = /v(1\.\d+)\.0/.exec(text);
      if (version === null) return;
      this.kubeletVersion = version[0];
      files.write(root + apiServerManifest, `command: --emulated-version=${version[1]}\nimage: current\n`);
    };
    if (verb === 'token') return 'second.0123456789abcdef\n';
    if (verb === 'config') return 'current\n';
    if (verb === 'upgrade' && noun === 'apply') setVersion(command.join(' '));
    if (verb === 'init' && noun === 'phase') return `${'c'.repeat(64)}\n`;
    if (verb === 'init' || verb === 'join') files.write(`${root}/var/lib/kubelet/config.yaml`);
    if (verb !== 'init') return '';
    const config = files.read(root + flagValue(command, '--config'));
    const address = /advertiseAddress: (\S+)/.exec(config)?.[1];
    setVersion(config);
    files.makeDirectory(`${root}/etc/kubernetes/pki`);
    files.write(`${root}/etc/kubernetes/admin.conf`, adminKubeconfigText(`https://${address}:6443`));
    return '[upload-config] Storing the configuration\n';
  }

  #runOnHost(call: ProgramCall): ProgramResult | Promise<ProgramResult> {
    const { files } = this.#host;
    const { argv, input } = call;
    if (argv.includes('tar')) return this.#runTar(call);
    if (argv.includes('du')) return { stdout: '102400\ttotal\n' };
    if (argv.some((word) => word.endsWith('/docker-buildx'))) return this.#buildx(argv);
    switch (argv[0]) {
      case 'cp':
        if (argv[2] === '-t') {
          const [target = '', ...sources] = argv.slice(3).map((file) => file.replace(/^\/\.host/, ''));
          for (const source of sources) files.copy(source, path.join(target, path.basename(source)));
        } else {
          files.copy(argv.at(-2) ?? '', argv.at(-1) ?? '');
        }
        return {};
      case 'bash':
        // This script unpacks Debian packages.
        files.makeDirectory(`${argv.at(-1)}/usr`);
        return {};
      case 'zstd':
        return { stdout: readFileSync(argv.at(-1) ?? '') };
      case 'slirp4netns':
        this.kernel.addProcess(simulatedChildPid, argv);
        return { isDaemon: true };
      case 'vagrant':
        return { stdout: this.#vagrant(call) };
      case 'ssh': {
        const words = [...(argv[4] ?? '').matchAll(/'([^']*)'/g)].map(([, word = '']) => word);
        return this.runOnNode(`/vms/${argv[3]}`, words.slice(3), input);
      }
      default:
        return {};
    }
  }

  async #runTar({ argv, input, stdio }: ProgramCall): Promise<ProgramResult> {
    if (argv.includes('--extract')) {
      extractSync({ cwd: flagValue(argv, '-C'), preserveOwner: false, input: await input });
      return {};
    }
    const listFile = flagValue(argv.toReversed(), '--files-from');
    const names = this.#host.files.read(listFile).split('\0').filter(Boolean);
    const filter = (name: string): boolean => !argv.includes(`--exclude=${name}`);
    const archive = createSync({ cwd: flagValue(argv, '--chdir'), portable: true, filter }, names);
    writeSync(Number(stdio?.[1]), Buffer.concat([...archive]));
    return {};
  }

  #buildx(argv: readonly string[]): ProgramResult {
    const [cache = '', build = ''] = argv.slice(argv.findIndex((word) => word.endsWith('/cache/builder')));
    const directory = build.replace('/run/cache', cache.replace('/.host', ''));
    const index = { manifests: [{ digest: `sha256:${builtImageId}` }] };
    this.#host.files.write(`${directory}/output/index.json`, JSON.stringify(index));
    return { stderr: '#1 DONE\n' };
  }

  #vagrant({ argv: [, verb, ...args], env = {} }: ProgramCall): string {
    const { files } = this.#host;
    const workers = Array.from({ length: Number(env['WORKERS']) }, (_, index) => `w${index + 1}-k8s`);
    const named = args.filter((word) => !word.startsWith('-'));
    const names = named.length > 0 ? named : ['m-k8s', ...workers];
    const idFile = (name: string): string => `${env['VAGRANT_DOTFILE_PATH']}/machines/${name}/libvirt/id`;
    for (const name of names) {
      if (verb === 'up') files.write(idFile(name), name);
      if (verb === 'destroy') files.remove(idFile(name));
      if (verb === 'up' || verb === 'halt') this.#vmStates.set(name, verb === 'up' ? 'running' : 'shutoff');
    }
    return names
      .map((name) => `0,${name},state,${files.exists(idFile(name)) ? this.#vmStates.get(name) : 'not_created'}\n`)
      .join('');
  }
}
