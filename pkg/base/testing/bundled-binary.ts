import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { replaceFileSync } from '../files/replace-file.ts';

const root = path.resolve(import.meta.dirname, '../../..');
const directory = path.join(root, '.cache/test-programs');

/** Binaries that this test file has already checked. */
const known = new Set<string>();

interface Made {
  readonly startedMs: number;
  /** Relative to the repository root. */
  readonly inputs: readonly string[];
}

/** Reports whether the sources are unchanged since the binary was bundled. */
function isFresh(record: string): boolean {
  try {
    const { startedMs, inputs } = JSON.parse(readFileSync(record, 'utf8')) as Made;
    return inputs.every((input) => statSync(path.join(root, input)).ctimeMs < startedMs);
  } catch {
    return false;
  }
}

/** Returns a script that starts a command of `dist`, which has a code cache and starts five times as fast. */
function builtBinary(name: string): string {
  const start = path.join(root, 'dist/coxswain/start.cjs');
  if (name === 'coxswain') return start;
  const file = path.join(directory, `built-${name}.cjs`);
  if (known.has(name)) return file;
  known.add(name);
  mkdirSync(directory, { recursive: true });
  replaceFileSync(file, `process.argv.splice(2, 0, '${name}');\nrequire(${JSON.stringify(start)});\n`);
  return file;
}

/**
 * Returns `cmd/NAME` as a single-file bundle, as it is shipped. The bundle is built once for all test files, in a child
 * process, because importing esbuild would hold hundreds of megabytes until the last test ends. Under
 * `make test`, which has just built the sources, it returns a script for that build instead.
 */
export function bundledBinary(name: string): string {
  if (process.env['COXSWAIN_TEST_BUILD'] === '1') return builtBinary(name);
  const [file, record] = [path.join(directory, `${name}.cjs`), path.join(directory, `${name}.json`)];
  if (known.has(name)) return file;
  known.add(name);
  if (isFresh(record)) return file;
  mkdirSync(directory, { recursive: true });
  const startedMs = Date.now();
  // Several test files may build the bundle concurrently.
  const [fresh, meta] = [`${file}.${process.pid}`, `${record}.${process.pid}`];
  const absent = ['cpu-features', 'bufferutil', 'utf-8-validate', '*.node'].map((module) => `--external:${module}`);
  // "coxswain" runs on load. The other commands only export their main function.
  const footer = name === 'coxswain' ? [] : ['--footer:js=module.exports.main(process.argv.slice(2));'];
  const command = path.join(root, 'test/support/bundle.sh');
  execFileSync(
    command,
    [`cmd/${name}/main.ts`, '--log-level=error', ...absent, ...footer, `--outfile=${fresh}`, `--metafile=${meta}`],
    { cwd: root, stdio: ['ignore', 'ignore', 'inherit'] },
  );
  const { inputs } = JSON.parse(readFileSync(meta, 'utf8')) as { readonly inputs: Readonly<Record<string, unknown>> };
  const made: Made = { startedMs, inputs: Object.keys(inputs).filter((input) => !input.startsWith('(disabled):')) };
  renameSync(fresh, file);
  writeFileSync(meta, JSON.stringify(made));
  renameSync(meta, record);
  return file;
}
