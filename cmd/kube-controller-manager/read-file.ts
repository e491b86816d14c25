import { existsSync, readFileSync } from 'node:fs';
import { OptionError } from '../../pkg/base/options.ts';

/** Reads the file that a flag names. */
export function read(file: string, flag: string): string {
  if (!existsSync(file)) throw new OptionError(`--${flag}: file ${file} does not exist`);
  return readFileSync(file, 'utf8');
}
