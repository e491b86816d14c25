import { readFileSync } from 'node:fs';
import path from 'node:path';

export const repository = path.resolve(__dirname, '../..');

export interface PageBlock {
  readonly page: string;
  readonly line: number;
  /** What stands behind the three backquotes: sh, js, ts, py, proto, yaml; json for the form of records; text for drawings and output. */
  readonly language: string;
  readonly text: string;
}

/** How a page of docs/development names a file that its reader makes of the next block. */
export const newFile = /^New file `([^`]+)`:$/gm;

/** The blocks of a page in its order. */
export function blocksOf(page: string): readonly PageBlock[] {
  const whole = readFileSync(path.join(repository, page), 'utf8');
  return [...whole.matchAll(/^```(.*)\n([^]*?)^```$/gm)].map(({ index, 1: language = '', 2: text = '' }) => ({
    page,
    line: whole.slice(0, index).split('\n').length,
    language,
    text,
  }));
}

/** The one block of a page that has these words, as it stands there. What runs it is named in ways.ts. */
export function blockOf(page: string, words: string): string {
  const found = blocksOf(page).filter(({ text }) => text.includes(words));
  if (found.length !== 1) throw new Error(`${page} has ${found.length} blocks with "${words}"`);
  return found[0]?.text ?? '';
}
