import { CommandError } from '../../command-error.ts';
import type { Process } from '../../process.ts';
import { unescape } from '../format.ts';
import { forEachLine, readFile } from '../input.ts';
import { getopt } from '../options.ts';
import { type Expression, ExpressionParser, format } from './expressions.ts';
import { Runtime } from './runtime.ts';
import { InputText, isTrue, toNumber, awkText } from './values.ts';

type Jump = 'break' | 'continue' | 'next' | 'exit';
/** Runs a statement. It returns a jump if control does not pass to the following statement. */
type Statement = () => Jump | undefined;

const sequence =
  (statements: readonly Statement[]): Statement =>
  () => {
    for (const statement of statements) {
      const jump = statement();
      if (jump !== undefined) return jump;
    }
    return undefined;
  };

class ProgramParser extends ExpressionParser {
  /** `main` is undefined if the program has only BEGIN rules, and therefore reads no input. */
  program(): { readonly begin: Statement; readonly main: Statement | undefined; readonly end: Statement } {
    const rules: Record<'begin' | 'main' | 'end', Statement[]> = { begin: [], main: [], end: [] };
    for (this.#skipTerminators(); this.peek() !== ''; this.#skipTerminators()) {
      const special = this.accept('BEGIN', 'END');
      if (special === undefined) rules.main.push(this.#rule());
      else rules[special === 'BEGIN' ? 'begin' : 'end'].push(this.#statement());
    }
    const main = rules.main.length + rules.end.length > 0 ? sequence(rules.main) : undefined;
    return { begin: sequence(rules.begin), main, end: sequence(rules.end) };
  }

  #skipTerminators(): void {
    while (this.accept('\n', ';') !== undefined);
  }

  #rule(): Statement {
    const [first, last] = this.peek() === '{' ? [] : this.list();
    const action = this.peek() === '{' ? this.#statement() : this.#printer([]);
    let isInRange = false;
    return () => {
      if (first !== undefined && !isInRange && !isTrue(first.get())) return undefined;
      isInRange = last !== undefined && !isTrue(last.get());
      return action();
    };
  }

  #statement(): Statement {
    this.skipNewlines();
    const keyword = this.accept('{', ';', 'if', 'while', 'for', 'print', 'printf', 'delete', 'exit');
    switch (keyword) {
      case '{': {
        const statements: Statement[] = [];
        for (this.#skipTerminators(); this.accept('}') === undefined; this.#skipTerminators())
          statements.push(this.#statement());
        return sequence(statements);
      }
      case ';':
        return () => undefined;
      case 'if':
        return this.#if();
      case 'while': {
        const condition = this.#condition();
        return this.#loop(() => isTrue(condition.get()), this.#statement());
      }
      case 'for':
        return this.#for();
      case 'print':
      case 'printf':
        return this.#print(keyword);
      case 'delete': {
        const array = this.runtime.array(this.next());
        const key = this.accept('[') === undefined ? undefined : this.subscript();
        return () => void (key === undefined ? array.clear() : array.delete(key()));
      }
      case 'exit': {
        const code = this.#isAtTerminator() ? undefined : this.expression();
        return () => {
          if (code !== undefined) this.runtime.exitCode = toNumber(code.get());
          return 'exit';
        };
      }
      default: {
        const jump = (['break', 'continue', 'next'] as const).find((token) => this.accept(token));
        if (jump !== undefined) return () => jump;
        const { get } = this.expression();
        return () => void get();
      }
    }
  }

  #isAtTerminator(): boolean {
    return [';', '\n', '}', ''].includes(this.peek());
  }

  #condition(): Expression {
    this.expect('(');
    const condition = this.expression();
    this.expect(')');
    return condition;
  }

  #if(): Statement {
    const [condition, consequent] = [this.#condition(), this.#statement()];
    this.#skipTerminators();
    const alternative = this.accept('else') === undefined ? undefined : this.#statement();
    return () => (isTrue(condition.get()) ? consequent() : alternative?.());
  }

  #loop(condition: () => boolean, body: Statement, step?: Expression): Statement {
    return () => {
      for (; condition(); step?.get()) {
        this.runtime.countIteration();
        const jump = body();
        if (jump === 'break') break;
        if (jump === 'next' || jump === 'exit') return jump;
      }
      return undefined;
    };
  }

  #for(): Statement {
    this.expect('(');
    if (this.lookingAt(/^\s*\w+\s+in\s+\w+\s*\)/)) {
      const [name, , array = ''] = [this.next(), this.next(), this.next(), this.next()];
      const body = this.#statement();
      return () => {
        const keys = [...this.runtime.array(array).keys()].values();
        const advance = (): boolean => {
          const { value } = keys.next();
          if (value !== undefined) this.runtime.set(name, new InputText(value));
          return value !== undefined;
        };
        return this.#loop(advance, body)();
      };
    }
    const [start, condition, step] = [';', ';', ')'].map((end) => this.bracketed(end)[0]);
    const loop = this.#loop(() => condition === undefined || isTrue(condition.get()), this.#statement(), step);
    return sequence([() => void start?.get(), loop]);
  }

  #print(keyword: string): Statement {
    this.isInPrint = true;
    // The parentheses in `printf("%d", x)` enclose the whole list, unlike those in `print (a + b) * 2`.
    const isEnclosed = this.lookingAt(/^\s*\((?:"(?:\\.|[^"\\])*"|\([^()]*\)|[^()"])*\)\s*(?:[;}\n]|$)/);
    const args = isEnclosed && this.next() ? this.bracketed(')') : this.#isAtTerminator() ? [] : this.list();
    this.isInPrint = false;
    if (['>', '|'].includes(this.peek())) throw new CommandError('output redirection is not supported', 2);
    return keyword === 'print' ? this.#printer(args) : () => void this.runtime.out(format(args));
  }

  #printer(args: readonly Expression[]): Statement {
    const { runtime } = this;
    return () => {
      const values = args.length === 0 ? [runtime.field(0)] : args.map(({ get }) => get());
      runtime.out(values.map(awkText).join(awkText(runtime.get('OFS'))) + awkText(runtime.get('ORS')));
      return undefined;
    };
  }
}

/** Runs awk without user-defined functions, getline and output redirection. */
export async function awk(process: Process): Promise<number> {
  const { value, values, operands } = getopt(process.argv, 'F: v: f:', { stopsAtOperand: true });
  const files = [...operands];
  const programFile = value('f');
  const source = programFile === undefined ? files.shift() : await readFile(process, programFile);
  if (source === undefined) throw new CommandError("usage: awk [-F SEPARATOR] [-v NAME=VALUE] 'PROGRAM' [FILE]...", 2);
  const runtime = new Runtime(process.out);
  const { begin, main, end } = new ProgramParser(source, runtime).program();
  runtime.set('FS', unescape(value('F') ?? ' '));
  for (const [name = '', text = ''] of values('v').map((assignment) => assignment.split(/=(.*)/s)))
    runtime.set(name, new InputText(unescape(text)));
  for (const [name, text] of process.env) runtime.array('ENVIRON').set(name, new InputText(text));
  let hasExited = begin() === 'exit';
  for (const file of files.length === 0 ? ['-'] : files) {
    if (hasExited || main === undefined) break;
    runtime.set('FILENAME', file);
    runtime.set('FNR', 0);
    const isReadable = await forEachLine(process, file, (line) => {
      runtime.startRecord(line);
      hasExited = main() === 'exit';
      return !hasExited;
    });
    if (!isReadable) return 2;
  }
  end();
  return runtime.exitCode;
}
