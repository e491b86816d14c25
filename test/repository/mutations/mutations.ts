// Finds the places where a source file can be mutated, and builds mutations in so that each can be switched on alone.
import ts from 'typescript';

export interface Mutation {
  /** The file and the mutation's position among those of the file, as `FILE#INDEX`. */
  readonly id: string;
  readonly file: string;
  readonly line: number;
  readonly start: number;
  readonly end: number;
  readonly isInFunction: boolean;
  readonly original: string;
  /** An empty replacement removes a statement. */
  readonly replacement: string;
}

const otherOperators: Readonly<Record<string, string>> = {
  '===': '!==',
  '!==': '===',
  '&&': '||',
  '||': '&&',
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '+': '-',
  '-': '+',
  '*': '/',
  '/': '*',
};

function isCondition(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isIfStatement(parent)) return parent.expression === node;
  return ts.isConditionalExpression(parent) && parent.condition === node;
}

function isRemovable(node: ts.Node): boolean {
  if (ts.isExpressionStatement(node)) return !/^(super|assert)\(/.test(node.getText());
  if (ts.isReturnStatement(node)) return node.expression === undefined;
  return ts.isBreakOrContinueStatement(node) || ts.isThrowStatement(node);
}

function replacementFor(node: ts.Node): string | undefined {
  if (isRemovable(node)) return '';
  if (ts.isBinaryExpression(node)) {
    const operator = otherOperators[node.operatorToken.getText()];
    if (operator !== undefined) return `(${node.left.getText()}) ${operator} (${node.right.getText()})`;
  }
  if (isCondition(node)) return `!(${node.getText()})`;
  if (node.kind === ts.SyntaxKind.TrueKeyword) return 'false';
  if (node.kind === ts.SyntaxKind.FalseKeyword) return 'true';
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  // Parentheses would end an optional chain.
  const dropsFilter = node.expression.name.text === 'filter' && !ts.isOptionalChain(node);
  return dropsFilter ? node.expression.expression.getText() : undefined;
}

export function possibleMutations(file: string, text: string): readonly Mutation[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const mutations: Mutation[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node)) return;
    const replacement = replacementFor(node);
    if (replacement !== undefined) {
      const start = node.getStart();
      const line = source.getLineAndCharacterOfPosition(start).line + 1;
      const isInFunction = ts.findAncestor(node, ts.isFunctionLike) !== undefined;
      const id = `${file}#${mutations.length}`;
      mutations.push({ id, file, line, start, end: node.end, isInFunction, original: node.getText(), replacement });
    }
    node.forEachChild(visit);
  };
  source.forEachChild(visit);
  return mutations;
}

/** Draws mutations with equal probability. It skips those that overlap an earlier one. */
export function drawMutations(all: readonly Mutation[], count: number, random: () => number): readonly Mutation[] {
  const remaining = [...all];
  const drawn: Mutation[] = [];
  while (drawn.length < count) {
    const [next] = remaining.splice(Math.floor(random() * remaining.length), 1);
    if (next === undefined) break;
    if (!drawn.some(({ file, start, end }) => file === next.file && start < next.end && next.start < end))
      drawn.push(next);
  }
  return drawn;
}

/** Returns the text of a file in which `isMutated(ID)` decides whether each mutation applies. They must not overlap. */
export function withSwitches(text: string, mutations: readonly Mutation[]): string {
  let result = text;
  for (const { id, start, end, original, replacement } of mutations.toSorted((a, b) => b.start - a.start)) {
    const isOn = `globalThis.isMutated?.('${id}')`;
    const code = replacement === '' ? `{ if (!${isOn}) ${original} }` : `(${isOn} ? (${replacement}) : (${original}))`;
    result = result.slice(0, start) + code + result.slice(end);
  }
  return result;
}

/** Returns the text of a file that calls `isMutated(ID)` at the place of each mutation, but behaves as before. */
export function withProbes(text: string, mutations: readonly Mutation[]): string {
  const characters = text.split('');
  // Inner mutations are listed after outer ones, and have to be wrapped first.
  for (const { id, start, end, replacement } of mutations.toReversed()) {
    const probe = `globalThis.isMutated?.('${id}')`;
    const isStatement = replacement === '';
    characters[start] = (isStatement ? `{ ${probe}; ` : `(${probe}, `) + characters[start];
    characters[end - 1] += isStatement ? ' }' : ')';
  }
  return characters.join('');
}
