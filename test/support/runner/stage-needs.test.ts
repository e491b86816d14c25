// Removes each program in turn from a host that has stubs of all, and runs the stages that use it.
import type * as childProcess from 'node:child_process';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { linux, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { summary, totalOf, type StageResult } from './results.ts';
import { runStage } from './run-stage.ts';
import { stages } from './stages.ts';

// The probes start their programs in the stubs' directory. `coxswain doctor` reports a failure if its stub is missing.
const mockHost = temporaryDirectory('host-');
jest.mock('node:child_process', () => {
  const actual = jest.requireActual<typeof childProcess>('node:child_process');
  const onHost = (program: string, args: readonly string[]) =>
    actual.spawnSync(program, args, { cwd: mockHost, env: { PATH: mockHost } });
  function spawnSync(program: string, args: readonly string[]): object {
    const driver = args.find((arg) => arg.startsWith('--driver='))?.split('=')[1];
    if (driver === undefined) return onHost(program, args);
    const checks = [{ status: onHost(`${driver}-driver`, []).status === 0 ? 'ok' : 'failed', detail: 'no stub' }];
    return { stdout: JSON.stringify({ drivers: [{ checks }] }) };
  }
  return { ...actual, spawnSync };
});

const onCluster = 'cluster-sample cluster e2e';
const asRoot = `${onCluster} docker-smoke docker-runtime containers cri upgrade simulated-hosts hosts`;
const stagesByProgram: Readonly<Record<string, string>> = {
  'namespaces-driver': `${asRoot} readme images demo smoke versions new-sequences`,
  unshare: asRoot,
  nsenter: 'docker-smoke containers',
  containerd: 'containers upgrade simulated-hosts',
  curl: `${onCluster} containers`,
  ip: `${onCluster} simulated-hosts`,
  kubectl: onCluster,
  openssl: onCluster,
  ps: onCluster,
  ss: onCluster,
  make: 'demo docker-runtime upgrade differential',
  git: 'structure shellcheck upgrade hosts',
  go: 'fixtures oracles differential',
  javac: 'fixtures',
  mvn: 'fixtures',
  python3: 'fixtures',
  micromamba: 'binaries differential hosts',
  shellcheck: 'shellcheck',
  ruby: 'vagrantfile',
  chromium: 'dashboard',
  firefox: 'dashboard',
  debootstrap: 'hosts',
  etcd: 'slow',
  '.cache/etcd-tools/usr/bin/etcd': 'slow',
  '.cache/clients/kubectl': 'replay slow clients',
};

function run(name: string): Promise<StageResult> {
  const { needs } = must(
    stages.find((stage) => stage.name === name),
    `${name} is a stage`,
  );
  return runStage({ name, needs, command: ['true'] }, { directory: mockHost, isVerbose: false });
}

beforeAll(() => {
  process.env = { PATH: process.env['PATH'] };
  for (const program of [...Object.keys(stagesByProgram), 'setpriv']) {
    const stub = path.join(mockHost, program);
    mkdirSync(path.dirname(stub), { recursive: true });
    writeFileSync(stub, '#!/bin/sh\n', { mode: 0o755 });
  }
});

testWith(linux)('with all programs, every stage runs', async () => {
  const results = await Promise.all(stages.map(({ name }) => run(name)));
  expect(totalOf(results)).toEqual({ passed: stages.length, failed: 0, skipped: 0 });
});

test.each(Object.entries(stagesByProgram))('without %s, these are left out: %s', async (program, names) => {
  const stub = path.join(mockHost, program);
  renameSync(stub, `${stub}.removed`);
  const results = await Promise.all(names.split(' ').map(run));
  renameSync(`${stub}.removed`, stub);
  for (const result of results) {
    expect(summary([result], 0)).toContain(`the stage ${result.stage.name}\n\n0 passed, 0 failed, 1 skipped`);
    expect(totalOf([{ ...result, stage: { ...result.stage, forbidsSkips: true } }]).failed).toBe(1);
  }
});

testWith(linux)('every command of a stage runs, and the first failure is its result', async () => {
  const exitWith = (code: number) => ({ command: ['/bin/sh', '-c', `echo ${code}; exit ${code}`] as const });
  const stage = { name: 'parts', needs: [], ...exitWith(77), followedBy: [exitWith(3), exitWith(0)] };
  expect(await runStage(stage, { directory: mockHost, isVerbose: false })).toMatchObject({ exitCode: 3 });
  expect(readFileSync(path.join(mockHost, 'parts.log'), 'utf8')).toBe('77\n3\n0\n');
});
