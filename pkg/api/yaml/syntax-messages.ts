/** An error of the `yaml` package. */
interface SyntaxProblem {
  readonly code: string;
  readonly message: string;
  readonly offset: number;
}

/** Errors that go-yaml finds in its scanner. It finds all others in its parser. */
const scannerReasons: Readonly<Record<string, string>> = {
  TAB_AS_INDENT: 'found character that cannot start any token',
  BAD_SCALAR_START: 'found character that cannot start any token',
  BAD_DQ_ESCAPE: 'found unknown escape character',
  BLOCK_AS_IMPLICIT_KEY: 'mapping values are not allowed in this context',
  MULTILINE_IMPLICIT_KEY: 'mapping values are not allowed in this context',
};

function lineAt(text: string, offset: number): number {
  let line = 1;
  for (let at = text.indexOf('\n'); at >= 0 && at < offset; at = text.indexOf('\n', at + 1)) line++;
  return line;
}

/**
 * Returns go-yaml's wording and line for the common mistakes. It counts lines from one in scanner errors and from zero
 * in parser errors, and does not name the first line.
 */
export function upstreamSyntaxError(
  { code, message, offset }: SyntaxProblem,
  text: string,
): { readonly reason: string; readonly line: number } {
  const toColon = code.endsWith('IMPLICIT_KEY') ? text.slice(offset).search(/:(?:\s|$)/) : 0;
  const at = offset + Math.max(toColon, 0);
  const line = lineAt(text, at);
  const scanner = (reason: string, number = line) => ({ reason, line: number === 1 ? 0 : number });
  const lineEnd = text.includes('\n', offset) ? text.indexOf('\n', offset) : text.length;
  /** The line of the error, and the two before it. */
  const previous = text
    .slice(Math.max(0, lineEnd - 1000), lineEnd)
    .split('\n')
    .slice(-3);
  // The parser takes the lines after a bracket that is not closed for a part of its value.
  const open = code.endsWith('IMPLICIT_KEY')
    ? previous.findIndex((each) => /(^|[:-] )[[{][^\]}]*[^\]}\s,]$/.test(each))
    : -1;
  if (open >= 0) {
    const closing = /(^|[:-] )\[/.test(previous[open] ?? '') ? ']' : '}';
    return {
      reason: `did not find expected ',' or '${closing}'`,
      line: lineAt(text, offset) - (previous.length - 1 - open),
    };
  }
  if (message.startsWith('A block sequence may not'))
    return { reason: 'did not find expected key', line: lineAt(text, offset) - 1 };
  const flow = /flow[ -](map|seq)/i.exec(message)?.[1];
  if (flow !== undefined) {
    const atEnd = text.slice(offset).trim() === '';
    const lacksNode = atEnd ? /[[{,:]/.test(text.trimEnd().slice(-1)) : message.startsWith('Unexpected ,');
    const what = lacksNode ? 'node content' : flow === 'map' ? "',' or '}'" : "',' or ']'";
    // The end of the text counts as the beginning of a line.
    return { reason: `did not find expected ${what}`, line: atEnd ? lineAt(text, text.length - 1) : line - 1 };
  }
  if (message.startsWith('Missing closing ')) return scanner('found unexpected end of stream');
  if (message.startsWith('Implicit map keys need')) return scanner("could not find expected ':'", line + 1);
  if (message.startsWith('Unexpected block-seq-ind on same line'))
    return scanner('block sequence entries are not allowed in this context');
  const hasNoKey = /^[ \t]*:/.test(text.slice(text.lastIndexOf('\n', at - 1) + 1));
  const reason = hasNoKey ? undefined : scannerReasons[code];
  if (reason !== undefined) return scanner(reason);
  const indent = /^ +/.exec(previous.at(-1) ?? '')?.[0];
  const inList =
    (indent !== undefined && previous.at(-2)?.startsWith(`${indent}- `) === true) ||
    message.startsWith('Sequence item without') ||
    message.startsWith('All sequence items');
  return { reason: `did not find expected ${inList ? "'-' indicator" : 'key'}`, line: line - 1 };
}
