import { unlessThrown } from '../../../base/errors.ts';
import { jsonText } from '../../../base/json-text.ts';
import { Failure } from '../../../kubectl/failure.ts';
import type { Flags } from '../../../kubectl/flags/flags.ts';
import {
  emptyKubeconfig,
  type Kubeconfig,
  kubeconfigObject,
  kubeconfigText,
  mergeKubeconfigs,
  readKubeconfig,
} from '../../../kubectl/kubeconfig/kubeconfig.ts';
import type { ExtendedTerminal } from '../../../kubectl/terminal.ts';
import { type Files, resolvePath } from '../../../libraries/simulator/files.ts';
import type { Process } from '../../../libraries/simulator/process.ts';

export const homePath = '/home/user';
export const kubeconfigPath = `${homePath}/.kube/config`;
/** The terminal has one connection. These entries of its kubeconfig stand for it. */
export const serverUrl = 'https://kubernetes.default.svc';
const entryName = 'coxswain';

export const defaultKubeconfig = kubeconfigText({
  currentContext: entryName,
  clusters: new Map([[entryName, { server: serverUrl }]]),
  users: new Map([[entryName, {}]]),
  contexts: new Map([[entryName, { cluster: entryName, user: entryName, namespace: 'default' }]]),
});

function load(files: Files, path: string): Kubeconfig {
  const text = files.read(path);
  return text === undefined ? emptyKubeconfig : readKubeconfig(text, path);
}

/** Sets the namespace of the current context in the default kubeconfig. */
export function setNamespace(files: Files, namespace: string): void {
  const config = load(files, kubeconfigPath);
  const context = { ...config.contexts.get(config.currentContext), namespace };
  const contexts = new Map(config.contexts).set(config.currentContext, context);
  files.write(kubeconfigPath, kubeconfigText({ ...config, contexts }));
}

/** The kubeconfig of one kubectl command: `--kubeconfig`, the files in `$KUBECONFIG`, or `~/.kube/config`. */
export class KubeconfigSelection {
  readonly #files: Files;
  readonly #paths: readonly string[];
  readonly #flags: Flags | undefined;

  constructor({ env, cwd, system }: Pick<Process, 'env' | 'cwd' | 'system'>, flags?: Flags) {
    const names = flags?.isSet('kubeconfig') ? [flags.text('kubeconfig', '')] : env.get('KUBECONFIG')?.split(':');
    const paths = (names ?? []).filter((name) => name !== '').map((name) => resolvePath(cwd, name));
    this.#files = system.files;
    this.#paths = paths.length > 0 ? paths : [kubeconfigPath];
    this.#flags = flags;
  }

  #read(): Kubeconfig {
    return mergeKubeconfigs(this.#paths.map((path) => load(this.#files, path)));
  }

  #contextName(config: Kubeconfig): string {
    return this.#flags?.text('context') ?? config.currentContext;
  }

  /** Returns `default` for a kubeconfig that cannot be read. kubectl reports that with its first request. */
  get namespace(): string {
    const namespace = unlessThrown(Failure, () => {
      const config = this.#read();
      return config.contexts.get(this.#contextName(config))?.['namespace'];
    });
    return typeof namespace === 'string' && namespace !== '' ? namespace : 'default';
  }

  /** Throws Failure unless the context selects the one server and user that the terminal is connected as. */
  assertConnectable(): void {
    const config = this.#read();
    const name = this.#contextName(config);
    const context = config.contexts.get(name);
    const advice = `run "kubectl config use-context ${entryName}", or delete ~/.kube/config to reset it`;
    if (context === undefined) throw new Failure(`error: context "${name}" does not exist; ${advice}`);
    if (config.clusters.get(String(context['cluster']))?.['server'] !== serverUrl)
      throw new Failure(`error: context "${name}" selects a server that this terminal cannot reach; ${advice}`);
    if (context['user'] !== entryName)
      throw new Failure(`error: context "${name}" selects another user; use --as to impersonate a user, or ${advice}`);
  }

  /** Returns the access that `kubectl config` needs. */
  access(): NonNullable<ExtendedTerminal['kubeconfig']> {
    const [file = kubeconfigPath, ...others] = this.#paths;
    return {
      file,
      isExplicit: this.#flags?.isSet('kubeconfig') === true,
      context: this.#flags?.text('context'),
      read: async () => jsonText(kubeconfigObject(this.#read())),
      write: async (text) => {
        if (others.length > 0)
          throw new Failure('error: KUBECONFIG lists several files; use --kubeconfig to select the one to change');
        this.#files.write(file, text);
      },
    };
  }
}
