import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const programs = {
  sudo: 'shift; exec "$@"',
  install: 'while read -r line; do echo "$5: $line"; done < "$4"',
  systemctl: `case $* in
    *DelegateControllers*) echo "$DELEGATED" ;;
    *ActiveState*) echo "$STATE" ;;
    *) echo "systemctl $*" ;;
  esac`,
};

/** Returns the changes that the action makes to a mock of systemd. */
function changes(delegated: string, state: string): readonly string[] {
  const directory = temporaryDirectory('prepare-host-');
  for (const [name, script] of Object.entries(programs))
    writeFileSync(path.join(directory, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const script = `import('../../../deploy/action/prepare-host.mjs').then((host) => host.delegateControllers(1001))`;
  const env = { PATH: directory, RUNNER_TEMP: directory, DELEGATED: delegated, STATE: state };
  const output = execFileSync(process.execPath, ['-e', script], { cwd: __dirname, env, encoding: 'utf8' });
  return output.split('\n').filter((line) => line !== '');
}

test('systemd 249 is told to delegate the CPU controller', () => {
  expect(changes('memory pids', 'inactive')).toEqual([
    '/run/systemd/system/user@1001.service.d/coxswain.conf: [Service]',
    '/run/systemd/system/user@1001.service.d/coxswain.conf: Delegate=cpu cpuset io memory pids',
    'systemctl daemon-reload',
  ]);
});

test("a user's running systemd is executed again, and not restarted", () => {
  expect(changes('memory pids', 'active').at(-1)).toBe('systemctl --user daemon-reexec');
});

test('systemd 252 is left alone', () => {
  expect(changes('cpu memory pids', 'active')).toEqual([]);
});
