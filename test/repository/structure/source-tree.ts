import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import ts from 'typescript';
import { packageRules } from '../../../pkg/layers.ts';

export const root = path.resolve(import.meta.dirname, '../../..');

export interface SourceFile {
  /** Relative to the repository, with forward slashes. */
  readonly file: string;
  readonly text: string;
  /** The imported source files, relative to the repository. */
  readonly imports: readonly string[];
  /** Packages and node: modules. */
  readonly packages: readonly string[];
}

/** Lists the tracked files, and the untracked ones that Git does not ignore. */
export function listFiles(pattern: RegExp): readonly string[] {
  const listing = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard', '-z'], {
    cwd: root,
    maxBuffer: 64 * 2 ** 20,
  }).toString();
  return listing.split('\0').filter((file) => pattern.test(file) && existsSync(path.join(root, file)));
}

export function isGenerated(file: string): boolean {
  return file.startsWith('pkg/generated/');
}

export function isTest(file: string): boolean {
  return /\.(test|contract)\.ts$/.test(file) || file.startsWith('test/') || /\/(testing|testdata)\//.test(file);
}

/** Reads all sources with their imports, including type imports and dynamic imports. */
export function readSources(): readonly SourceFile[] {
  return listFiles(/^(pkg|cmd|test|deploy|proto)\/.*\.tsx?$/).map((file) => {
    const text = readFileSync(path.join(root, file), 'utf8');
    const names = ts.preProcessFile(text, true, true).importedFiles.map((row) => row.fileName);
    const local = names.filter((name) => name.startsWith('.'));
    return {
      file,
      text,
      imports: local.map((name) => path.posix.normalize(path.posix.join(path.posix.dirname(file), name))),
      packages: names.filter((name) => !name.startsWith('.')),
    };
  });
}

export interface Export {
  /** `function`, `const`, `interface` ... */
  readonly form: string;
  readonly name: string;
  /** The offset of the declaration in the file. */
  readonly index: number;
}

/** Finds exports by their lines, so exports in a code generator's templates are included. */
export function exportsOf({ text }: Pick<SourceFile, 'text'>): readonly Export[] {
  const lines = text.matchAll(/^export (?:async |abstract )?(function\*?|class|const|let|interface|type) (\w+)/gm);
  return [...lines].map(({ 1: form = '', 2: name = '', index }) => ({ form, name, index }));
}

/** Returns the package in pkg/layers.ts whose path is the longest prefix of `file`. */
export function packageOf(file: string): string | undefined {
  return Object.keys(packageRules)
    .filter((rule) => file === rule || file.startsWith(`${rule}/`))
    .sort((a, b) => b.length - a.length)[0];
}

/** Directories that hold several independent components. */
const groups =
  /^pkg\/((addons|libraries|tools)\/[^/]+|base\/(pki|iptables)|node\/(systemd|crictl|saved)|cluster\/(model|host|network|images|rootfs|builder|saved-files)|etcd\/(raft|client|ctl)|cri\/[^/]+)(?=\/|$)/;

/** Returns the component that a path belongs to, such as `pkg/kubelet` for `pkg/kubelet/volumes`. */
export function componentOf(file: string): string {
  return groups.exec(file)?.[0] ?? file.split('/').slice(0, 2).join('/');
}

export interface FunctionSize {
  readonly name: string;
  readonly line: number;
  readonly statements: number;
}

/** Counts the statements of each function in a file, including those of nested functions. */
export function functionSizes(source: SourceFile): readonly FunctionSize[] {
  const parsed = ts.createSourceFile(source.file, source.text, ts.ScriptTarget.ES2022);
  const found: FunctionSize[] = [];
  /** Returns the number of statements at and below the node. */
  const visit = (node: ts.Node): number => {
    let statements = ts.isStatement(node) && !ts.isBlock(node) ? 1 : 0;
    ts.forEachChild(node, (child) => {
      statements += visit(child);
    });
    if (ts.isFunctionLike(node) && 'body' in node && node.body !== undefined) {
      const line = parsed.getLineAndCharacterOfPosition(node.getStart(parsed)).line + 1;
      const name = 'name' in node && node.name !== undefined ? (node.name as ts.Node).getText(parsed) : '(anonymous)';
      found.push({ name, line, statements });
    }
    return statements;
  };
  visit(parsed);
  return found;
}
