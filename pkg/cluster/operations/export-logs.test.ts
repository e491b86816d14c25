import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../base/assert.ts';
import { stub } from '../../base/testing/stub.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { CommandResult } from '../../cluster-model/contracts/node.ts';
import { sandboxLog, sandboxLogs, sandboxOf } from '../../cluster-model/state/layout.ts';
import { FakeNode } from '../testing/fake-node.ts';
import { exportLogs } from './export-logs.ts';

test('saves both outputs of each command, and lists what it could not get', async () => {
  const stateDirectory = temporaryDirectory('state-');
  const directory = `${stateDirectory}/exports/logs`;
  const hostLog = sandboxLog(sandboxOf(stateDirectory), must(sandboxLogs[0], 'a log'));
  mkdirSync(path.dirname(hostLog), { recursive: true });
  writeFileSync(hostLog, '');
  const listing = { code: 1, stdout: '/var/log/kubelet.log\n/var/log/wtmp\n/var/log/pods/../a/b', stderr: 'denied' };
  const node = new FakeNode('m', (command) =>
    command.startsWith('find') ? listing : { stdout: 'out', stderr: 'err' },
  );
  const kubectl = async (): Promise<CommandResult> => ({ code: 1, stdout: '', stderr: 'refused' });
  expect(
    await exportLogs({ stateDirectory, nodes: [node, stub({ name: 'w1', isUp: false })], kubectl }, directory),
  ).toEqual(['m: cannot list all logs: denied', 'w1: the node is stopped', 'kubectl describe nodes: refused']);
  expect(readdirSync(directory)).toEqual(['host', 'm', 'nodes.txt']);
  expect(readdirSync(`${directory}/m`)).toEqual(['containers.txt', 'kubelet.log']);
  expect(readFileSync(`${directory}/m/kubelet.log`, 'utf8')).toBe('outerr');
});

test('does not write through a symbolic link', async () => {
  const directory = temporaryDirectory('logs-');
  writeFileSync(`${directory}/inventory`, 'mine');
  symlinkSync('inventory', `${directory}/nodes.txt`);
  await exportLogs({ nodes: [], kubectl: async () => ({ code: 0, stdout: 'report', stderr: '' }) }, directory);
  expect(readFileSync(`${directory}/inventory`, 'utf8')).toBe('mine');
  expect(readFileSync(`${directory}/nodes.txt`, 'utf8')).toBe('report');
});
