import { buildSync, type BuildOptions } from 'esbuild';

/** Bundles a program of the tests as CommonJS, as bundle.sh does. */
export function bundleProgram(options: BuildOptions): void {
  const define = { 'import.meta.dirname': '__dirname', 'import.meta.filename': '__filename' };
  buildSync({ bundle: true, platform: 'node', format: 'cjs', target: 'node26', define, ...options });
}
