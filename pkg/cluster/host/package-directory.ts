import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

/**
 * The folder that holds deploy/ and dist/: two above this file in a checkout, one above the bundle. The programs of an npm
 * package are unpacked first.
 */
export function packageDirectory(): string {
  let folder = __dirname;
  while (!existsSync(path.join(folder, 'deploy', 'node'))) {
    const parent = path.dirname(folder);
    if (parent === folder) throw new Error(`deploy/ is missing beside ${__dirname}: install the package again`);
    folder = parent;
  }
  const holds = (name: string): boolean => existsSync(path.join(folder, 'dist', name));
  if (holds('coxswain.cjs') || !holds('programs.br')) return folder;
  const unpack = path.join(folder, 'deploy', 'package', 'unpack.cjs');
  return (createRequire(__filename)(unpack) as { readonly installation: () => string }).installation();
}
