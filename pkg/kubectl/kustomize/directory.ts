import { YamlError } from '../../api/yaml/errors.ts';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { errorCode, errorMessage } from '../../base/errors.ts';
import type { JsonValue } from '../../base/json.ts';
import { readBytes } from '../objects/file-bytes.ts';
import { isAbsolutePath, resolveLocalPath, withSlashes } from '../objects/local-path.ts';
import type { ExtendedTerminal } from '../terminal.ts';
import { BuildError } from './build-error.ts';

const isWithin = (path: string, root: string): boolean =>
  path === root || path.startsWith(root.endsWith('/') ? root : `${root}/`);

/** The root directory of one kustomization. It cannot read local files outside itself. */
export class KustomizationRoot {
  readonly path: string;
  readonly #terminal: ExtendedTerminal;
  /** The roots of the enclosing kustomizations, used to detect cycles. */
  readonly #visited: readonly string[];
  private constructor(terminal: ExtendedTerminal, path: string, visited: readonly string[]) {
    this.#terminal = terminal;
    this.path = path;
    this.#visited = visited;
  }

  /** Throws BuildError if the directory does not exist. */
  static async open(terminal: ExtendedTerminal, path: string): Promise<KustomizationRoot> {
    rejectRemote(path);
    const absolute = resolveLocalPath(terminal, terminal.directory ?? '', path);
    await confirm(terminal, absolute, path);
    return new KustomizationRoot(terminal, absolute, []);
  }

  async root(path: string): Promise<KustomizationRoot> {
    if (path === '') throw new BuildError('new root cannot be empty');
    rejectRemote(path);
    if (isAbsolutePath(this.#terminal, path)) throw new BuildError(`new root '${path}' cannot be absolute`);
    const absolute = resolveLocalPath(this.#terminal, this.path, path);
    await confirm(this.#terminal, absolute, absolute);
    const cycle = [this.path, ...this.#visited].find((visited) => isWithin(visited, absolute));
    if (cycle !== undefined)
      throw new BuildError(`cycle detected: candidate root '${absolute}' contains visited root '${cycle}'`);
    return new KustomizationRoot(this.#terminal, absolute, [this.path, ...this.#visited]);
  }

  names(): Promise<readonly string[]> {
    return Promise.resolve(this.#terminal.listDirectory?.(this.path)).then((names) => names ?? []);
  }

  /** Returns the content of a file. Throws BuildError. */
  async read(path: string): Promise<Uint8Array> {
    if (/^https?:\/\//.test(path))
      return readBytes(this.#terminal, path).catch((err: unknown) => {
        throw new BuildError(errorMessage(err));
      });
    const absolute = resolveLocalPath(this.#terminal, this.path, path);
    if ((await this.#terminal.listDirectory?.(absolute)) !== undefined)
      throw new BuildError(`'${absolute}' must resolve to a file`);
    const bytes = await readOrExplain(this.#terminal, absolute, absolute);
    // A symlink must not leak a file from outside the root into the output.
    const { realPath = (given: string) => Promise.resolve(given) } = this.#terminal;
    const [target, realRoot] = [await realPath(absolute), await realPath(this.path)];
    if (!isWithin(withSlashes(this.#terminal, target), withSlashes(this.#terminal, realRoot)))
      throw new BuildError(`security; file '${absolute}' is not in or below '${this.path}'`);
    return bytes;
  }

  /** Returns the first YAML document in a file. Throws BuildError. */
  async readYaml(path: string): Promise<JsonValue> {
    const bytes = await this.read(path);
    try {
      return readYaml(bytes);
    } catch (err) {
      throw err instanceof YamlError ? new BuildError(err.message) : err;
    }
  }
}

function rejectRemote(path: string): void {
  if (/^(?:git@|ssh:|git::|https?:|file:|github\.com[/:])/.test(path) || /\?(?:ref|version)=/.test(path))
    throw new BuildError(
      `this kubectl does not support remote repositories: clone ${path} and use the local directory`,
    );
}

async function confirm(terminal: ExtendedTerminal, absolute: string, shown: string): Promise<void> {
  if (terminal.listDirectory === undefined) throw new BuildError('this terminal does not support directories');
  if ((await terminal.listDirectory(absolute)) !== undefined) return;
  const operationName = 'must build at directory';
  await readOrExplain(terminal, absolute, shown).catch((err: unknown) => {
    throw err instanceof BuildError ? new BuildError(`${operationName}: not a valid directory: ${err.message}`) : err;
  });
  throw new BuildError(`${operationName}: '${shown}': file is not directory`);
}

async function readOrExplain(terminal: ExtendedTerminal, absolute: string, shown: string): Promise<Uint8Array> {
  return readBytes(terminal, absolute).catch((err: unknown) => {
    if (errorCode(err) !== 'ENOENT') throw new BuildError(errorMessage(err));
    throw new BuildError(`evalsymlink failure on '${shown}' : lstat ${absolute}: no such file or directory`);
  });
}
