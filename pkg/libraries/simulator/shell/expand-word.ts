import { globRegExp } from '../commands/patterns.ts';
import { type Files, resolvePath } from '../files.ts';
import { assertWithinLimit } from '../limits.ts';
import { CommandError } from '../command-error.ts';
import { evaluateArithmetic, type Variables } from './arithmetic.ts';
import type { Command, Modifier, Word, WordPart } from './syntax.ts';

/** The shell state that word expansion needs. */
export interface ExpansionContext extends Variables {
  /** `$1`, `$2` and so on. */
  readonly positional: readonly string[];
  /** Whether expanding an unset variable is an error (`set -u`). */
  readonly rejectsUnset: boolean;
  readonly cwd: string;
  readonly files: Files;
  /** Runs a script in a subshell and returns its standard output. */
  capture(script: Command): Promise<string>;
  /** Runs a script in a subshell and returns the path of a file with its standard output. */
  captureToFile(script: Command): Promise<string>;
}

/** An expanded part of a word. Only the results of unquoted expansions are split into fields. */
interface Piece {
  readonly text: string;
  readonly isSplit: boolean;
}

async function expandPart(part: WordPart, context: ExpansionContext): Promise<string> {
  switch (part.kind) {
    case 'literal':
      return part.text;
    case 'command':
      return (await context.capture(part.script)).replace(/\n+$/, '');
    case 'process':
      return context.captureToFile(part.script);
    case 'arithmetic':
      return String(evaluateArithmetic(await expandToString(part.expression, context), context));
    case 'invalid':
      throw new CommandError(part.message);
    case 'variable': {
      const value = part.name === '@' || part.name === '*' ? context.positional.join(' ') : context.get(part.name);
      if (part.modifier !== undefined) return applyModifier(part.name, value, part.modifier, context);
      if (value === undefined && context.rejectsUnset) throw new CommandError(`${part.name}: parameter not set`);
      return value ?? '';
    }
  }
}

async function applyModifier(
  name: string,
  value: string | undefined,
  { operator, hasColon, word, second }: Modifier,
  context: ExpansionContext,
): Promise<string> {
  const isSet = value !== undefined && !(hasColon && value === '');
  if (isSet && ['-', '=', '?'].includes(operator)) return value;
  if (!isSet && operator === '+') return '';
  const operand = await expandToString(word, context);
  const secondOperand = second && (await expandToString(second, context));
  const text = value ?? '';
  switch (operator) {
    case 'length':
      return String(text.length);
    case '-':
    case '+':
      return operand;
    case '=':
      context.set(name, operand);
      return operand;
    case '?':
      throw new CommandError(`${name}: ${operand === '' ? 'parameter not set' : operand}`);
    case '/':
    case '//': {
      const pattern = new RegExp(globRegExp(operand).source.slice(1, -1), operator === '//' ? 'g' : '');
      return assertWithinLimit(text.replace(pattern, () => secondOperand ?? ''));
    }
    case 'slice':
      return text
        .slice(evaluateArithmetic(operand, context))
        .slice(0, second && evaluateArithmetic(secondOperand ?? '', context));
    default:
      return removeAffix(text, operand, operator);
  }
}

/** Removes the shortest (`#`, `%`) or longest (`##`, `%%`) matching prefix or suffix. */
function removeAffix(value: string, glob: string, operator: string): string {
  const lengths = Array.from({ length: value.length + 1 }, (_, length) => length);
  if (operator.length === 2) lengths.reverse();
  const pattern = globRegExp(glob);
  const isPrefix = operator.startsWith('#');
  const found = lengths.find((length) =>
    pattern.test(isPrefix ? value.slice(0, length) : value.slice(value.length - length)),
  );
  if (found === undefined) return value;
  return isPrefix ? value.slice(found) : value.slice(0, value.length - found);
}

/** Expands a word without field splitting or globbing, as in an assignment. */
export async function expandToString(word: Word, context: ExpansionContext): Promise<string> {
  let text = '';
  for (const part of word) text = assertWithinLimit(text + (await expandPart(part, context)));
  return text;
}

const isQuotedPositional = (part: WordPart): boolean => part.kind === 'variable' && part.name === '@' && part.isQuoted;
const isEmptyLiteral = (part: WordPart): boolean => part.kind === 'literal' && part.text === '';

/** Expands a word into any number of arguments. */
export async function expandToFields(word: Word, context: ExpansionContext): Promise<readonly string[]> {
  if (word.some(isQuotedPositional) && word.every((part) => isQuotedPositional(part) || isEmptyLiteral(part)))
    return context.positional;
  const pieces: Piece[] = [];
  for (const part of word)
    pieces.push({ text: await expandPart(part, context), isSplit: !part.isQuoted && part.kind !== 'literal' });
  const isGlob = word.some((part) => !part.isQuoted && part.kind === 'literal' && /[*?[]/.test(part.text));
  return splitFields(pieces).flatMap((field) => (isGlob ? matchFiles(field, context) : [field]));
}

function splitFields(pieces: readonly Piece[]): readonly string[] {
  const fields: string[] = [];
  let current: string | undefined;
  for (const { text, isSplit } of pieces) {
    if (!isSplit) {
      current = assertWithinLimit((current ?? '') + text);
      continue;
    }
    for (const token of text.split(/([ \t\n]+)/))
      if (/^[ \t\n]+$/.test(token)) {
        if (current !== undefined) fields.push(current);
        current = undefined;
      } else if (token !== '') current = (current ?? '') + token;
  }
  return current === undefined ? fields : [...fields, current];
}

/** Returns the paths that match a glob, or the glob itself if there are none. */
function matchFiles(glob: string, { cwd, files }: ExpansionContext): readonly string[] {
  const join = (parent: string, name: string): string => (/^\/?$/.test(parent) ? parent + name : `${parent}/${name}`);
  let paths = [glob.startsWith('/') ? '/' : ''];
  for (const segment of glob.split('/').filter((one) => one !== '')) {
    const pattern = globRegExp(segment);
    paths = paths.flatMap((parent) =>
      ['.', '..', ...(files.list(resolvePath(cwd, parent)) ?? [])]
        .map((name) => name.replace(/\/$/, ''))
        .filter((name) => (/^\.\.?$/.test(name) ? name === segment : pattern.test(name)))
        .filter((name) => segment.startsWith('.') || !name.startsWith('.'))
        .map((name) => join(parent, name)),
    );
  }
  return paths.length === 0 ? [glob] : paths;
}
