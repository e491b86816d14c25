import { runInParallel } from '../../bench/testing/parallel.ts';

const count = Number(process.env['CONTROL_PLANES'] ?? 24);

test(`${count} tests in parallel workers, each with its own control plane, leak nothing`, async () => {
  const result = await runInParallel(count);
  expect(result).toMatchObject({ started: count, leakedHandles: [], leftInTemporaryFolder: [] });
  // A running control plane retains about a megabyte.
  expect(result.keptBytesEach).toBeLessThan(2 ** 19);
});
