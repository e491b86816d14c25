import { CorefileError, type FilePosition } from './corefile-error.ts';
import { tokenize, type Token } from './tokenize.ts';

/** One line: a plugin or an option, its arguments, and the lines in its braces. */
export interface Line extends FilePosition {
  readonly name: string;
  readonly args: readonly string[];
  readonly lines: readonly Line[];
}

export interface Block extends FilePosition {
  readonly keys: readonly string[];
  readonly lines: readonly Line[];
}

export interface CorefileSource {
  readonly file: string;
  readonly text: string;
}

export interface ReadingOptions {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Returns the files that match the pattern of an `import`, which is relative to the file `from`. */
  readonly importFiles: (pattern: string, from: string) => readonly CorefileSource[];
}

const importsMax = 100;
/** The limit for the tokens that all imports add together. */
export const importedTokensMax = 100_000;
const nestingMax = 16;

/** Parses a Corefile into server blocks, with snippets and imports expanded. Throws CorefileError. */
export function readBlocks(source: CorefileSource, options: ReadingOptions): readonly Block[] {
  return new Reader(source, options).blocks();
}

class Reader {
  readonly #options: ReadingOptions;
  readonly #snippets = new Map<string, readonly Token[]>();
  #tokens: readonly Token[];
  #at = 0;
  #imports = 0;
  #importedTokens = 0;
  constructor({ text, file }: CorefileSource, options: ReadingOptions) {
    this.#options = options;
    this.#tokens = tokenize(text, file, options.environment);
  }

  blocks(): readonly Block[] {
    const blocks: Block[] = [];
    for (let first = this.#peek(); first !== undefined; first = this.#peek()) {
      if (first.text === 'import') {
        this.#import(this.#lineTokens());
        continue;
      }
      const keys = this.#keys(first);
      const braced = this.#peek()?.text === '{';
      if (braced) this.#at++;
      const [key = ''] = keys;
      if (braced && /^\(.+\)$/.test(key) && keys.length === 1)
        this.#snippets.set(key.slice(1, -1), this.#untilBrace(first));
      else blocks.push({ file: first.file, line: first.line, keys, lines: this.#lines(first, braced) });
    }
    return blocks;
  }

  #peek(): Token | undefined {
    return this.#tokens[this.#at];
  }

  /** Reads the keys of a block: separated by spaces or commas, and continued on the next line after a comma. */
  #keys(first: Token): readonly string[] {
    const keys: string[] = [];
    let goesOn = false;
    for (
      let token = this.#peek();
      token !== undefined && token.text !== '{' && (token === first || goesOn || !token.first);
      token = this.#peek()
    ) {
      if (token.text === '}') throw new CorefileError(token, 'closing brace without an opening brace; remove it');
      if (token.text.endsWith('{') && token.text !== '{')
        throw new CorefileError(
          token,
          `"${token.text}" needs a space before its brace: "${token.text.slice(0, -1)} {"`,
        );
      for (const key of token.text.split(',')) if (key !== '') keys.push(key);
      this.#at++;
      goesOn = token.text.endsWith(',');
    }
    return keys;
  }

  #lineTokens(): readonly Token[] {
    const start = this.#at++;
    while (this.#peek()?.first === false && this.#peek()?.text !== '{' && this.#peek()?.text !== '}') this.#at++;
    return this.#tokens.slice(start, this.#at);
  }

  /** Returns the tokens of a snippet up to its closing brace. */
  #untilBrace(opened: Token): readonly Token[] {
    const start = this.#at;
    for (let depth = 1; ; this.#at++) {
      const token = this.#peek();
      if (token === undefined) throw unclosed(opened);
      depth += token.text === '{' ? 1 : token.text === '}' ? -1 : 0;
      if (depth === 0) return this.#tokens.slice(start, this.#at++);
    }
  }

  /** Reads lines up to the closing brace, or to the end of the file when the only block has no braces. */
  #lines(opened: FilePosition, braced: boolean, depth = 1): readonly Line[] {
    if (depth > nestingMax) throw new CorefileError(opened, `blocks are nested more than ${nestingMax} levels deep`);
    const lines: Line[] = [];
    for (let first = this.#peek(); ; first = this.#peek()) {
      if (first === undefined) {
        if (braced) throw unclosed(opened);
        return lines;
      }
      if (first.text === '{')
        throw new CorefileError(first, 'an opening brace must be at the end of the previous line; move it there');
      if (first.text === '}') {
        if (!braced) throw new CorefileError(first, 'closing brace without an opening brace; remove it');
        this.#at++;
        return lines;
      }
      const tokens = this.#lineTokens();
      if (first.text === 'import') {
        this.#import(tokens);
        continue;
      }
      const opens = this.#peek()?.text === '{' && this.#peek()?.first === false;
      if (opens) this.#at++;
      lines.push({
        file: first.file,
        line: first.line,
        name: first.text,
        args: tokens.slice(1).map((token) => token.text),
        lines: opens ? this.#lines(first, true, depth + 1) : [],
      });
    }
  }

  /** Replaces an import with the tokens of the snippet or the files. */
  #import([token, pattern, ...rest]: readonly Token[]): void {
    if (token === undefined) return;
    if (pattern === undefined || rest.length > 0)
      throw new CorefileError(token, 'import takes one argument: the name of a snippet, or a file or pattern of files');
    if (++this.#imports > importsMax)
      throw new CorefileError(token, `more than ${importsMax} imports; check for an import cycle`);
    const { environment, importFiles } = this.#options;
    const tokens =
      this.#snippets.get(pattern.text) ??
      importFiles(pattern.text, token.file).flatMap(({ file, text }) => tokenize(text, file, environment));
    if (tokens.length === 0 && !/[*?[]/.test(pattern.text))
      throw new CorefileError(
        token,
        `import of "${pattern.text}": no snippet of this name is defined above, and no such file exists or it is empty`,
      );
    this.#importedTokens += tokens.length;
    if (this.#importedTokens > importedTokensMax)
      throw new CorefileError(token, `imports add more than ${importedTokensMax} words; check for an import cycle`);
    const imported = tokens.map((row, index) => (index === 0 ? { ...row, first: true } : row));
    this.#tokens = imported.concat(this.#tokens.slice(this.#at));
    this.#at = 0;
  }
}

function unclosed(opened: FilePosition): CorefileError {
  return new CorefileError(opened, 'the block that begins here is not closed; add a closing brace');
}
