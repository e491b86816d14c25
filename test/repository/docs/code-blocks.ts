import { readFileSync } from 'node:fs';
import path from 'node:path';

export const repository = path.resolve(import.meta.dirname, '../../..');

export interface CodeBlock {
  readonly document: string;
  readonly line: number;
  /** The info string of the fence. `text` marks diagrams and output, and `json` marks data formats. */
  readonly language: string;
  readonly text: string;
}

/** Matches the line with which a developer guide introduces a file for the reader to create. */
export const newFile = /^New file `([^`]+)`:$/gm;

export function readRepositoryFile(file: string): string {
  return readFileSync(path.join(repository, file), 'utf8');
}

/** Returns the fenced code blocks of a Markdown file, in order. */
export function blocksOf(document: string): readonly CodeBlock[] {
  const markdown = readRepositoryFile(document);
  return [...markdown.matchAll(/^```(.*)\n([^]*?)^```$/gm)].map(({ index, 1: language = '', 2: text = '' }) => ({
    document,
    line: markdown.slice(0, index).split('\n').length,
    language,
    text,
  }));
}

/** Returns the only code block that contains `marker`. Register the calling test in examples.ts. */
export function blockOf(document: string, marker: string): string {
  const found = blocksOf(document).filter(({ text }) => text.includes(marker));
  if (found.length !== 1) throw new Error(`${document} has ${found.length} code blocks that contain "${marker}"`);
  return found[0]?.text ?? '';
}
