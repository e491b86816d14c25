import { runInParallel } from '../../bench/testing/parallel.ts';

const count = Number(process.env['CONTROL_PLANES'] ?? 24);

test(`${count} tests in parallel workers, each on a control plane of its own, leave nothing behind`, async () => {
  const result = await runInParallel(count);
  expect(result).toMatchObject({ started: count, leakedHandles: [], leftInTemporaryFolder: [] });
  // One that runs holds a megabyte.
  expect(result.keptBytesEach).toBeLessThan(2 ** 19);
});
