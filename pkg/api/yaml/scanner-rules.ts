/** Syntax that YAML 1.2 and the `yaml` package allow, but go-yaml rejects. */
import { CST } from 'yaml';

export interface ScannerError {
  readonly reason: string;
  /** go-yaml finds the error in its parser, which counts lines from zero. */
  readonly isOfParser?: boolean;
}

const tabAsToken = { reason: 'found character that cannot start any token' };
const tabAsIndentation = { reason: 'found a tab character that violates indentation' };
const tabInBlockScalar = { reason: 'found a tab character where an indentation space is expected' };

/** Whether a line other than the first has a tab before this column. */
function hasTabBefore(column: number, text: string): boolean {
  for (const [, spaces = ''] of text.matchAll(/\n( *)\t/g)) if (spaces.length < column) return true;
  return false;
}

function escapeError(quoted: string): ScannerError | undefined {
  for (const [escape] of quoted.matchAll(/\\(?:(?:u|U0000)[dD][89a-fA-F]|[^])/g)) {
    if (escape === '\\/') return { reason: 'found unknown escape character' };
    if (escape.length > 2) return { reason: 'found invalid Unicode character escape code' };
  }
  return undefined;
}

/** Follows the lexemes of a document with the state of go-yaml's scanner. */
export class ScannerRules {
  /** The parser's open nodes. */
  readonly #stack: readonly CST.Token[];
  readonly #closingBrackets: string[] = [];
  #isLineStart = true;
  /** A key can start here, so a tab would be indentation. */
  #allowsKey = true;
  /** Only whitespace has followed a plain scalar, and go-yaml reads it with that scalar. */
  #followsPlainScalar = false;
  #blockHeader: string | undefined;
  #expectsScalar = false;
  constructor(stack: readonly CST.Token[]) {
    this.#stack = stack;
  }

  check(lexeme: string): ScannerError | undefined {
    if (this.#expectsScalar) return this.#scalar(lexeme);
    if (lexeme === CST.DOCUMENT) return undefined;
    if (lexeme === CST.SCALAR) {
      this.#expectsScalar = true;
      return undefined;
    }
    const isLineStart = this.#isLineStart;
    this.#isLineStart = lexeme === '\n';
    if (lexeme === '\n') {
      this.#allowsKey = true;
      return undefined;
    }
    if (lexeme[0] === ' ' || lexeme[0] === '\t') {
      this.#isLineStart = isLineStart;
      return lexeme.includes('\t') ? this.#tab(lexeme, isLineStart) : undefined;
    }
    this.#followsPlainScalar = false;
    if (lexeme === '-' || lexeme === '?' || lexeme === ':') return undefined;
    this.#allowsKey = false;
    return this.#token(lexeme);
  }

  /** The least column of a value in the innermost block collection. */
  #valueColumn(): number {
    const collection = this.#stack.findLast((token) => token.type === 'block-map' || token.type === 'block-seq');
    return collection === undefined ? 0 : collection.indent + 1;
  }

  #tab(whitespace: string, isLineStart: boolean): ScannerError | undefined {
    if (!this.#followsPlainScalar)
      return this.#allowsKey && this.#closingBrackets.length === 0 ? tabAsToken : undefined;
    return isLineStart && whitespace.indexOf('\t') < this.#valueColumn() ? tabAsIndentation : undefined;
  }

  #token(lexeme: string): ScannerError | undefined {
    switch (lexeme[0]) {
      case '[':
      case '{':
        this.#closingBrackets.push(lexeme === '[' ? ']' : '}');
        return undefined;
      case ']':
      case '}':
        this.#closingBrackets.pop();
        return undefined;
      case '|':
      case '>':
        this.#blockHeader = lexeme;
        return undefined;
      case '"':
        return escapeError(lexeme);
      case '&':
      case '*':
        return /^.[\w-]+(?:$|[?:%@`])/.test(lexeme)
          ? undefined
          : { reason: 'did not find expected alphabetic or numeric character' };
      case '%':
        return /^%YAML\s+(?!1\.1\b)\d/.test(lexeme) ? { reason: 'found incompatible YAML document' } : undefined;
      default:
        return undefined;
    }
  }

  #scalar(text: string): ScannerError | undefined {
    const header = this.#blockHeader;
    this.#expectsScalar = false;
    this.#blockHeader = undefined;
    if (header !== undefined) return /\d/.test(header) ? undefined : blockScalarError(text);
    if (text === '') return undefined;
    this.#isLineStart = false;
    this.#allowsKey = false;
    this.#followsPlainScalar = true;
    if (text.includes('\t') && hasTabBefore(this.#valueColumn(), text)) return tabAsIndentation;
    const bracket = this.#closingBrackets.at(-1);
    if (bracket === undefined) return undefined;
    if (text.startsWith(':')) return { reason: 'did not find expected node content', isOfParser: true };
    return text.includes('?', 1)
      ? { reason: `did not find expected ',' or '${bracket}'`, isOfParser: true }
      : undefined;
  }
}

/** Checks the lines of a block scalar whose indentation is that of its first text. */
function blockScalarError(text: string): ScannerError | undefined {
  if (!text.includes('\t')) return undefined;
  const start = text.search(/[^ \n]/);
  const indentation = start - text.lastIndexOf('\n', start) - 1;
  return text[start] === '\t' || hasTabBefore(indentation, text) ? tabInBlockScalar : undefined;
}
