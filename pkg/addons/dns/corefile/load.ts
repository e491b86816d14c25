import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { decodeText } from '../../../base/files/decode-text.ts';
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

/** Reads a Corefile and its imports. Throws when the file cannot be read; syntax errors are thrown by `parse`. */
export function loadCorefile(file: string, options: LoadOptions): LoadedCorefile {
  let text: string;
  try {
    text = decodeText(readFileSync(file), { isLenient: true });
  } catch (cause) {
    throw new Error(`cannot read the Corefile ${file}: ${errorMessage(cause)}`, { cause });
  }
  const hash = createHash('sha256').update(text);
  const importFiles = (pattern: string, from: string): readonly CorefileSource[] => {
    const sources = filesOf(path.resolve(path.dirname(from), pattern)).map((name) => ({
      file: name,
      text: decodeText(readFileSync(name), { isLenient: true }),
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
  return decodeText(readFileSync(file), { isLenient: true })
    .split(/\r\n?|\n/)
    .flatMap((line) => {
      const [word, address] = line.trim().split(/\s+/);
      return word === 'nameserver' && address !== undefined ? [address] : [];
    });
}
