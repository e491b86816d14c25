import { readFileSync } from 'node:fs';
import path from 'node:path';
import { shellQuote } from '../../../pkg/base/shell/quote.ts';

const root = path.resolve(import.meta.dirname, '../../..');
const script = readFileSync(process.env['BENCH_LAUNCHER'] ?? path.join(root, 'deploy/images/coxswain.sh'), 'utf8');

/**
 * Returns the command that starts a component as its image does, but from another bundle. Tests and benchmarks then use
 * the same V8 flags and environment variables as users.
 */
export function launch(
  bundle: string,
  name: string,
  flags: readonly string[],
  node = process.execPath,
): readonly string[] {
  const text = script
    .replace(/\/\S+\/coxswain\.cjs/g, () => shellQuote(bundle))
    .replace(/\bnode(?= )/g, () => shellQuote(node));
  return ['/bin/sh', '-c', text, 'coxswain', name, ...flags];
}
