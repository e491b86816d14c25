import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { compileBundle } from '../../../cmd/coxswain/code-cache.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const directory = temporaryDirectory('bundle-options-');
const buildScript = `import { build } from 'esbuild';
import { minified, nodeBundle } from '../../../deploy/build/bundle-options.mjs';
await build({ ...nodeBundle, ...minified, absWorkingDir: process.argv[1], entryPoints: ['main.ts'] });`;

function bundle(source: string): SpawnSyncReturns<string> {
  writeFileSync(path.join(directory, 'main.ts'), source);
  const args = ['--input-type=module', '--eval', buildScript, directory];
  return spawnSync(process.execPath, args, { cwd: __dirname, encoding: 'utf8' });
}

test.each([
  ["import('node:http2')", "import('node:http2') cannot run in a bundle"],
  ["import('bufferutil')", "import('bufferutil') cannot run in a bundle"],
  ["import('not-installed').catch(() => {})", "import('not-installed') cannot run in a bundle"],
  ['import(process.argv[2]).catch(() => {})', 'unsupported-dynamic-import'],
  ['require(process.argv[2])', 'unsupported-require-call'],
  ["require.resolve('./main.ts')", 'require-resolve-not-external'],
  ['import.meta.url', 'empty-import-meta'],
  ["eval('value')", 'direct-eval'],
  ["import.meta.dirname + '/worker.ts'", 'import.meta.dirname finds neither sources nor packages'],
  ["__dirname + '/worker.ts'", '__dirname finds neither sources nor packages'],
])('the build rejects %s', (expression, message) => {
  const { status, stderr } = bundle(`export const value = ${expression};`);
  expect(stderr).toContain(message);
  expect(status).toBe(1);
});

test('a bundle keeps the meaning of getters, of a key __proto__ and of the source text of a function', () => {
  const { stderr } = bundle(`import { deepStrictEqual, strictEqual } from 'node:assert';
    import { runInThisContext } from 'node:vm';
    const received = JSON.parse('{"__proto__":1}');
    let reads = 0;
    const copy = { ...received, get lazy() { return ++reads; } };
    strictEqual(reads, 0);
    deepStrictEqual(Object.keys(copy), ['__proto__', 'lazy']);
    // A worker thread gets a function as text, which must not refer to the bundler's helpers.
    function worker({ skipped, ...rest }) {
      const extend = () => ({ ...rest, added: 3 });
      return extend();
    }
    deepStrictEqual(runInThisContext('(' + worker + ')')({ skipped: 1, kept: 2 }), { kept: 2, added: 3 });`);
  expect(stderr).toBe('');
  expect(() => compileBundle(path.join(directory, 'dist/main.cjs')).run()).not.toThrow();
});
