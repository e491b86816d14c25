import { findingsOf } from '../../../../test/integration/diagnosis/scenario.ts';

test.each([
  ['OCI runtime create failed: create keyring `7c3e`: Disk quota exceeded', 'kernel.keys.maxkeys'],
  ['unable to join session keyring: unable to create session key: disk quota exceeded', 'kernel.keys.maxkeys'],
  ['failed to create fsnotify watcher: too many open files', 'max_user_instances'],
  ["Error: ENOSPC: System limit for number of file watchers reached, watch '/app'", 'max_user_watches'],
  ['inotify_add_watch /etc/config: no space left on device', 'max_user_watches'],
  ['OSError: [Errno 24] inotify instance limit reached', 'max_user_instances'],
  ['unshare: unshare failed: No space left on device', '/proc/sys/user'],
  ['fork/exec /usr/bin/git: resource temporarily unavailable', 'ulimit -u'],
  ['runtime: failed to create new OS thread (have 5 already; errno=11)', 'ulimit -u'],
])('"%s" is a limit of the host, and not a full disk', async (log, limit) => {
  const explanation = (await findingsOf(log)).find(({ object }) => object === 'pods/app')?.explanation;
  expect(explanation).toContain(limit);
  expect(explanation).not.toContain('full file system');
});

test('an exceeded quota of a file system is still one', async () => {
  const [finding] = await findingsOf('write /data/keyring.db: disk quota exceeded');
  expect(finding?.explanation).toContain('full file system');
});
