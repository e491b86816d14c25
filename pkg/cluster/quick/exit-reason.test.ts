import { exitReasonFromLog } from './exit-reason.ts';

test.each([
  ['{"level":"info","msg":"serving"}\nsupervise: ended with code 137: coxswain\n', 'serving'],
  ['{"msg":"failed","err":{"message":"no IPv4 address","stack":"Error: ..."}}\n', 'failed: no IPv4 address'],
  ['{"msg":"x"}\nsingle-node: --from: a.tar has no saved cluster\n', 'single-node: --from: a.tar has no saved cluster'],
  ['', ''],
])('the exit reason is the last log message: %j', (log, words) => {
  expect(exitReasonFromLog(log)).toBe(words);
});
