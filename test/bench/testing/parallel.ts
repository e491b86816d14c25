import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';

const workers = 4;
const filesPerWorker = 2;
/** The default test timeout of Jest and Vitest. */
const usualLimitMs = 5_000;

interface FileResult {
  readonly urls: readonly string[];
  readonly tookMs: readonly number[];
  readonly leakedHandles: readonly string[];
  /** The heap growth over all tests. */
  readonly keptBytes: number;
  readonly rss: number;
}

export interface ParallelResult {
  readonly started: number;
  /** Handles that a file of tests left open. */
  readonly leakedHandles: readonly string[];
  readonly leftInTemporaryFolder: readonly string[];
  /** The heap that remains per stopped control plane. */
  readonly keptBytesEach: number;
  readonly text: string;
}

/**
 * Runs `count` tests in parallel Jest workers, each with its own API-only control plane. Resolves when Jest exits, and
 * rejects with its output if a test fails.
 */
export async function runInParallel(count: number): Promise<ParallelResult> {
  const beganMs = performance.now();
  const folder = mkdtempSync(path.join(tmpdir(), 'coxswain-parallel-'));
  try {
    const temporary = path.join(folder, 'tmp');
    mkdirSync(temporary);
    const files = writeTests(folder, count);
    const jest = spawn(
      process.execPath,
      [createRequire(import.meta.filename).resolve('jest/bin/jest'), `--maxWorkers=${workers}`],
      {
        cwd: folder,
        env: { ...process.env, TMPDIR: temporary },
        stdio: ['ignore', 'pipe', 'pipe'],
      },
    );
    const [out, err, exitCode] = await Promise.all([
      text(jest.stdout),
      text(jest.stderr),
      new Promise<number>((resolve) => {
        jest.on('close', (code) => resolve(code ?? 1));
      }),
    ]);
    if (exitCode !== 0) throw new Error(`Jest exited with code ${exitCode}:\n${out}${err}`);
    const results = files.map((file) => JSON.parse(readFileSync(file, 'utf8')) as FileResult);
    const figures = {
      started: results.flatMap(({ urls }) => urls).length,
      keptBytesEach: results.reduce((sum, { keptBytes }) => sum + keptBytes, 0) / count,
      leakedHandles: results.flatMap((result) => result.leakedHandles),
      leftInTemporaryFolder: readdirSync(temporary),
    };
    const seconds = ((performance.now() - beganMs) / 1000).toFixed(1);
    const most = (Math.max(...results.map(({ rss }) => rss)) / 2 ** 20).toFixed(0);
    const took = results.flatMap(({ tookMs }) => tookMs);
    const late = took.filter((ms) => ms > usualLimitMs).length;
    const longest = (Math.max(...took) / 1000).toFixed(1);
    return {
      ...figures,
      text: `${figures.started} tests, each on a control plane of its own, in ${workers} workers of Jest: ${seconds} s, at most ${most} MB a worker, ${(figures.keptBytesEach / 1024).toFixed(0)} KB kept of each, ${figures.leakedHandles.length} handles left; the longest test took ${longest} s, ${late} more than the usual limit of ${usualLimitMs / 1000} s`,
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The files that the tests write their results to. */
function writeTests(folder: string, count: number): readonly string[] {
  const source = readFileSync(path.join(import.meta.dirname, 'many.test.cjs'), 'utf8');
  const fileCount = Math.min(count, workers * filesPerWorker);
  const config = {
    testMatch: ['**/*.test.cjs'],
    transform: {},
    cacheDirectory: path.join(folder, 'cache'),
    testTimeout: 300_000,
    moduleNameMapper: { '^coxswain-under-test$': path.resolve('dist/testing.cjs') },
  };
  writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ jest: config }));
  return Array.from({ length: fileCount }, (_, index) => {
    const result = path.join(folder, `result-${index}.json`);
    const share = Math.floor((count + index) / fileCount);
    const globals = `const [COUNT, RESULT] = [${share}, ${JSON.stringify(result)}];\n`;
    writeFileSync(path.join(folder, `many-${index}.test.cjs`), globals + source);
    return result;
  });
}
