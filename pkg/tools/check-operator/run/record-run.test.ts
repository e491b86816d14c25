import { recordRun } from './record-run.ts';

const timeout = new Error('timed out');

test('a recording that times out is tried again', async () => {
  const record = jest.fn<Promise<void>, [string]>().mockRejectedValueOnce(timeout).mockResolvedValue();
  expect(await recordRun('runs', record)).toBe(record.mock.calls[1]?.[0]);
  expect(record).toHaveBeenCalledTimes(2);
});

test('a recording that keeps failing does not fail the run', async () => {
  expect(await recordRun('runs', () => Promise.reject(timeout))).toBeUndefined();
});
