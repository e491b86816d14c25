import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { alignColumns, describeLayout } from '../output/align-columns.ts';
import { escapeTerminal } from '../output/escape-terminal.ts';

type Cell = string | number | bigint | boolean | undefined;

/** Builds the output of `describe`: lines of cells, indented by two spaces per level and aligned at the end. */
export class Lines {
  #text = '';
  /** The version of kubectl whose output this follows. */
  readonly version: KubernetesVersion;
  constructor(version: KubernetesVersion) {
    this.version = version;
  }

  get text(): string {
    return alignColumns(this.rawText, describeLayout);
  }

  /** The tab-separated text, with terminal control characters escaped. */
  get rawText(): string {
    return escapeTerminal(this.#text);
  }

  /** An undefined cell is printed as empty. */
  add(level: number, ...cells: readonly Cell[]): void {
    this.#text += `${'  '.repeat(level)}${cells.map((cell) => cell ?? '').join('\t')}\n`;
  }

  /** Skips an absent or empty value. */
  addIfSet(level: number, title: string, value: Cell): void {
    if (value !== undefined && value !== null && value !== '') this.add(level, title, value);
  }

  /** Writes one value per line, starting on the line of the title. */
  column(level: number, title: string, values: readonly string[], nextLevel = 0): void {
    this.add(level, title, values[0] ?? '<none>');
    for (const value of values.slice(1)) this.add(nextLevel, '', value);
  }

  /** A heading underlined by dashes, as upstream's tables have it. */
  heading(level: number, ...titles: readonly string[]): void {
    this.add(level, ...titles);
    this.add(level, ...titles.map((title) => '-'.repeat(title.length)));
  }
}
