import { errorCode } from '../../base/errors.ts';
import type { Call } from '../command.ts';
import { Failure, rejectIf, throwAll } from '../failure.ts';
import type { ExtendedTerminal } from '../terminal.ts';
import { failedRead, readBytes } from './file-bytes.ts';
import { expandPattern } from './file-pattern.ts';

export interface InputFile {
  /** The path as it appears in messages. */
  readonly path: string;
  readonly content: Uint8Array | string;
}

export interface InputFiles {
  readonly files: readonly InputFile[];
  /** Whether the user has named exactly one file, and not a stream or several files of a directory. */
  readonly isSingle: boolean;
}

const quoted = (path: string): string => JSON.stringify(path);

/** Returns the manifests below a directory, or undefined if the path is not one. */
async function manifestsIn(
  terminal: ExtendedTerminal,
  path: string,
  deep: boolean,
): Promise<readonly string[] | undefined> {
  const names = await terminal.listDirectory?.(path);
  if (names === undefined) return undefined;
  const found: string[] = [];
  for (const name of names) {
    const location = `${path.replace(/\/+$/, '')}/${name}`.replace(/^(\.\/)+/, '');
    // Links to directories are not followed: they may form a loop.
    const isDirectory = (await terminal.listDirectory?.(location)) !== undefined;
    if (!isDirectory && /\.(json|yaml|yml)$/.test(name)) found.push(location);
    else if (isDirectory && deep && (await terminal.isLink?.(location)) !== true)
      found.push(...((await manifestsIn(terminal, location, deep)) ?? []));
  }
  return found;
}

/** Reads a file or the manifests of a directory. Returns undefined if the path does not exist. */
async function readPath(
  terminal: ExtendedTerminal,
  path: string,
  deep: boolean,
): Promise<readonly InputFile[] | undefined> {
  const below = path === '-' ? undefined : await manifestsIn(terminal, path, deep);
  const files: InputFile[] = [];
  for (const each of below ?? [path])
    try {
      files.push({ path: each === '-' ? 'STDIN' : each, content: await readBytes(terminal, each) });
    } catch (err) {
      if (below === undefined && errorCode(err) === 'ENOENT') return undefined;
      failedRead('', each)(err);
    }
  return files;
}

/** Reads the files, directories, patterns and URLs of --filename, or builds --kustomize. */
export async function readFiles({ command, flags, terminal }: Call): Promise<InputFiles> {
  const kustomization = flags.text('kustomize', '');
  // In upstream, --recursive is the default of these two commands.
  const [paths, deep] = [flags.all('filename'), flags.on('recursive', ['set selector', 'wait'].includes(command))];
  if (kustomization !== '') {
    rejectIf(
      [paths.length > 0, 'only one of -f or -k can be specified'],
      [flags.on('recursive'), "the -k flag can't be used with -f or -R"],
    );
    const { buildKustomization } = await import('../kustomize/build.ts');
    return {
      files: [{ path: kustomization, content: await buildKustomization(kustomization, terminal) }],
      isSingle: true,
    };
  }
  const files: InputFile[] = [];
  const problems: Failure[] = [];
  for (const path of paths) {
    const literal = await readPath(terminal, path, deep);
    const matches = literal === undefined ? await expandPattern(terminal, path) : [path];
    files.push(...(literal ?? []));
    if (literal === undefined)
      for (const match of matches) files.push(...((await readPath(terminal, match, deep)) ?? []));
    if (matches.length === 0) problems.push(new Failure(`error: the path ${quoted(path)} does not exist`));
    else if (files.length + problems.length === 0)
      problems.push(
        new Failure(`error: error reading [${matches.join(' ')}]: recognized file extensions are [.json .yaml .yml]`),
      );
  }
  throwAll(problems);
  return { files, isSingle: files.length === 1 && !paths.includes('-') };
}

/** Returns the body for --raw: the one file that --filename names. */
export async function readRawBody({ flags, terminal }: Call): Promise<string> {
  const [path = '', ...more] = flags.all('filename');
  rejectIf(
    [path === '' || more.length > 0, '--raw can only use a single local file or stdin'],
    [/^https?:\/\//.test(path), '--raw cannot read from a url'],
    [flags.on('recursive'), '--raw and --recursive are mutually exclusive'],
    [flags.has('selector'), '--raw and --selector (-l) are mutually exclusive'],
    [flags.has('output'), '--raw and --output are mutually exclusive'],
  );
  return terminal.readFile(path).catch(failedRead('', path));
}
