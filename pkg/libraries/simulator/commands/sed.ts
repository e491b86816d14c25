import { resolvePath } from '../files.ts';
import { assertWithinLimit } from '../limits.ts';
import { CommandError } from '../command-error.ts';
import type { Executable } from '../process.ts';
import { unescape } from './format.ts';
import { forEachFile, forEachLine, linesOfText } from './input.ts';
import { getopt } from './options.ts';
import { compileRegExp, escapeRegExp, translateRegExp } from './patterns.ts';

/** The state of one input line. */
interface Cycle {
  text: string;
  readonly number: number;
  readonly isLast: boolean;
  readonly print: (text: string) => void;
  readonly appended: string[];
  isDeleted: boolean;
  quits: boolean;
}

type Address = number | '$' | RegExp;
type Action = (cycle: Cycle) => void;

class ScriptParser {
  #rest: string;
  readonly #isExtended: boolean;
  /** Whether the script refers to the last line, which rules out streaming. */
  needsLastLine = false;

  constructor(script: string, isExtended: boolean) {
    this.#rest = script;
    this.#isExtended = isExtended;
  }

  /** Parses commands up to `end`: a closing brace, or '' for the end of the script. */
  parseBlock(end: '}' | ''): Action {
    const actions: Action[] = [];
    for (this.#take(/^[\s;]*/); this.#rest.charAt(0) !== end; this.#take(/^[\s;]*/)) {
      const isSelected = this.#parseRange();
      const isNegated = this.#take(/^\s*!?\s*/).includes('!');
      const action = this.#parseCommand();
      actions.push((cycle) => void (isSelected(cycle) !== isNegated && action(cycle)));
    }
    this.#take(/^\}/);
    return (cycle) => {
      for (const action of actions) if (!cycle.isDeleted && !cycle.quits) action(cycle);
    };
  }

  #take(pattern: RegExp): string {
    const [token = ''] = pattern.exec(this.#rest) ?? [];
    this.#rest = this.#rest.slice(token.length);
    return token;
  }

  #takeUntil(delimiter: string): string {
    const escaped = escapeRegExp(delimiter);
    const token = this.#take(new RegExp(`^(?:\\\\.|[^\\\\${escaped}])*${escaped}`, 's'));
    if (token === '') throw new CommandError(`unmatched '${delimiter}'`);
    return token.slice(0, -1);
  }

  #parseAddress(): Address | undefined {
    const token = this.#take(/^(?:\d+|\$|\/)/);
    if (token === '/') return compileRegExp(translateRegExp(this.#takeUntil('/'), this.#isExtended));
    this.needsLastLine ||= token === '$';
    return token === '' ? undefined : token === '$' ? token : Number(token);
  }

  #parseRange(): (cycle: Cycle) => boolean {
    const first = this.#parseAddress();
    if (first === undefined) return () => true;
    const last = this.#take(/^,/) === '' ? undefined : this.#parseAddress();
    const matches = (address: Address, { text, number, isLast }: Cycle): boolean =>
      address === '$' ? isLast : typeof address === 'number' ? address === number : address.test(text);
    let isInside = false;
    return (cycle) => {
      if (!isInside && !matches(first, cycle)) return false;
      if (typeof last === 'number') isInside = cycle.number < last;
      else isInside = last !== undefined && !(isInside && matches(last, cycle));
      return true;
    };
  }

  #parseCommand(): Action {
    const name = this.#take(/^./s);
    switch (name) {
      case '{':
        return this.parseBlock('}');
      case 's':
        return this.#parseSubstitution();
      case 'p':
        return ({ print, text }) => print(text);
      case '=':
        return ({ print, number }) => print(String(number));
      case 'd':
        return (cycle) => void (cycle.isDeleted = true);
      case 'q':
        return (cycle) => void (cycle.quits = true);
      case 'a':
      case 'i':
      case 'c': {
        this.#take(/^[ \t]*(?:\\\n?)?/);
        const text = unescape(this.#take(/^(?:\\\n|.)*/).replace(/\\([ \n])/g, '$1'));
        return (cycle) => {
          if (name === 'a') cycle.appended.push(text);
          else cycle.print(text);
          cycle.isDeleted = name === 'c';
        };
      }
      default:
        throw new CommandError(`unsupported command: '${name}' (supported: s p d q a i c = and braces)`);
    }
  }

  #parseSubstitution(): Action {
    const delimiter = this.#take(/^./);
    const source = translateRegExp(this.#takeUntil(delimiter), this.#isExtended);
    const replacement = this.#takeUntil(delimiter);
    const flags = this.#take(/^[^;\s}]*/);
    if (!/^[gpiI\d]*$/.test(flags)) throw new CommandError(`unsupported flag of the s command: '${flags}'`);
    const pattern = compileRegExp(source, /i/i.test(flags) ? 'gi' : 'g');
    const occurrence = Number(/\d+/.exec(flags)?.[0] ?? 1);
    const expand = (groups: readonly unknown[]): string =>
      replacement.replace(/&|\\(.)/gs, (token, char: string = '0') => {
        if (!/\d/.test(char)) return 'nt'.includes(char) ? unescape(token) : char;
        const group = groups[Number(char)];
        return typeof group === 'string' ? group : '';
      });
    return (cycle) => {
      let count = 0;
      const replaced = cycle.text.replace(pattern, (match, ...groups) =>
        ++count === occurrence || (count > occurrence && flags.includes('g')) ? expand([match, ...groups]) : match,
      );
      cycle.text = assertWithinLimit(replaced);
      if (count >= occurrence && flags.includes('p')) cycle.print(cycle.text);
    };
  }
}

export const sed: Executable = async (process) => {
  const { has, values, operands } = getopt(process.argv, 'n|quiet e|expression: E|r|regexp-extended i|in-place');
  const files = [...operands];
  const scripts = has('e') ? values('e') : files.splice(0, 1);
  if (scripts.length === 0 || (has('i') && files.length === 0))
    throw new CommandError('usage: sed [-n] [-E] [-i] [-e] SCRIPT [FILE]...');
  const parser = new ScriptParser(scripts.join('\n'), has('E'));
  const script = parser.parseBlock('');
  /** Edits one line, and returns whether to continue. */
  const edit = (text: string, number: number, isLast: boolean, out: (text: string) => void): boolean => {
    const print = (line: string): void => out(`${line}\n`);
    const cycle: Cycle = { text, number, isLast, print, appended: [], isDeleted: false, quits: false };
    script(cycle);
    if (!cycle.isDeleted && !has('n')) print(cycle.text);
    cycle.appended.forEach(print);
    return !cycle.quits;
  };
  const editAll = (lines: readonly string[], out: (text: string) => void): void =>
    void lines.every((line, index) => edit(line, index + 1, index === lines.length - 1, out));
  if (has('i'))
    return forEachFile(process, files, (text, name) => {
      let edited = '';
      editAll(linesOfText(text), (line) => void (edited = assertWithinLimit(edited + line)));
      process.system.files.write(resolvePath(process.cwd, name), edited);
    });
  if (files.length === 0 && !parser.needsLastLine) {
    let number = 0;
    await forEachLine(process, '-', (line) => edit(line, ++number, false, process.out));
    return 0;
  }
  const texts: string[] = [];
  const status = await forEachFile(process, files, (text) => texts.push(text));
  editAll(texts.flatMap(linesOfText), process.out);
  return status;
};
