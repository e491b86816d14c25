import { Composer, CST, Lexer, LineCounter, type ParsedNode, Parser } from 'yaml';
import type { Sliced } from '../../base/work.ts';
import { errorAtLine, YamlError } from './errors.ts';
import { type YamlLimits, keyLengthMax } from './limits.ts';
import { type ScannerError, ScannerRules } from './scanner-rules.ts';
import { upstreamSyntaxError } from './syntax-messages.ts';
import { LargeCollections } from './large-collections.ts';

export interface SyntaxTree {
  readonly root: ParsedNode | null;
  readonly text: string;
  /** Returns the line of an offset, from 1. */
  lineOf(offset: number): number;
}

type LexerState = (this: LexerInternals) => Generator<string, unknown>;
/** Private members of the package's lexer. read-yaml.test.ts fails if a new version changes them. */
interface LexerInternals {
  readonly buffer: string;
  readonly flowLevel: number;
  pos: number;
  indentNext: number;
  parsePlainScalar: LexerState;
  parseFlowCollection: LexerState;
  parseQuotedScalar: LexerState;
}

/** go-yaml ignores indentation between brackets and between quotes, where YAML 1.2 requires it. */
class LenientLexer extends Lexer {}
for (const name of ['parseFlowCollection', 'parseQuotedScalar'] as const) {
  const strict = (Lexer.prototype as unknown as LexerInternals)[name];
  (LenientLexer.prototype as unknown as LexerInternals)[name] = function* () {
    const { indentNext } = this;
    this.indentNext = 0;
    const next = yield* strict.call(this);
    this.indentNext = indentNext;
    return next;
  };
}

/** For go-yaml, the colon in `[a:, b:]` is part of the scalar. */
(LenientLexer.prototype as unknown as LexerInternals).parsePlainScalar = function* () {
  const steps = (Lexer.prototype as unknown as LexerInternals).parsePlainScalar.call(this);
  if (this.flowLevel === 0) return yield* steps;
  const [marker = '', text = ''] = [...steps];
  const colon = /^:[,\]}]$/.test(this.buffer.slice(this.pos, this.pos + 2)) ? ':' : '';
  this.pos += colon.length;
  yield marker;
  yield text + colon;
  return 'flow';
};

