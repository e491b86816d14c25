import { execFileSync } from 'node:child_process';
import { statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { bundleProgram } from '../../support/bundle-program.ts';

const heapFlags = [
  '--max-semi-space-size=1',
  '--heap-growing-percent=100',
  '--initial-old-space-size=64',
  '--max-old-space-size=100',
  '--no-memory-reducer',
];
let folder = '';
let program = '';
beforeEach(() => {
  folder = temporaryDirectory('compiled-');
  program = path.join(folder, 'program.cjs');
  writeFileSync(program, '#!/usr/bin/env node\nconsole.log("runs", require("node:path").basename(__filename));');
});

/** Runs a script from this directory in a new Node.js process with these V8 flags. */
function run(script: string, flags: readonly string[] = []): readonly string[] {
  const file = path.join(folder, 'script.cjs');
  bundleProgram({
    stdin: { contents: script, resolveDir: __dirname, loader: 'ts' },
    outfile: file,
  });
  return execFileSync(process.execPath, [...flags, file, program], { encoding: 'utf8' })
    .trim()
    .split('\n');
}

const load = `import { compileBundle } from '../../../cmd/coxswain/code-cache.ts';
import { suspendHeapFlags } from '../../../cmd/coxswain/heap-flags.ts';
import { getHeapStatistics } from 'node:v8';
const program = compileBundle(process.argv[2]);`;

test('the code cache is accepted with any heap size, and the heap keeps its size', () => {
  expect(run(`${load} program.run(); program.writeCache();`)).toEqual(['runs program.cjs']);
  const tell = 'console.log(program.fromCache, getHeapStatistics().heap_size_limit < 200e6); program.run();';
  expect(run(`${load} ${tell}`, heapFlags)).toEqual(['false true', 'runs program.cjs']);
  const aside = load.replace('const program', 'suspendHeapFlags();\nconst program');
  expect(run(`${aside} ${tell}`, heapFlags)).toEqual(['true true', 'runs program.cjs']);
});

test('the code cache is rejected if the length of the source has changed', () => {
  run(`${load} program.writeCache();`);
  writeFileSync(program, 'console.log("changed");');
  expect(run(`${load} console.log(program.fromCache); program.run();`)).toEqual(['false', 'changed']);
});

/** Writes a program with a thousand functions that it never calls. */
function writeUnusedFunctions(): void {
  const functions = Array.from(
    { length: 1000 },
    (_, i) => `(x) => { ${`x = x.next(${i}) + x.size;`.repeat(20)} return x; }`,
  );
  writeFileSync(program, `globalThis.unused = [${functions.join()}];`);
}

const loadEagerly = load.replace('argv[2]', 'argv[2], { eager: true }');

test('an eager cache replaces the previous one, holds functions that never ran, and is accepted', () => {
  writeUnusedFunctions();
  const cacheBytes = (script: string): number => {
    run(`${script} program.run(); program.writeCache();`);
    return statSync(path.join(folder, 'program.cache')).size;
  };
  const lazyBytes = cacheBytes(load);
  expect(cacheBytes(loadEagerly)).toBeGreaterThan(2 * lazyBytes);
  expect(run(`${load} console.log(program.fromCache);`)).toEqual(['true']);
});

test('shrinking the heap drops the cached functions that never ran, and they can still be called', () => {
  writeUnusedFunctions();
  run(`${loadEagerly} program.writeCache();`);
  const output = run(`${load}
import { getHeapCodeStatistics } from 'node:v8';
import { shrinkHeap } from '../../../pkg/base/memory/heap.ts';
program.run();
const bytes = () => getHeapCodeStatistics().bytecode_and_metadata_size;
const [before, alive] = [bytes(), setInterval(() => undefined, 10)];
shrinkHeap().then(() => {
  clearInterval(alive);
  console.log(before - bytes() > 300_000);
  Object.assign(Number.prototype, { next: () => 0, size: 7 });
  console.log(globalThis.unused[5](1));
});`);
  expect(output).toEqual(['true', '7']);
});
