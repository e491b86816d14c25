import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { transformSync } from 'esbuild';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

/** Longer than any startup on a busy host. Only a Jest process that hangs reaches this timeout. */
const patienceMs = 120_000;
const directory = temporaryDirectory('coxswain-ends-');
const temporary = path.join(directory, 'tmp');
const library = path.resolve('dist/testing');

const bodies = {
  passes: 'expect(controlPlane.url).toMatch(/^https:/);',
  fails: "throw new Error('it fails');",
  // The client keeps its connection open.
  'runs out of time': `require('node:https').get(controlPlane.url, { rejectUnauthorized: false, agent: new (require('node:https').Agent)({ keepAlive: true }) }, (answer) => answer.resume());
    await new Promise(() => undefined);`,
} as const;

/** Writes a test as a user would, compiled for a Node.js version without `using`. */
function writeTest(file: string, body: string, timeoutMs: number): void {
  const source = `const { startControlPlane } = require(${JSON.stringify(`${library}.cjs`)});
test('it', async () => {
  await using controlPlane = await startControlPlane({ nodes: 1 });
  require('node:fs').writeSync(2, 'it runs\\n');
  ${body}
}, ${timeoutMs});`;
  writeFileSync(path.join(directory, file), transformSync(source, { target: 'node26' }).code);
}

beforeAll(() => {
  mkdirSync(temporary);
  const jest = { testMatch: ['**/*.test.cjs'], transform: {}, cacheDirectory: path.join(directory, 'cache') };
  writeFileSync(path.join(directory, 'package.json'), JSON.stringify({ jest }));
});

interface Ended {
  readonly code: number | null;
  readonly text: string;
}

/** Runs Jest in its own process group, as a terminal does. `onText` can interrupt it. */
async function runJest(file: string, onText: (text: string, interrupt: () => void) => void): Promise<Ended> {
  const args = [require.resolve('jest/bin/jest'), '--maxWorkers=2', file];
  const env = { ...process.env, TMPDIR: temporary };
  const jest = spawn(process.execPath, args, {
    cwd: directory,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const group = -(jest.pid as number);
  const late = setTimeout(() => process.kill(group, 'SIGKILL'), patienceMs);
  let text = '';
  for (const stream of [jest.stdout, jest.stderr])
    stream.on('data', (chunk: Buffer) => {
      text += chunk.toString();
      onText(text, () => process.kill(group, 'SIGINT'));
    });
  const [code] = (await once(jest, 'close')) as [number | null];
  clearTimeout(late);
  // No process of the group is left.
  expect(() => process.kill(group, 0)).toThrow('ESRCH');
  return { code, text };
}

const libraryFiles = ['.release', 'load.cjs', 'library.cjs', 'library.cjs.map', 'library.cache', 'library.br'];

const filesLeft = (): readonly string[] => [
  ...readdirSync(temporary),
  ...readdirSync(library).filter((name) => !libraryFiles.includes(name)),
];

test.each(Object.entries(bodies))('a test that %s leaves no process or file behind', async (name, body) => {
  const timeoutMs = name === 'runs out of time' ? 10_000 : patienceMs;
  writeTest('own.test.cjs', body, timeoutMs);
  const { code, text } = await runJest('own.test.cjs', () => undefined);
  expect(text).toContain(name === 'passes' ? '1 passed' : '1 failed');
  expect(code).toBe(name === 'passes' ? 0 : 1);
  expect(filesLeft()).toEqual([]);
});

test('an interrupted test leaves no process or file behind', async () => {
  writeTest('own.test.cjs', bodies['runs out of time'], patienceMs);
  let interrupted = false;
  const { text } = await runJest('own.test.cjs', (heard, interrupt) => {
    if (interrupted || !heard.includes('it runs')) return;
    interrupted = true;
    interrupt();
  });
  expect(interrupted).toBe(true);
  expect(text).not.toContain('1 passed');
  expect(filesLeft()).toEqual([]);
});
