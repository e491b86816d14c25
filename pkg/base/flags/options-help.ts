import { wrapText } from '../wrap-text.ts';
import type { OptionRow, OptionTable } from './option-table.ts';

/** In a narrower column, wrapped descriptions would be harder to read than long lines. */
const wrappedColumnsMin = 40;

interface HelpLine {
  readonly group: string;
  readonly syntax: string;
  readonly description: string;
}

function helpLine(row: OptionRow): HelpLine {
  const short = row.short === undefined ? '' : `-${row.short}, `;
  const sentences = [
    row.description,
    row.names?.(),
    row.ignored === true ? 'Accepted for compatibility; has no effect.' : undefined,
    row.default === undefined || row.default === '' ? undefined : `(default ${row.default})`,
  ];
  return {
    group: row.group ?? 'Options',
    syntax: `  ${short}--${row.name}${row.type === 'bool' ? '[=BOOL]' : ` <${row.type}>`}`,
    description: sentences.filter((sentence) => sentence !== undefined).join(' '),
  };
}

/** Returns what --help prints. Without a terminal's `columns`, a description stays on its flag's line, for grep. */
export function optionsHelp(table: OptionTable, columns: number | undefined): string {
  const lines = [
    { group: 'Options', syntax: '  --version', description: 'Print the version and exit.' },
    ...table.rows.filter(({ hidden }) => hidden !== true).map(helpLine),
    { group: 'Options', syntax: '  -h, --help', description: 'Print this help and exit.' },
  ];
  const indent = Math.max(...lines.map(({ syntax }) => syntax.length)) + 2;
  const format = ({ syntax, description }: HelpLine): string => {
    const text =
      columns !== undefined && columns - indent >= wrappedColumnsMin
        ? wrapText(description, indent, columns)
        : description.replaceAll('\n', `\n${' '.repeat(indent)}`);
    return `${syntax.padEnd(indent)}${text}\n`;
  };
  const sections = [...new Set(lines.map(({ group }) => group))].map((group) => {
    const flags = lines.filter((line) => line.group === group).map(format);
    return `${group}:\n${flags.join('')}`;
  });
  return [`Usage: ${table.name} ${table.usage ?? '[options]'}\n`, `${table.description}\n`, ...sections].join('\n');
}