/** Rewrites what the package reads differently in double quotes: `\'`, and empty lines after an escaped line break. */
function withStandardEscapes(quoted: string): string {
  if (!/\\(?:'|\n[ \t]*\n)/.test(quoted)) return quoted;
  return quoted.replace(/\\(?:\n[ \t\n]*|.)/g, (escape) => {
    if (escape === "\\'") return "'";
    return escape[1] === '\n' ? `\\\n${'\\n\\\n'.repeat(lineBreaks(escape) - 1)}` : escape;
  });
}

const composerOptions = {
  schema: 'failsafe',
  resolveKnownTags: false,
  strict: false,
  uniqueKeys: false,
  keepSourceTokens: true,
} as const;
const directivesMax = 100;
const tokensPerStep = 2000;
/**
 * The token cost of a comma and of a scalar line, because the `yaml` package handles each list and scalar in one call.
 */
const costlyTokens = 6;
/** The characters that YAML does not allow anywhere. */
const controlCharacter = /[^\t\n\r\x20-\x7e\x85\xa0-\ufffd]/;

/** Finds the first alias without an anchor. go-yaml reports it before any syntax error on a later line. */
class AliasTracker {
  readonly #anchors = new Set<string>();
  unknown: { readonly name: string; readonly offset: number } | undefined;

  add(lexeme: string, offset: number): void {
    if (lexeme.startsWith('&')) this.#anchors.add(lexeme.slice(1));
    else if (/^\*[\w-]+$/.test(lexeme) && !this.#anchors.has(lexeme.slice(1)))
      this.unknown ??= { name: lexeme.slice(1), offset };
  }
}

/** Records the first error that only go-yaml has. */
interface Scanned {
  error?: ScannerError & { readonly offset: number };
}

/** Runs the package's lexer and parser to the end of the first document, and checks the limits after each token. */
function* parseFirstDocument(
  text: string,
  lines: LineCounter,
  limits: YamlLimits,
  aliases: AliasTracker,
  scanned: Scanned,
): Generator<void, CST.Token[]> {
  const parser = new Parser(lines.addNewLine);
  const rules = new ScannerRules(parser.stack);
  lines.addNewLine(0);
  const found: CST.Token[] = [];
  let count = 0;
  let pauseAt = tokensPerStep;
  let isPlain = false;
  let previous = '';
  for (const lexeme of new LenientLexer().lex(text)) {
    count += lexeme === ',' ? costlyTokens : lexeme.length > 2 ? 1 + costlyTokens * lineBreaks(lexeme) : 1;
    if (count > limits.tokensMax || found.length > directivesMax)
      throw new YamlError('limit', `yaml: document has more than ${String(limits.tokensMax)} tokens`);
    if (lexeme.length > limits.quotedLengthMax && !isPlain && lexeme.startsWith('"'))
      throw new YamlError('limit', `yaml: quoted text is longer than ${String(limits.quotedLengthMax)} characters`);
    // The lexer takes these for the end of the document even after the header of a block scalar.
    if (!isPlain && (lexeme === '---' || lexeme === '...') && (text[parser.offset - 1] ?? '\n') !== '\n')
      return [{ type: 'error', offset: parser.offset, source: lexeme, message: 'Unexpected document marker' }];
    if (lexeme === ':' && previous.length > keyLengthMax)
      return [{ type: 'error', offset: parser.offset, source: lexeme, message: 'The key is too long' }];
    previous = lexeme;
    const error = rules.check(lexeme);
    if (error !== undefined) scanned.error ??= { ...error, offset: parser.offset };
    const source = !isPlain && lexeme.startsWith('"') ? withStandardEscapes(lexeme) : lexeme;
    if (!isPlain) aliases.add(lexeme, parser.offset);
    isPlain = lexeme === CST.SCALAR;
    // A stray bracket gives the document so far, and then an error.
    for (const token of parser.next(source)) if (/^(document|error|directive)$/.test(token.type)) found.push(token);
    if (found.length > 0 && found.at(-1)?.type !== 'directive') {
      return lexeme === '\n' ? [...found, ...unclosedQuoteErrors(text, parser.offset)] : found;
    }
    parser.offset += lexeme.length - source.length;
    // The stack also holds the document and the current scalar.
    if (parser.stack.length > limits.depthMax + 2) throw tooDeep(limits);
    if (count < pauseAt) continue;
    pauseAt = count + tokensPerStep;
    yield;
  }
  return [...found, ...parser.end()];
}

/**
 * An empty line ends a document that is one quoted scalar or flow collection. go-yaml also ignores what follows, but
 * scans one more token, and so notices a quote that is never closed.
 */
function unclosedQuoteErrors(text: string, documentEnd: number): CST.ErrorToken[] {
  const rest = text.slice(documentEnd);
  const start = rest.search(/^[ \t]*[^\s#]/m);
  const next = start < 0 ? '' : rest.slice(start).trimStart();
  const [quote] = next;
  if ((quote !== '"' && quote !== "'") || next.includes(quote, 1)) return [];
  return [{ type: 'error', offset: text.length, source: '', message: `Missing closing ${quote}quote` }];
}

function lineBreaks(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++;
  return count;
}

export function tooDeep({ depthMax }: YamlLimits): YamlError {
  return new YamlError('depth', `yaml: exceeded max depth of ${String(depthMax)}`);
}

/** Parses the first document of a text with LF line ends. All scalars stay text, and aliases stay unresolved. */
export function* syntaxTree(text: string, limits: YamlLimits, linesBefore: number): Sliced<SyntaxTree> {
  if (controlCharacter.test(text)) throw new YamlError('syntax', 'yaml: control characters are not allowed');
  const lines = new LineCounter();
  const lineOf = (offset: number): number => lines.linePos(offset).line;
  const aliases = new AliasTracker();
  const scanned: Scanned = {};
  const tokens = yield* parseFirstDocument(text, lines, limits, aliases, scanned);
  let first: YamlError | undefined;
  const fail = (code: string, message: string, offset: number): never => {
    const { unknown } = aliases;
    if (unknown !== undefined && lineOf(unknown.offset) < lineOf(offset))
      first ??= new YamlError('syntax', `yaml: unknown anchor '${unknown.name}' referenced`);
    if (first === undefined) {
      const { reason, line } = upstreamSyntaxError({ code, message, offset }, text);
      first = code === 'RESOURCE_EXHAUSTION' ? tooDeep(limits) : errorAtLine('syntax', reason, line, linesBefore);
    }
    throw first;
  };
  // The composer's own handler builds an Error for every problem and goes on, which takes seconds on a broken file.
  const onError = (
    where: number | number[] | { offset: number },
    code: string,
    message: string,
    isWarning?: boolean,
  ): void => {
    if (isWarning === true) return;
    fail(code, message, typeof where === 'number' ? where : Array.isArray(where) ? (where[0] ?? 0) : where.offset);
  };
  const compose = (source: readonly CST.Token[]): ParsedNode | null => {
    const composer = new Composer(composerOptions);
    Object.assign(composer, { onError });
    const [document] = composer.compose(source);
    return document?.contents ?? null;
  };
  const directives = tokens.filter(({ type }) => type === 'directive');
  const large = new LargeCollections((part) => compose([...directives, part]));
  for (const token of tokens) if (token.type === 'document') yield* large.reduce(token.value);
  const root = compose(tokens);
  large.restore(root);
  const stray = tokens.find((token) => token.type === 'error');
  if (stray !== undefined) fail('UNEXPECTED_TOKEN', stray.message, stray.offset);
  if (scanned.error !== undefined) {
    const { reason, offset, isOfParser } = scanned.error;
    const line = lineOf(offset);
    throw errorAtLine('syntax', reason, isOfParser === true || line === 1 ? line - 1 : line, linesBefore);
  }
  return { root, text, lineOf };
}
