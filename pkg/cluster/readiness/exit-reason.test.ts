import { exitReasonFromLog } from './exit-reason.ts';

test.each([
  ['{"level":"info","msg":"serving"}\nsupervise: ended with code 137: coxswain\n', 'serving'],
  ['{"msg":"failed","err":{"message":"no IPv4 address","stack":"Error: ..."}}\n', 'failed: no IPv4 address'],
  ['{"msg":"x"}\nsingle-node: --from: a.tar has no saved cluster\n', 'single-node: --from: a.tar has no saved cluster'],
  ['{"msg":"failed","err":{"message":"ENOSPC"}}\n{"msg":"unreachable"}\nsupervise: exited\n', 'failed: ENOSPC'],
  ['{"msg":"failed"}\nsupervise: exited\n{"msg":"serving"}\nsupervise: exited\n', 'serving'],
  ['', ''],
])("the exit reason is the last run's first failure, or its last message: %j", (log, words) => {
  expect(exitReasonFromLog(log)).toBe(words);
});
