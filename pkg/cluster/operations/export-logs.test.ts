import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../base/assert.ts';
import { gitProject, untrackedFiles } from '../../base/testing/git-project.ts';
import { installed, testWith } from '../../base/testing/host-features.ts';
import { stub } from '../../base/testing/stub.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { CommandResult } from '../model/contracts/node.ts';
import { sandboxLog, sandboxLogs, sandboxOf } from '../model/state/layout.ts';
import { SecretValues } from '../../tools/history/secret-values.ts';
import { FakeNode } from '../testing/fake-node.ts';
import { exportLogs, type LogSources } from './export-logs.ts';

const secrets = new SecretValues();
secrets.add('hunter2');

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
    await exportLogs({ stateDirectory, nodes: [node, stub({ name: 'w1', isUp: false })], kubectl, secrets }, directory),
  ).toEqual(['m: cannot list all logs: denied', 'w1: the node is stopped', 'kubectl describe nodes: refused']);
  expect(readdirSync(directory)).toEqual(['.coxswain-logs', '.gitignore', 'host', 'm', 'nodes.txt']);
  expect(readdirSync(`${directory}/m`)).toEqual(['containers.txt', 'kubelet.log']);
  expect(readFileSync(`${directory}/m/kubelet.log`, 'utf8')).toBe('outerr');
});

const podLog = 'm/pods/default_app_1/app/0.log';

/** Returns a cluster whose logs and reports all have this text. */
function sourcesWith(stdout: string): LogSources {
  const listing = '/var/log/kubelet.log\n/var/log/pods/default_app_1/app/0.log';
  const node = new FakeNode('m', (command) => ({ stdout: command.startsWith('find') ? listing : stdout }));
  return { nodes: [node], kubectl: async () => ({ code: 0, stdout, stderr: '' }), secrets };
}

const read = (directory: string, name: string): string => readFileSync(path.join(directory, name), 'utf8');

test('hides the values of Secrets in logs and events', async () => {
  const directory = temporaryDirectory('logs-');
  await exportLogs(sourcesWith('no login with hunter2\n'), directory);
  for (const name of [podLog, 'm/kubelet.log', 'events.txt', 'nodes.txt']) {
    expect(read(directory, name)).toBe('no login with [redacted]\n');
  }
});

test('hides a value in a line that the runtime has split', async () => {
  const directory = temporaryDirectory('logs-');
  await exportLogs(sourcesWith('T1 stdout P a hu\nT2 stdout P nt\nT3 stdout F er2 b\nT4 stderr F c\n'), directory);
  expect(read(directory, podLog)).toBe('T1 stdout F a [redacted] b\nT4 stderr F c\n');
});

test('exports the logs of a cluster whose Secrets cannot be read, and says so', async () => {
  const directory = temporaryDirectory('logs-');
  expect(await exportLogs({ ...sourcesWith('text'), secrets: undefined }, directory)).toEqual([
    'cannot read the Secrets, so the logs may contain their values',
  ]);
  expect(read(directory, podLog)).toBe('text');
});

testWith(installed('git'))("replaces an earlier export beside the user's files, and Git sees only those", async () => {
  const project = gitProject();
  writeFileSync(path.join(project, 'junit.xml'), 'mine');
  await exportLogs(sourcesWith('first'), project);
  await exportLogs(sourcesWith('second'), project);
  expect(read(project, podLog)).toBe('second');
  expect(untrackedFiles(project)).toEqual(['junit.xml']);
});

test.each(['events.txt', 'm/kubelet.log', 'host/notes.md'])(
  'changes nothing if the user has a file %s',
  async (name) => {
    const directory = temporaryDirectory('logs-');
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), 'mine');
    await expect(exportLogs(sourcesWith('text'), directory)).rejects.toThrow(`${name} is not from an earlier export`);
    expect(read(directory, name)).toBe('mine');
    expect(readdirSync(directory)).toHaveLength(1);
  },
);

test('keeps an exported file that the user has edited', async () => {
  const directory = temporaryDirectory('logs-');
  await exportLogs(sourcesWith('text'), directory);
  writeFileSync(path.join(directory, 'events.txt'), 'text with my notes');
  await expect(exportLogs(sourcesWith('text'), directory)).rejects.toThrow('events.txt is not from an earlier export');
});

test.each(['nodes.txt', 'm'])('does not write through a symbolic link named %s', async (name) => {
  const directory = temporaryDirectory('logs-');
  const target = temporaryDirectory('mine-');
  symlinkSync(target, path.join(directory, name));
  await expect(exportLogs(sourcesWith('text'), directory)).rejects.toThrow('not from an earlier export');
  expect(readdirSync(target)).toEqual([]);
});
