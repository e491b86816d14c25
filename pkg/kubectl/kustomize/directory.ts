import { errorCode, errorMessage } from '../../base/errors.ts';
import { readBytes } from '../objects/file-bytes.ts';
import type { ExtendedTerminal } from '../terminal.ts';
import { BuildError } from './build-error.ts';

/** /a/b/../c is /a/c. */
function cleaned(path: string): string {
  const parts: string[] = [];
  for (const part of path.split('/'))
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  return `/${parts.join('/')}`;
}

const isWithin = (path: string, root: string): boolean => root === '/' || path === root || path.startsWith(`${root}/`);

/** The folder of one kustomization. It reads no files outside of itself, except from URLs. */
export class Folder {
  readonly path: string;
  readonly #terminal: ExtendedTerminal;
  /** Those whose kustomizations led here: a kustomization that needs itself has no end. */
  readonly #visited: readonly string[];
  private constructor(terminal: ExtendedTerminal, path: string, visited: readonly string[]) {
    this.#terminal = terminal;
    this.path = path;
    this.#visited = visited;
  }

  /** Throws BuildError when there is no such folder. */
  static async open(terminal: ExtendedTerminal, path: string): Promise<Folder> {
    refuseRemote(path);
    const absolute = cleaned(path.startsWith('/') ? path : `${terminal.directory ?? ''}/${path}`);
    await confirm(terminal, absolute, path);
    return new Folder(terminal, absolute, []);
  }

  async folder(path: string): Promise<Folder> {
    if (path === '') throw new BuildError('new root cannot be empty');
    refuseRemote(path);
    if (path.startsWith('/')) throw new BuildError(`new root '${path}' cannot be absolute`);
    const absolute = cleaned(`${this.path}/${path}`);
    await confirm(this.#terminal, absolute, absolute);
    const cycle = [this.path, ...this.#visited].find((visited) => isWithin(visited, absolute));
    if (cycle !== undefined)
      throw new BuildError(`cycle detected: candidate root '${absolute}' contains visited root '${cycle}'`);
    return new Folder(this.#terminal, absolute, [this.path, ...this.#visited]);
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
    const absolute = cleaned(path.startsWith('/') ? path : `${this.path}/${path}`);
    if ((await this.#terminal.listDirectory?.(absolute)) !== undefined)
      throw new BuildError(`'${absolute}' must resolve to a file`);
    const bytes = await readOrExplain(this.#terminal, absolute, absolute);
    // A link must not bring another file of the user into the output.
    const { realPath = (given: string) => Promise.resolve(given) } = this.#terminal;
    const [target, root] = [await realPath(absolute), await realPath(this.path)];
    if (!isWithin(target, root)) throw new BuildError(`security; file '${absolute}' is not in or below '${this.path}'`);
    return bytes;
  }
}

function refuseRemote(path: string): void {
  if (/^(?:git@|ssh:|git::|https?:|file:|github\.com[/:])/.test(path) || /\?(?:ref|version)=/.test(path))
    throw new BuildError(`this kubectl clones no repositories: clone ${path} first, and name its folder`);
}

async function confirm(terminal: ExtendedTerminal, absolute: string, shown: string): Promise<void> {
  if (terminal.listDirectory === undefined) throw new BuildError('this terminal has no folders');
  if ((await terminal.listDirectory(absolute)) !== undefined) return;
  const doing = 'must build at directory';
  await readOrExplain(terminal, absolute, shown).catch((err: unknown) => {
    throw err instanceof BuildError ? new BuildError(`${doing}: not a valid directory: ${err.message}`) : err;
  });
  throw new BuildError(`${doing}: '${shown}': file is not directory`);
}

async function readOrExplain(terminal: ExtendedTerminal, absolute: string, shown: string): Promise<Uint8Array> {
  return readBytes(terminal, absolute).catch((err: unknown) => {
    if (errorCode(err) !== 'ENOENT') throw new BuildError(errorMessage(err));
    throw new BuildError(`evalsymlink failure on '${shown}' : lstat ${absolute}: no such file or directory`);
  });
}
