import { spawnSync } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { type CommandContext, CommandFailure } from '../command.ts';
import { readLogEnd } from '../journal/log-files.ts';
import type { NodeRoot } from '../node-root.ts';
import { settingValue, type Unit } from '../units/parse-unit.ts';
import { logFile, readServiceState, readStateFields, runningProcess } from '../units/service-state.ts';

const startTimeoutMs = 90_000;
const logPatienceMs = 2000;

const failureReasons: Readonly<Record<string, string>> = {
  'exit-code': 'failed because the control process exited with error code',
  signal: 'failed because a fatal signal was delivered to the control process',
  resources: 'failed because of unavailable resources or another system error',
  dependency: 'failed because a required unit did not start',
  timeout: 'failed because a timeout was exceeded',
};

/** Returns the result of the supervisor's first attempt. */
async function waitForJob(root: NodeRoot, name: string): Promise<string> {
  for (;;) {
    const hasSupervisor = runningProcess(root, name, 'supervisor') !== undefined;
    const [result] = readStateFields(root, name, 'job');
    if (result !== undefined || !hasSupervisor) return result ?? 'canceled';
    await delay(10);
  }
}

/** containerd would tell systemd when it is ready. It logs that too, unless its log level is raised. */
function isContainerdReady(elapsedMs: number): boolean {
  const log = readLogEnd(logFile('containerd'), 256 * 1024).text;
  if (log.includes('containerd successfully booted', log.lastIndexOf('\nsupervise: '))) return true;
  if (elapsedMs < logPatienceMs) return false;
  const args = ['--runtime-endpoint=unix:///run/containerd/containerd.sock', 'pods'];
  return spawnSync('crictl', args, { stdio: 'ignore' }).status === 0;
}

async function waitForContainerd(root: NodeRoot): Promise<string> {
  const startMs = performance.now();
  while (!isContainerdReady(performance.now() - startMs)) {
    const { subState, restarts } = readServiceState(root, 'containerd');
    if (subState !== 'running' || restarts > 0) return 'exit-code';
    if (performance.now() - startMs > startTimeoutMs) return 'timeout';
    await delay(50);
  }
  return 'success';
}

/** Waits until a new supervisor has started its service, and throws if that has failed. */
export async function waitForStart(unit: Unit, { root, printError }: CommandContext): Promise<void> {
  const id = `${unit.name}.service`;
  let result = await waitForJob(root, unit.name);
  if (result === 'success' && settingValue(unit, 'Type') === 'notify') result = await waitForContainerd(root);
  if (result === 'success') return;
  if (result === 'waiting') return printError(`${id} will start once ${settingValue(unit, 'X-WaitForPath')} exists.`);
  throw new CommandFailure(
    `Job for ${id} ${failureReasons[result] ?? 'canceled'}.\n` +
      `See "systemctl status ${id}" and "journalctl -xeu ${id}" for details.`,
  );
}
