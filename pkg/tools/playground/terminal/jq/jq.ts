import { forEachFile } from '../../../../libraries/simulator/commands/input.ts';
import { getopt } from '../../../../libraries/simulator/commands/options.ts';
import { CommandError } from '../../../../libraries/simulator/command-error.ts';
import type { Process } from '../../../../libraries/simulator/process.ts';
import { runFilter } from './evaluate.ts';
import { prelude } from './functions.ts';
import { parseFilter } from './parse.ts';
import { FilterError, isObject, isTruthy, type Value } from './values.ts';

const usageCode = 2;
const runtimeErrorCode = 5;

const spec = `r|raw-output j|join-output c|compact-output e|exit-status s|slurp n|null-input S|sort-keys
  M|monochrome-output`;

function parseJson(text: string): Value {
  try {
    return JSON.parse(text) as Value;
  } catch {
    throw new CommandError(`parse error: invalid JSON at ${JSON.stringify(text.trim().slice(0, 40))}`, usageCode);
  }
}

/** Parses a sequence of JSON values. */
function parseDocuments(text: string): readonly Value[] {
  const documents: Value[] = [];
  let [depth, start] = [0, 0];
  for (const { 0: token, index } of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[^\s"[\]{}]+/g)) {
    depth += Number('[{'.includes(token)) - Number(']}'.includes(token));
    if (depth > 0) continue;
    documents.push(parseJson(text.slice(start, index + token.length)));
    start = index + token.length;
  }
  return text.slice(start).trim() === '' ? documents : [...documents, parseJson(text.slice(start))];
}

/** Removes `--arg NAME VALUE` and `--argjson NAME JSON` from the arguments, and returns their variables. */
function takeVariables(argv: string[]): Map<string, Value> {
  const variables = new Map<string, Value>();
  for (let at = 1; at < argv.length; at++) {
    if (argv[at] !== '--arg' && argv[at] !== '--argjson') continue;
    const [option, name, value] = argv.splice(at--, 3);
    if (name === undefined || value === undefined) throw new CommandError(`${option} takes two arguments`, usageCode);
    variables.set(name, option === '--arg' ? value : parseJson(value));
  }
  return variables;
}

const sortKeys = (_: string, value: Value): Value =>
  isObject(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;

/** The commonly used part of jq. Anything else is a syntax error or an undefined function. */
export async function jq(process: Process): Promise<number> {
  const argv = [...process.argv];
  const variables = takeVariables(argv).set('ENV', Object.fromEntries(process.env));
  const { has, operands } = getopt(argv, spec);
  const [source = '', ...files] = operands;
  const filter = parseFilter(prelude + (source.trim() || '.'));
  const texts: string[] = [];
  if (!has('n') && (await forEachFile(process, files, (text) => texts.push(text))) !== 0) return usageCode;
  const documents = has('n') ? [null] : texts.flatMap(parseDocuments);
  let status = has('e') ? 4 : 0;
  for (const input of has('s') ? [documents] : documents)
    try {
      for (const value of runFilter(filter, input, variables)) {
        const json = JSON.stringify(value, has('S') ? sortKeys : undefined, has('c') ? 0 : 2);
        process.out(`${typeof value === 'string' && has('r', 'j') ? value : json}${has('j') ? '' : '\n'}`);
        if (has('e')) status = Number(!isTruthy(value));
      }
    } catch (err) {
      // A RangeError is the stack overflow of an endless recursion.
      if (!(err instanceof FilterError || err instanceof RangeError)) throw err;
      process.err(`jq: error: ${err.message}\n`);
      status = runtimeErrorCode;
    }
  return status;
}
