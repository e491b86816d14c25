import { Composer, isCollection, isPair, Lexer, LineCounter, Parser } from 'yaml';
import type { CST, Document, DocumentOptions, ParseOptions, SchemaOptions, YAMLError } from 'yaml';

export interface SyntaxLimits {
  /** Collections nested in one another. */
  readonly depthMax: number;
  /** Tokens of the lexer. A comma, and a line break inside a scalar, cost more and count as `costlyTokens`. */
  readonly tokensMax: number;
}

export class YamlLimitError extends Error {
  override readonly name = 'YamlLimitError';
  readonly code: 'depth' | 'tokens';
  constructor(code: YamlLimitError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

export interface ComposedYaml {
  readonly documents: readonly Document.Parsed[];
  readonly lines: LineCounter;
}

type Options = ParseOptions & DocumentOptions & SchemaOptions;
type Collection = CST.BlockMap | CST.BlockSequence | CST.FlowCollection;

const costlyTokens = 4;
const tokensPerStep = 1000;
/** An error costs a stack trace. A document with more errors than this is not composed to its end. */
const errorsMax = 2000;

/**
 * Parses like `parseAllDocuments` without `prettyErrors`, but checks the limits while it reads and yields after every
 * few milliseconds of work, so that a server can serve other requests in between. Throws YamlLimitError.
 */
export function* composeInSteps(
  text: string,
  options: Options,
  limits: SyntaxLimits,
  itemsPerStep = 500,
): Generator<void, ComposedYaml> {
  const lines = new LineCounter();
  const tokens = yield* parseTokens(text, lines, limits);
  const composer = new Composer({ ...options, keepSourceTokens: true });
  const documents: Document.Parsed[] = [];
  const parts: Parts[] = [];
  let directives: CST.Token[] = [];
  for (const [index, token] of tokens.entries()) {
    if (token.type === 'directive') directives.push(token);
    if (token.type === 'document') {
      const own = new Parts(options, directives, itemsPerStep);
      yield* own.reduce(token.value);
      parts.push(own);
      directives = [];
    }
    documents.push(...composer.next(token));
    if (token.type === 'document' || index % tokensPerStep === 0) yield;
  }
  documents.push(...composer.end());
  for (const [index, document] of documents.entries()) {
    parts[index]?.complete(document);
    yield;
  }
  return { documents, lines };
}

function* parseTokens(text: string, lines: LineCounter, limits: SyntaxLimits): Generator<void, CST.Token[]> {
  const parser = new Parser(lines.addNewLine);
  const tokens: CST.Token[] = [];
  let count = 0;
  let pauseAt = tokensPerStep;
  lines.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    count += lexeme === ',' ? costlyTokens : lexeme.length > 2 ? 1 + costlyTokens * lineBreaks(lexeme) : 1;
    if (count > limits.tokensMax)
      throw new YamlLimitError('tokens', `document has more than ${limits.tokensMax} tokens`);
    for (const token of parser.next(lexeme)) tokens.push(token);
    // The stack also has the document and the current scalar.
    if (parser.stack.length > limits.depthMax + 2)
      throw new YamlLimitError('depth', `exceeded max depth of ${limits.depthMax}`);
    if (count < pauseAt) continue;
    pauseAt = count + tokensPerStep;
    yield;
  }
  for (const token of parser.end()) tokens.push(token);
  return tokens;
}

function lineBreaks(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++;
  return count;
}

const isCollectionToken = (token: CST.Token | null | undefined): token is Collection =>
  token?.type === 'block-map' || token?.type === 'block-seq' || token?.type === 'flow-collection';

/**
 * The library composes a document in one call. This class composes the leading items of large collections beforehand, a
 * few at a time, removes them from the syntax tree, and puts them back into the nodes that are made of the rest.
 */
class Parts {
  readonly #options: Options;
  readonly #directives: readonly CST.Token[];
  readonly #itemsPerStep: number;
  readonly #removed = new Map<CST.Token, { readonly items: readonly unknown[]; readonly offset: number }>();
  readonly #errors: YAMLError[] = [];
  readonly #warnings: YAMLError[] = [];
  constructor(options: Options, directives: readonly CST.Token[], itemsPerStep: number) {
    this.#options = { ...options, keepSourceTokens: true };
    this.#directives = directives;
    this.#itemsPerStep = itemsPerStep;
  }

