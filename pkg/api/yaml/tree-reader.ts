import { type Alias, isAlias, isMap, isScalar, isSeq, type ParsedNode, type Scalar } from 'yaml';
import { errorAtLine, YamlError } from './errors.ts';
import type { YamlLimits } from './limits.ts';
import type { SyntaxTree } from './syntax-tree.ts';

/** State shared by the documents of one input. */
export interface YamlInput {
  readonly limits: YamlLimits;
  readonly used: { values: number; aliasBytes: number };
  /** Set if the input has bytes that are not UTF-8. Gets the error for a value that contains some. */
  readonly onInvalidText: ((error: YamlError) => void) | undefined;
}

export type YamlNode = ParsedNode | null;

export const notUtf8 = 'the file is not UTF-8; save it with the encoding UTF-8';

export const isMergeKey = (key: YamlNode): boolean =>
  isScalar(key) && key.value === '<<' && (key.tag === undefined ? key.type === 'PLAIN' : /^!$|:merge$/.test(key.tag));

export const invalidMerge = (): YamlError =>
  new YamlError('syntax', 'yaml: map merge requires map or sequence of maps as the value');

/** The share of a document's values that go-yaml allows to come from aliases. */
function aliasShareMax(values: number): number {
  return 0.99 - 0.89 * Math.min(Math.max((values - 400_000) / 3_600_000, 0), 1);
}

/** Gives a decoder the scalars and the alias targets of one document, within the limits. */
export class TreeReader {
  readonly root: YamlNode;
  readonly #tree: SyntaxTree;
  readonly #input: YamlInput;
  readonly #linesBefore: number;
  readonly #targets = new Map<Alias, ParsedNode>();
  readonly #expanding = new Set<Alias>();
  #values = 0;
  #aliasValues = 0;

  constructor(tree: SyntaxTree, input: YamlInput, linesBefore: number) {
    this.root = tree.root;
    this.#tree = tree;
    this.#input = input;
    this.#linesBefore = linesBefore;
    if (tree.text.includes('*')) this.#findTargets(tree.root, new Map());
  }

  /** The number of values that were read so far. */
  get values(): number {
    return this.#values;
  }

  /** Returns the line of a node in the whole input. */
  lineOf(node: ParsedNode): number {
    return this.#linesBefore + this.#tree.lineOf(node.range[0]);
  }

  errorAt(node: ParsedNode, reason: string): YamlError {
    return errorAtLine('syntax', reason, this.#tree.lineOf(node.range[0]), this.#linesBefore);
  }

  /** An alias refers to the latest anchor of its name. The package's own lookup takes linear time for each alias. */
  #findTargets(node: YamlNode, anchors: Map<string, ParsedNode>): void {
    if (node === null) return;
    if (isAlias(node)) {
      const target = anchors.get(node.source);
      if (target === undefined) throw new YamlError('syntax', `yaml: unknown anchor '${node.source}' referenced`);
      this.#targets.set(node, target);
      return;
    }
    if (node.anchor !== undefined) anchors.set(node.anchor, node);
    if (isSeq(node)) for (const item of node.items) this.#findTargets(item, anchors);
    if (!isMap(node)) return;
    for (const { key, value } of node.items) {
      this.#findTargets(key, anchors);
      this.#findTargets(value, anchors);
    }
  }

  /** Counts one value against the limits. */
  count(textLength = 0): void {
    const { used, limits } = this.#input;
    this.#values++;
    if (++used.values > limits.valuesMax)
      throw new YamlError('limit', `yaml: input has more than ${String(limits.valuesMax)} values`);
    if (this.#expanding.size === 0) return;
    this.#aliasValues++;
    used.aliasBytes += textLength;
    const isMostlyAliases = this.#values > 1000 && this.#aliasValues / this.#values > aliasShareMax(this.#values);
    if (isMostlyAliases || used.aliasBytes > limits.aliasBytesMax)
      throw new YamlError('syntax', 'yaml: document contains excessive aliasing');
  }

  /** Returns the node, or starts the expansion of an alias and returns its target. `leave` ends the expansion. */
  enter(node: YamlNode): YamlNode {
    if (!isAlias(node)) return node;
    this.count();
    if (this.#expanding.has(node)) throw new YamlError('syntax', `yaml: anchor '${node.source}' value contains itself`);
    this.#expanding.add(node);
    return this.#targets.get(node) ?? null;
  }

  leave(node: YamlNode): void {
    if (isAlias(node)) this.#expanding.delete(node);
  }

  /** Counts a scalar, and returns its text. */
  textOf(node: Scalar.Parsed): string {
    const source = this.#tree.text;
    const text = String(node.value ?? '');
    this.count(text.length);
    const { onInvalidText } = this.#input;
    if (onInvalidText !== undefined && text.includes('\ufffd')) {
      const line = this.#tree.lineOf(source.indexOf('\ufffd', node.range[0]));
      onInvalidText(errorAtLine('encoding', notUtf8, line, this.#linesBefore));
    }
    // The package adds a line break to a block scalar that ends the input without one.
    const isBlock = node.type === 'BLOCK_LITERAL' || node.type === 'BLOCK_FOLDED';
    const lacksBreak = isBlock && node.range[1] >= source.length && !/\n *$/.test(source.slice(-200));
    return lacksBreak ? text.replace(/\n$/, '') : text;
  }
}
