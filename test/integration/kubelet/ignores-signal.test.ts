import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { installed, testWith, userNamespaces } from '../../../pkg/base/testing/host-features.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { ignoresSignal } from '../../../pkg/kubelet/host/ignores-signal.ts';

/** Runs a command that prints a line and then waits, in a new PID namespace unless `flags` say otherwise. */
async function ignoresSigterm(command: readonly string[], flags = ['--pid']): Promise<boolean> {
  const parent = spawn('unshare', ['--map-root-user', '--kill-child', ...flags, ...command]);
  try {
    await once(parent.stdout, 'data');
    const pid = Number(readFileSync(`/proc/${parent.pid}/task/${parent.pid}/children`, 'utf8'));
    await until(() => /^State:\s+S/m.test(readFileSync(`/proc/${pid}/status`, 'utf8')));
    return await ignoresSignal(pid, constants.signals.SIGTERM);
  } finally {
    parent.kill('SIGKILL');
  }
}

const shell = (first = 'true') => ['sh', '-c', `${first}; echo started; read line`];

testWith(userNamespaces)('the first process of a namespace ignores a signal unless it has a handler', async () => {
  expect(await ignoresSigterm(shell())).toBe(true);
  expect(await ignoresSigterm(shell('trap exit TERM'))).toBe(false);
});

testWith(userNamespaces)('another process ignores a signal only if it says so', async () => {
  expect(await ignoresSigterm(shell(), [])).toBe(false);
  expect(await ignoresSigterm(shell('trap "" TERM'), [])).toBe(true);
});

testWith(userNamespaces, installed('tini-static'))('tini receives signals without a handler', async () => {
  expect(await ignoresSigterm(['tini-static', '--', ...shell()])).toBe(false);
});
