import { rooms, wiring } from '../../pkg/layers.ts';
import { isTest, roomOf, type SourceFile } from './source-tree.ts';

/** Programs, images and tests: they put everything together. */
const outside = /^(cmd|deploy|test)\//;

export function isInWing(file: string): boolean {
  return rooms[roomOf(file) ?? '']?.wing !== undefined;
}

/** Imports of a wing by what is no wing, types included, as "file imports wing". */
export function importsOfWings(sources: readonly Pick<SourceFile, 'file' | 'imports'>[]): readonly string[] {
  return sources
    .filter(({ file }) => !isInWing(file) && !isTest(file) && !outside.test(file) && !wiring.includes(file))
    .flatMap(({ file, imports }) => imports.filter(isInWing).map((target) => `${file} imports ${target}`));
}
