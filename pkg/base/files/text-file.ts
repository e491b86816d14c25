import { readFileSync } from 'node:fs';
import { decodeText } from './decode-text.ts';

export { decodeText };

export function readTextFile(file: string): string {
  return decodeText(readFileSync(file));
}
