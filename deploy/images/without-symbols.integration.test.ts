import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

const cut = (file: string): void => {
  execFileSync(process.execPath, [path.join(__dirname, 'without-symbols.mjs'), file]);
};
let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'symbols-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

test('a program is smaller and still runs, a second time too', () => {
  const program = path.join(folder, 'node');
  copyFileSync(process.execPath, program);
  cut(program);
  const { size } = statSync(program);
  expect(size).toBeLessThan(statSync(process.execPath).size);
  expect(execFileSync(program, ['-p', 'new Intl.NumberFormat("de").format(1e6)'], { encoding: 'utf8' })).toBe(
    '1.000.000\n',
  );
  cut(program);
  expect(statSync(program).size).toBe(size);
});

test('a script stays as it is', () => {
  const script = path.join(folder, 'node');
  writeFileSync(script, '#!/bin/sh\nexec node "$@"\n');
  cut(script);
  expect(readFileSync(script, 'utf8')).toBe('#!/bin/sh\nexec node "$@"\n');
});
