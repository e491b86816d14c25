import path from 'node:path';
import { LimitedProcess } from '../../robustness/limits/limited-process.ts';
import { bundleProgram } from '../../support/bundle-program.ts';

const outfile = path.resolve(__dirname, '../../../.cache/test-programs/kubelet-inputs.cjs');
beforeAll(() => {
  bundleProgram({
    entryPoints: [path.join(__dirname, '../../robustness/limits/kubelet-inputs.ts')],
    outfile,
  });
});

test.each([
  ['a manifest with a long scalar', 1],
  ['a manifest with a long quoted scalar', 0],
  ['a manifest with many items', 0],
  ['a manifest with many lists', 0],
  ['a manifest of 1 GiB', 0],
  ['an environment file of 1 GiB', expect.stringContaining('1073741824 bytes') as unknown],
  ['a termination message of 1 GiB', 4096],
  ['a log of 1 GiB without a line break', expect.stringContaining('unsupported log format') as unknown],
])('%s', async (input, result) => {
  const reader = new LimitedProcess(30, (directory) => [outfile, directory, input]);
  try {
    expect(JSON.parse(await reader.output())).toEqual(result);
    expect(await reader.report()).toBeLessThan(400);
  } finally {
    await reader.stop();
  }
});
