import { skippedCode, totalOf, type FileResult, type StageResult } from './results.ts';
import { resumeStage } from './resume.ts';
import { jestProject, type Stage } from './stage.ts';

const stage: Stage = { name: 'unit', ...jestProject('unit'), needs: [] };

function file(name: string, status: string): FileResult {
  return { name, status, startTime: 0, endTime: 0, assertionResults: [{ status, fullName: 'a test' }] };
}

const result = (exitCode: number, ...files: FileResult[]): StageResult => ({ stage, exitCode, seconds: 0, files });
const passed = result(0, file('a', 'passed'));
const failed = result(1, file('a', 'failed'));
const defaults = { keepsFailures: false, isPreparation: false };

test.each([
  ['has not run', 1, { earlier: undefined }],
  ['has passed', 0, { earlier: passed }],
  ['has passed, and prepares others', 1, { earlier: passed, isPreparation: true }],
  ['was left out', 1, { earlier: result(skippedCode), keepsFailures: true }],
  ['ran no test', 1, { earlier: result(0) }],
  ['has failed', 1, { earlier: failed }],
  ['has failed in the first part of CI', 0, { earlier: failed, keepsFailures: true, isPreparation: true }],
])('a stage that %s runs %i times', async (_, count, resumption) => {
  const run = jest.fn(() => Promise.resolve(passed));
  await resumeStage(stage, { ...defaults, ...resumption }, run);
  expect(run).toHaveBeenCalledTimes(count);
});

test('only the files with skipped tests run again, and each test counts once', async () => {
  const earlier = result(1, file('a', 'passed'), file('b', 'pending'), file('c', 'failed'));
  const resumed = await resumeStage(stage, { ...defaults, earlier, keepsFailures: true }, ({ command }) => {
    expect(command.slice(-2)).toEqual(['--runTestsByPath', 'b']);
    return Promise.resolve(result(0, file('b', 'passed')));
  });
  expect(totalOf([resumed])).toEqual({ passed: 2, failed: 1, skipped: 0 });
});
