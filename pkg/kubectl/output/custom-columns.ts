import { Failure } from '../failure.ts';
import { failedRead } from '../objects/file-bytes.ts';
import { asJson, type KubeList, type KubeObject } from '../server/object.ts';
import type { ExtendedTerminal } from '../terminal.ts';
import { alignColumns, type ColumnLayout } from './align-columns.ts';
import { escapeTerminal } from './escape-terminal.ts';
import { goValue } from '../../api/jsonpath/go-values.ts';
import type { JsonPathTemplate } from '../../api/jsonpath/template.ts';
import { pathOfFlag } from './path-of-flag.ts';

interface Column {
  readonly header: string;
  readonly path: JsonPathTemplate;
}

/**
 * Returns a printer for `custom-columns=NAME:.metadata.name,...` or a columns file, or undefined for other formats. The
 * first call prints the headers.
 */
export async function customColumns(
  output: string,
  terminal: ExtendedTerminal,
  noHeaders: boolean,
): Promise<((object: KubeObject | KubeList) => string) | undefined> {
  const [, format, argument = ''] = /^(custom-columns|custom-columns-file)(?:=([\s\S]*))?$/.exec(output) ?? [];
  if (format === undefined) return undefined;
  if (argument === '') throw new Failure(`error: custom-columns format specified but no custom columns given`);
  const columns = format === 'custom-columns' ? columnsOf(argument) : columnsOfFile(await template(terminal, argument));
  const layout: ColumnLayout = { widthMin: 6, padding: 3, remembered: [] };
  let headers = noHeaders ? '' : `${columns.map(({ header }) => header).join('\t')}\n`;
  return (object) => {
    const list = object as KubeList;
    const items = Array.isArray(list.items) ? (list.items as readonly KubeObject[]) : [object as KubeObject];
    const lines = items.map((item) => `${columns.map(({ path }) => cell(path, item)).join('\t')}\n`);
    const text = headers + lines.join('');
    headers = '';
    return alignColumns(text, layout);
  };
}

async function template(terminal: ExtendedTerminal, file: string): Promise<string> {
  return terminal.readFile(file).catch(failedRead(`error reading template ${file}, `, file));
}

function columnsOf(spec: string): readonly Column[] {
  return spec.split(',').map((part) => {
    const at = part.indexOf(':');
    if (at < 0) throw new Failure(`error: unexpected custom-columns spec: ${part}, expected <header>:<json-path-expr>`);
    return { header: part.slice(0, at), path: pathOfFlag(part.slice(at + 1)) };
  });
}

function columnsOfFile(text: string): readonly Column[] {
  const [headers = [], paths = []] = text.split('\n').map((line) => line.split(/\s+/).filter((word) => word !== ''));
  if (headers.length !== paths.length)
    throw new Failure(
      `error: number of headers (${headers.length}) and field specifications (${paths.length}) don't match`,
    );
  return headers.map((header, at) => ({ header, path: pathOfFlag(paths[at] ?? '') }));
}

function cell(path: JsonPathTemplate, object: KubeObject): string {
  const values = path.find(asJson(object)).flat();
  return values.length === 0 ? '<none>' : escapeTerminal(values.map(goValue).join(','));
}
