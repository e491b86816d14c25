import { existsSync, mkdirSync, readFileSync, realpathSync, type Stats, statSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { isNotFound } from '../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { replaceFileSync } from '../../base/files/replace-file.ts';
import { Failure } from '../failure.ts';
import {
  emptyKubeconfig,
  type Fields,
  type Kubeconfig,
  mergeKubeconfigs,
  readKubeconfig,
} from '../kubeconfig/kubeconfig.ts';
import { failedRead } from '../objects/file-bytes.ts';

const fileFields = ['certificate-authority', 'client-certificate', 'client-key', 'tokenFile'];

/** The kubeconfig files in use: --kubeconfig, then KUBECONFIG, then ~/.kube/config. */
export class KubeconfigFiles {
  /** Whether --kubeconfig names the file. */
  readonly isExplicit: boolean;
  readonly #files: readonly string[];
  /** A pipe, as in --kubeconfig <(...), can be read only once. */
  readonly #configs = new Map<string, Kubeconfig>();
  constructor(flag: string | undefined) {
    this.isExplicit = flag !== undefined && flag !== '';
    const named = (flag ?? '') !== '' ? [flag ?? ''] : (process.env['KUBECONFIG'] ?? '').split(path.delimiter);
    const files = [...new Set(named)].filter((file) => file !== '');
    this.#files = files.length > 0 ? files : [path.join(homedir(), '.kube/config')];
  }

  /** Returns the merged files. Paths are made absolute, because each is relative to its own file. */
  read(): Kubeconfig {
    const [first = ''] = this.#files;
    if (this.isExplicit && !existsSync(first)) throw new Failure(`error: stat ${first}: no such file or directory`);
    return mergeKubeconfigs(this.#files.map((file) => absolute(this.#load(file), file)));
  }

  /** Returns the merged files, with paths as the user wrote them. */
  readAsWritten(): Kubeconfig {
    return mergeKubeconfigs(this.#files.map((file) => this.#load(file)));
  }

  #load(file: string): Kubeconfig {
    let config = this.#configs.get(file);
    try {
      config ??= readKubeconfig(readFileSync(file), file);
    } catch (err) {
      if (!isNotFound(err)) failedRead(`error loading config file ${JSON.stringify(file)}: `, file)(err);
      config = emptyKubeconfig;
    }
    this.#configs.set(file, config);
    return config;
  }

  get name(): string {
    return this.#files[0] ?? '';
  }

  /** Returns a path relative to the kubeconfig if the file is below it, and an absolute one otherwise. */
  reference(file: string): string {
    const relative = path.relative(path.dirname(this.#only()), file);
    return relative.startsWith('..') ? path.resolve(file) : relative;
  }

  /** Replaces the file atomically, so that neither a full disk nor a concurrent reader sees a partial file. */
  write(text: string): void {
    const file = this.#only();
    try {
      mkdirSync(path.dirname(path.resolve(file)), { recursive: true });
      const stats = statSync(file, { throwIfNoEntry: false });
      if (stats === undefined) replaceFileSync(file, text, { mode: 0o600 });
      else if (canReplace(file, stats)) replaceFileSync(realpathSync(file), text, { mode: stats.mode & 0o777 });
      else writeFileSync(file, text);
    } catch (err) {
      failedRead('', file)(err);
    }
    this.#configs.clear();
  }

  #only(): string {
    const [file = '', ...more] = this.#files;
    if (more.length > 0)
      throw new Failure('error: KUBECONFIG names several files; choose with --kubeconfig which one to change');
    return file;
  }
}

/** A device, a mount point, and a file that is read-only or belongs to another user must be written in place. */
function canReplace(file: string, stats: Stats): boolean {
  const directory = statSync(path.dirname(realpathSync(file)));
  const isOwn = ({ uid, mode }: Stats): boolean => uid === (process.getuid?.() ?? uid) && (mode & 0o200) !== 0;
  return stats.isFile() && stats.nlink === 1 && stats.dev === directory.dev && isOwn(stats) && isOwn(directory);
}

/** A command without a slash is looked up in PATH. */
function withAbsoluteCommand(exec: JsonObject, directoryPath: string): JsonObject {
  const { command } = exec;
  return typeof command === 'string' && (command.includes('/') || command.includes(path.sep))
    ? { ...exec, command: path.resolve(directoryPath, command) }
    : exec;
}

function absolute(config: Kubeconfig, file: string): Kubeconfig {
  const directoryPath = path.dirname(path.resolve(file));
  const fixed = (fields: Fields): Fields =>
    Object.fromEntries(
      Object.entries(fields).map(([name, value]) => {
        if (name === 'exec' && isJsonObject(value)) return [name, withAbsoluteCommand(value, directoryPath)];
        const isFile = fileFields.includes(name) && typeof value === 'string' && value !== '';
        return [name, isFile ? path.resolve(directoryPath, value) : value];
      }),
    );
  const all = (entries: ReadonlyMap<string, Fields>): ReadonlyMap<string, Fields> =>
    new Map([...entries].map(([name, fields]) => [name, fixed(fields)]));
  return { ...config, clusters: all(config.clusters), users: all(config.users) };
}
