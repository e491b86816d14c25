import { startFailure, warningsIn } from './container-output.ts';

test("a failed start reports the container's cause and fix, or its last lines", () => {
  expect(startFailure('x\nfailed: no mounts\nfix: add capabilities\n', 0).message).toBe(
    'the cluster did not start: no mounts; add capabilities',
  );
  expect(startFailure('one\ntwo\n', 0).message).toBe('the cluster did not start: one\ntwo');
  expect(startFailure('', new Error('timed out')).message).toContain('timed out');
});

test("the container's warnings are found among its log lines", () => {
  expect(warningsIn('{"msg":"warning: no"}\nwarning: load br_netfilter\r\n')).toEqual(['load br_netfilter']);
});
