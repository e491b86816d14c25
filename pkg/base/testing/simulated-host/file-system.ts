// Versions of node:fs whose root is a temporary directory.
import fs from 'node:fs';
import path from 'node:path';

type Call = (...args: unknown[]) => unknown;

const repository = path.resolve(import.meta.dirname, '../../../..');
const readsOnly = /^(exists|l?stat|readFile|readdir)(Sync)?$/;
const takesTwoPaths = /^(copyFile|cp|link|rename|symlink)(Sync)?$/;
const returnsPath = /^(mkdir|mkdtemp|readlink|realpath)(Sync)?$/;

export class SimulatedFiles {
  /** The real directory that appears as "/". */
  root = '';
  workingDirectory = '/';
  /** The owner that all files appear to have. */
  uid = 0;
  readonly #record: (line: string) => void;

  constructor(record: (line: string) => void) {
    this.#record = record;
  }

  realPath(file: string): string {
    if (this.root === '') throw new Error('the simulated host has not booted');
    // A descriptor is that of a file which was opened below the root.
    if (file.startsWith(`${this.root}/`) || file.startsWith('/proc/self/fd/')) return file;
    return this.root + path.resolve(this.workingDirectory, file);
  }

  exists(file: string): boolean {
    return fs.existsSync(this.realPath(file));
  }

  read(file: string): string {
    return fs.readFileSync(this.realPath(file), 'utf8');
  }

  list(directory: string): readonly string[] {
    return this.exists(directory) ? fs.readdirSync(this.realPath(directory)).sort() : [];
  }

  makeDirectory(directory: string): void {
    fs.mkdirSync(this.realPath(directory), { recursive: true });
  }

  write(file: string, content: string | Uint8Array = '', mode = 0o644): void {
    this.makeDirectory(path.dirname(file));
    fs.writeFileSync(this.realPath(file), content, { mode });
  }

  symlink(target: string, link: string): void {
    this.makeDirectory(path.dirname(link));
    this.remove(link);
    fs.symlinkSync(path.isAbsolute(target) ? this.realPath(target) : target, this.realPath(link));
  }

  copy(from: string, to: string): void {
    fs.cpSync(this.realPath(from), this.realPath(to), { recursive: true, verbatimSymlinks: true });
  }

  copyFromRepository(from: string, to: string): void {
    fs.cpSync(path.join(repository, from), this.realPath(to), { recursive: true });
  }

  remove(file: string): void {
    fs.rmSync(this.realPath(file), { recursive: true, force: true });
  }

  /** Returns the content of each file below a directory. A key also has an unusual mode, or the target of a link. */
  contents(directory: string, into = new Map<string, string>()): Map<string, string> {
    for (const name of this.list(directory)) {
      const file = path.join(directory, name);
      const stats = fs.lstatSync(this.realPath(file));
      const mode = (stats.mode & 0o777).toString(8);
      if (stats.isDirectory()) this.contents(file, into);
      if (stats.isSymbolicLink()) into.set(`${file} -> ${this.#withoutRoot(fs.readlinkSync(this.realPath(file)))}`, '');
      if (stats.isFile()) into.set(mode === '644' ? file : `${file} (${mode})`, this.read(file));
    }
    return into;
  }

  modules(): Readonly<Record<string, object>> {
    const promises = this.#confine(fs.promises);
    return { fs: { ...this.#confine(fs), promises }, 'fs/promises': promises };
  }

  #withoutRoot(text: string): string {
    return text.replaceAll(this.root, '');
  }

  #confine(module: object): object {
    const members = Object.entries(module).map(([name, member]: [string, unknown]) => {
      if (typeof member !== 'function' || /^[A-Z_]/.test(name)) return [name, member];
      return [name, (...args: unknown[]) => this.#call(name, member as Call, args)];
    });
    return Object.fromEntries(members) as object;
  }

  #argument(name: string, value: unknown, index: number): unknown {
    if (index > (takesTwoPaths.test(name) ? 1 : 0)) return value;
    if (value instanceof URL) return this.realPath(value.pathname);
    if (Buffer.isBuffer(value)) return Buffer.from(this.realPath(value.toString('latin1')), 'latin1');
    if (typeof value !== 'string' || value === '') return value;
    const isRelativeLink = name.startsWith('symlink') && index === 0 && !path.isAbsolute(value);
    const readsRepository = readsOnly.test(name) && value.startsWith(`${repository}/`);
    return isRelativeLink || readsRepository ? value : this.realPath(value);
  }

  #call(name: string, call: Call, args: readonly unknown[]): unknown {
    if (/^l?chown/.test(name)) return Promise.resolve(this.#record(`chown ${args.join(' ')}`));
    const translate = (result: unknown): unknown => {
      if (result instanceof fs.Stats) result.uid = this.uid;
      return typeof result === 'string' && returnsPath.test(name) ? this.#withoutRoot(result) || '/' : result;
    };
    const result = call(...args.map((value, index) => this.#argument(name, value, index)));
    const isPromise = typeof result === 'object' && result !== null && 'then' in result;
    return isPromise ? (result as Promise<unknown>).then(translate) : translate(result);
  }
}
