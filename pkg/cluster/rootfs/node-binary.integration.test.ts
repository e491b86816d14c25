import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Toolbox } from '../host/toolbox.ts';
import { withMatchingCodeCaches } from './bundle-files.ts';
import { stripSymbols } from './strip-symbols.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'node-binary-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

test('a stripped executable is smaller and still runs, and stripping it again changes nothing', async () => {
  const executable = path.join(directory, 'node');
  copyFileSync(process.execPath, executable);
  await stripSymbols(executable);
  const { size } = statSync(executable);
  expect(size).toBeLessThan(statSync(process.execPath).size);
  expect(execFileSync(executable, ['-p', 'new Intl.NumberFormat("de").format(1e6)']).toString()).toBe('1.000.000\n');
  await stripSymbols(executable);
  expect(statSync(executable).size).toBe(size);
});

test('stripSymbols leaves a script unchanged', async () => {
  const script = path.join(directory, 'node');
  writeFileSync(script, '#!/bin/sh\nexec node "$@"\n');
  await stripSymbols(script);
  expect(readFileSync(script, 'utf8')).toBe('#!/bin/sh\nexec node "$@"\n');
});

test('code caches are compiled again only if another Node.js build wrote them', async () => {
  const own = `${process.version} ${process.platform} ${process.arch}\n`;
  const contentsAfter = async (version: string): Promise<readonly string[]> => {
    const compile = 'require("fs").writeFileSync(`${__dirname}/${process.argv[2]}.cache`, "new")';
    const files = Object.entries({ 'compile.cjs': compile, 'etcd.cache': 'old', 'node-version': version }).map(
      ([name, content]) => {
        writeFileSync(path.join(directory, name), content);
        return path.join(directory, name);
      },
    );
    const result = await withMatchingCodeCaches(files, path.join(directory, 'work'), new Toolbox(directory));
    return result.slice(1).map((file) => readFileSync(file, 'utf8'));
  };
  expect(await contentsAfter(own)).toEqual(['old', own]);
  expect(await contentsAfter(`${process.version} darwin ${process.arch}\n`)).toEqual(['new', own]);
  expect(readFileSync(path.join(directory, 'etcd.cache'), 'utf8')).toBe('old');
});
