import { type LimitFacts, podLimitChecks } from './pod-limits.ts';

const resourceLimits = (processes: string, openFiles: string): string =>
  [
    'Limit                     Soft Limit           Hard Limit           Units     ',
    `Max processes             ${processes}                unlimited            processes `,
    `Max open files            1024                 ${openFiles}               files     `,
  ].join('\n');

const generous = {
  '/proc/self/limits': resourceLimits('63372', '524288'),
  '/proc/sys/kernel/pid_max': '4194304',
  '/sys/fs/cgroup/user.slice/user-1000.slice/pids.max': 'max',
  '/proc/sys/fs/inotify/max_user_instances': '1024',
  '/proc/key-users': '0:    10 9/9 3/1000000 40/25000000\n 1000:     5 5/5 5/200 60/20000',
};

function checks(changes: Readonly<Record<string, string>>, facts: Partial<LimitFacts> = {}) {
  const files: Readonly<Record<string, string>> = { ...generous, ...changes };
  return podLimitChecks({ uid: 1000, hasCgroupV2: true, read: (file) => files[file] ?? '', ...facts });
}

test('generous limits pass', () => {
  expect(checks({})).toEqual([expect.objectContaining({ name: 'limits', status: 'ok' })]);
});

test.each([
  ['/proc/self/limits', resourceLimits('4096', '524288'), /"ulimit -u" is 4096, .* 193 pods/, 'nproc'],
  ['/proc/self/limits', resourceLimits('63372', '1024'), /"ulimit -Hn" is 1024/, 'nofile'],
  ['/sys/fs/cgroup/user.slice/user-1000.slice/pids.max', '2048', /TasksMax .* 65 pods/, 'set-property user-1000.slice'],
  ['/proc/sys/fs/inotify/max_user_instances', '128', /is 128, so beyond about 44 pods/, 'max_user_instances=1024'],
  ['/proc/key-users', ' 1000:   200 200/200 200/200 9000/20000', /200 of 200 keys/, 'kernel.keys.maxkeys'],
])('a low limit in %s is named, with its fix (%#)', (file, text, detail, fix) => {
  expect(checks({ [file]: text })).toEqual([
    expect.objectContaining({
      status: 'warning',
      detail: expect.stringMatching(detail),
      fix: expect.stringContaining(fix),
    }),
  ]);
});

test('without cgroup v2, containers need no inotify instances', () => {
  const [check] = checks({ '/proc/sys/fs/inotify/max_user_instances': '128' }, { hasCgroupV2: false });
  expect(check?.status).toBe('ok');
});