  /** Returns the number of items that are left in the token, at all depths. */
  *reduce(token: CST.Token | null | undefined): Generator<void, number> {
    if (!isCollectionToken(token)) return 0;
    const all: readonly CST.CollectionItem[] = token.items;
    const { offset } = token;
    const items: unknown[] = [];
    let from = 0;
    let left = 0;
    for (const [index, { key, value }] of all.entries()) {
      if (left >= this.#itemsPerStep) {
        if (this.#errors.length + this.#warnings.length <= errorsMax || this.#errors.length === 0)
          for (const item of this.#compose(token, all.slice(from, index), from > 0)) items.push(item);
        [from, left] = [index, 0];
        yield;
      }
      left++;
      if (isCollectionToken(key)) left += yield* this.reduce(key);
      if (isCollectionToken(value)) left += yield* this.reduce(value);
    }
    if (from === 0) return left;
    const rest = all.slice(from);
    Object.assign(token, { items: token.type === 'flow-collection' ? [filler(token), ...rest] : rest });
    this.#removed.set(token, { items, offset });
    return left;
  }

  /** Composes some items of a collection, and moves the offset of the collection behind them. */
  #compose(token: Collection, items: readonly CST.CollectionItem[], continues: boolean): readonly unknown[] {
    const isFlow = token.type === 'flow-collection';
    const value = isFlow ? flowPart(token, items, continues) : ({ ...token, items } as Collection);
    const start = [sourceToken('doc-start', '---', token), sourceToken('newline', '\n', token)];
    const source: CST.Token = { type: 'document', offset: token.offset, start, value };
    const [document] = new Composer(this.#options).compose([...this.#directives, source]);
    if (document === undefined || !isCollection(document.contents)) throw new Error('a collection was not composed');
    // Outer collections are composed later, and their errors come first among those at one position.
    this.#errors.unshift(...document.errors);
    if (this.#warnings.length < errorsMax) this.#warnings.push(...document.warnings);
    this.#restore(document.contents);
    if (!isFlow) token.offset = document.contents.range[1];
    return isFlow ? document.contents.items.slice(continues ? 1 : 0, -1) : document.contents.items;
  }

  complete(document: Document.Parsed): void {
    this.#restore(document.contents);
    document.warnings.push(...this.#warnings);
    if (this.#errors.length > 0)
      document.errors = [...document.errors, ...this.#errors].sort((a, b) => a.pos[0] - b.pos[0]);
  }

  /** Puts the removed items back, and releases the syntax tree. */
  #restore(node: unknown): void {
    if (typeof node !== 'object' || node === null) return;
    const holder = node as { srcToken: CST.Token | undefined };
    const removed = holder.srcToken === undefined ? undefined : this.#removed.get(holder.srcToken);
    holder.srcToken = undefined;
    if (isPair(node)) {
      this.#restore(node.key);
      this.#restore(node.value);
    }
    if (!isCollection(node)) return;
    for (const item of node.items) this.#restore(item);
    if (removed === undefined) return;
    node.items = removed.items.concat(node.items.slice(node.flow === true ? 1 : 0));
    if (node.range) node.range[0] = removed.offset;
  }
}

function sourceToken(type: CST.SourceToken['type'], source: string, { offset }: Collection): CST.SourceToken {
  return { type, offset, indent: 0, source };
}

/** Stands for the items before or after a part of a flow collection, so that the commas of the part are checked. */
function filler(token: CST.FlowCollection, start: CST.SourceToken[] = []): CST.CollectionItem {
  const scalar: CST.FlowScalar = { type: 'scalar', offset: token.offset, indent: token.indent, source: 'filler' };
  return token.start.source === '{' ? { start, key: scalar, sep: [] } : { start, value: scalar };
}

function flowPart(token: CST.FlowCollection, items: readonly CST.CollectionItem[], continues: boolean): Collection {
  const end =
    token.start.source === '{' ? sourceToken('flow-map-end', '}', token) : sourceToken('flow-seq-end', ']', token);
  const last = filler(token, [sourceToken('comma', ',', token)]);
  return { ...token, items: [...(continues ? [filler(token)] : []), ...items, last], end: [end] };
}
