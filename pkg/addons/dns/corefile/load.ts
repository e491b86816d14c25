import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../base/errors.ts';
import { readBlocks, type CorefileSource } from './blocks.ts';
import { serverConfigs, type ServerConfig } from './server-config.ts';

export interface LoadOptions {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly defaultPort: number;
}

export interface LoadedCorefile {
  /** Hash of the Corefile and all files that it imports. */
  readonly fingerprint: string;
  /** Throws CorefileError. */
  readonly parse: () => readonly ServerConfig[];
}

/** Files saved on Windows may be encoded in UTF-16. */
function textOf(bytes: Buffer): string {
  return bytes[0] === 0xff && bytes[1] === 0xfe ? bytes.toString('utf16le', 2) : bytes.toString('utf8');
}

/** Reads a Corefile and its imports. Throws when the file cannot be read; syntax errors are thrown by `parse`. */
export function loadCorefile(file: string, options: LoadOptions): LoadedCorefile {
  let text: string;
  try {
    text = textOf(readFileSync(file));
  } catch (cause) {
    throw new Error(`cannot read the Corefile ${file}: ${errorMessage(cause)}`, { cause });
  }
  const hash = createHash('sha256').update(text);
  const importFiles = (pattern: string, from: string): readonly CorefileSource[] => {
    const sources = filesOf(path.resolve(path.dirname(from), pattern)).map((name) => ({
      file: name,
      text: textOf(readFileSync(name)),
    }));
    for (const source of sources) hash.update(source.text);
    return sources;
  };
  let blocks: ReturnType<typeof readBlocks> | undefined;
  let failure: unknown;
  try {
    blocks = readBlocks({ file, text }, { environment: options.environment, importFiles });
  } catch (err) {
    failure = err;
  }
  return {
    fingerprint: hash.digest('hex'),
    parse: () => {
      if (blocks === undefined) throw failure;
      return serverConfigs(blocks, { defaultPort: options.defaultPort, readNameservers });
    },
  };
}

/** Returns the files that match a pattern. Wildcards are supported in the file name, not in directories. */
function filesOf(pattern: string): readonly string[] {
  const isFile = (name: string): boolean => existsSync(name) && statSync(name).isFile();
  const { dir, base } = path.parse(pattern);
  if (!/[*?]/.test(base)) return isFile(pattern) ? [pattern] : [];
  const wanted = new RegExp(
    `^${base
      .replace(/[.+^${}()|[\]\\]/g, '\\$&')
      .replaceAll('*', '.*')
      .replaceAll('?', '.')}$`,
  );
  return existsSync(dir)
    ? readdirSync(dir)
        .filter((name) => wanted.test(name))
        .sort()
        .map((name) => path.join(dir, name))
        .filter(isFile)
    : [];
}

function readNameservers(file: string): readonly string[] | undefined {
  if (!existsSync(file)) return undefined;
  return textOf(readFileSync(file))
    .split(/\r\n?|\n/)
    .flatMap((line) => {
      const [word, address] = line.trim().split(/\s+/);
      return word === 'nameserver' && address !== undefined ? [address] : [];
    });
}
