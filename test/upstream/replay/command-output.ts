import { nameLetter, type Placeholders } from './placeholders.ts';

export interface OutputOptions {
  readonly placeholders: Placeholders;
  /** Object names that are followed by generated suffixes in the output. */
  readonly generated: readonly string[];
  /** Paths in kubectl's output that differ between runs. */
  readonly places: ReadonlyMap<string, string>;
}

const duration = /\b\d+(?:\.\d+)?s\b|\b\d+m\d+s\b|\b\d+m\b(?=\s|$)|\b\d+ms\b|<unknown>|<invalid>/g;
/** A whole column; such a duration may also be longer. */
const ageColumn = /(^| {2})(?:\d+(?:\.\d+)?s|\d+m\d+s|\d+m|\d+h\d*m?|\d+d\d*h?)(?: ago)?(?= {2}|$)/g;
/** Such wide indentation only aligns columns, whose width depends on random names. */
const indentationMax = 12;
const labelHashes = [
  /pod-template-hash[=:]\s*"?([a-z0-9]{8,10})\b/g,
  /controller-revision-hash[=:]\s*"?(?:[a-z0-9-]+-)?([a-z0-9]{8,10})\b/g,
];

/** Returns a command's output, with placeholders for values that differ between runs. */
export function normalizeOutput(printed: string, options: OutputOptions): string {
  const { placeholders } = options;
  for (const [, hash = ''] of labelHashes.flatMap((label) => [...printed.matchAll(label)]))
    placeholders.learn(hash, '<hash>');
  let text = printed;
  for (const [place, name] of options.places) text = text.replaceAll(place, () => name);
  text = withoutAddresses(withoutTimes(placeholders.text(text)), placeholders);
  for (const name of options.generated)
    text = text.replace(
      new RegExp(`\\b(${name}-)(?:${nameLetter}{6,10}(?:-${nameLetter}{5})?|${nameLetter}{5})\\b`, 'g'),
      '$1<gen>',
    );
  return text
    .replace(/<uid:\d+>/g, '<uid>')
    .split('\n')
    .map((line) => normalizeLine(line, placeholders))
    .join('\n');
}

function withoutTimes(text: string): string {
  return text
    .replace(/((?:resourceVersion|resource version|Resource Version)"?:\s*"?)\d+/g, '$1<rv>')
    .replace(/\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun), \d\d \w{3} \d{4} \d\d:\d\d:\d\d [+-]\d{4}/g, '<time>')
    .replace(/\b\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d+)? [+-]\d{4}(?: [A-Z]{3,4}\b)?(?: m=[+\d.]+)?/g, '<time>');
}

function withoutAddresses(text: string, placeholders: Placeholders): string {
  return (
    text
      // Directories of "kubectl diff".
      .replace(/\S*\/(LIVE|MERGED)-\d+\//g, '<$1>/')
      .replace(/\b10\.96\.\d+\.\d+\b/g, (address) => placeholders.unlessSent(address, '<ip>'))
      .replace(/\b3[0-2]\d{3}\b(?=\/(?:TCP|UDP|SCTP))/g, (port) => placeholders.unlessSent(port, '<nodePort>'))
      .replace(
        /((?:nodePort|healthCheckNodePort)"?:\s*)(3[0-2]\d{3})\b/g,
        (_, field: string, port: string) => field + placeholders.unlessSent(port, '<nodePort>'),
      )
      .replace(/https?:\/\/[a-z0-9.-]+:\d{4,5}\b/g, (url) => placeholders.unlessSent(url, '<server>'))
  );
}

/** Column widths depend on random names, so runs of spaces are reduced to two. */
function normalizeLine(line: string, placeholders: Placeholders): string {
  const [indentation = ''] = /^ */.exec(line) ?? [];
  const columns = line
    .slice(indentation.length)
    .replace(duration, (text) =>
      ['"', ' ', '=', ':'].some((before) => isSentAfter(before, text, placeholders)) ? text : '<age>',
    )
    .replace(/[ \t]{2,}/g, '  ')
    .trimEnd()
    .replace(ageColumn, '$1<age>');
  return (indentation.length > indentationMax ? '  ' : indentation) + columns;
}

function isSentAfter(before: string, duration: string, placeholders: Placeholders): boolean {
  return placeholders.isSent(before === '"' ? `"${duration}"` : before + duration);
}
