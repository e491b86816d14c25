import { packageRules, wiring } from '../../../pkg/layers.ts';
import { isTest, packageOf, type SourceFile } from './source-tree.ts';

/** Commands, build scripts and tests may import anything. */
const outside = /^(cmd|deploy|test)\//;

export function isOptional(file: string): boolean {
  return packageRules[packageOf(file) ?? '']?.optional !== undefined;
}

/** Returns the forbidden imports of optional packages, including type imports, as "file imports target". */
export function importsOfOptional(sources: readonly Pick<SourceFile, 'file' | 'imports'>[]): readonly string[] {
  return sources
    .filter(({ file }) => !isOptional(file) && !isTest(file) && !outside.test(file) && !wiring.includes(file))
    .flatMap(({ file, imports }) => imports.filter(isOptional).map((target) => `${file} imports ${target}`));
}
