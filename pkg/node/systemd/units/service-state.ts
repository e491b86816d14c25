/** Reads what a service's supervisor has recorded. deploy/node/services/state.sh describes the files. */
import { readFileSync } from 'node:fs';
import { attempt } from '../../../base/errors.ts';
import type { NodeRoot } from '../node-root.ts';

export const servicesDirectory = '/run/services';
/** For "journalctl --boot". */
export const bootTimeFile = '/run/systemd/boot-time';

export function stateFile(name: string, file: string): string {
  return `${servicesDirectory}/${name}/${file}`;
}

export function logFile(name: string): string {
  return `/var/log/${name}.log`;
}

/** Returns a time as logs have it: in UTC, to the second, and without a zone. */
export function logTime(time: Date): string {
  return time.toISOString().slice(0, 19);
}

/** Returns the words of the file's first line. */
export function readStateFields(root: NodeRoot, name: string, file: string): readonly string[] {
  const [line = ''] = root.read(stateFile(name, file)).split('\n');
  return line === '' ? [] : line.split(' ');
}

interface RunningProcess {
  readonly pid: number;
  readonly sinceSeconds: number;
}

export function runningProcess(root: NodeRoot, name: string, file: 'pid' | 'supervisor'): RunningProcess | undefined {
  const [pid, seconds, recordedTicks] = readStateFields(root, name, file);
  const stat = pid === undefined ? undefined : attempt(() => readFileSync(`/proc/${pid}/stat`, 'utf8'));
  if (stat === undefined) return undefined;
  const fields = stat.slice(stat.lastIndexOf(') ') + 2).split(' ');
  // The start time tells a process from a later one with its PID.
  const isSameProcess = recordedTicks === fields[19];
  return isSameProcess && fields[0] !== 'Z' ? { pid: Number(pid), sinceSeconds: Number(seconds) } : undefined;
}

export type ActiveState = 'active' | 'activating' | 'deactivating' | 'inactive' | 'failed';

/** In systemd's terms. */
export interface ServiceState {
  readonly activeState: ActiveState;
  readonly subState: string;
  readonly result: string;
  readonly sinceSeconds: number | undefined;
  readonly restarts: number;
  /** 0 if there is none. */
  readonly mainPid: number;
}

const activeStates: Readonly<Record<string, ActiveState>> = {
  running: 'active',
  exited: 'active',
  'stop-sigterm': 'deactivating',
  dead: 'inactive',
  failed: 'failed',
};

/** A killed supervisor leaves its last phase behind, so the processes decide. */
function currentSubState(recorded: string, hasMainProcess: boolean, hasSupervisor: boolean): string {
  if (hasMainProcess) return /^(start|stop)/.test(recorded) ? recorded : 'running';
  if (hasSupervisor) return recorded;
  return recorded === 'failed' || recorded === 'exited' ? recorded : 'dead';
}

/** Call this only on the node, where its PIDs are valid. */
export function readServiceState(root: NodeRoot, name: string): ServiceState {
  const hasSupervisor = runningProcess(root, name, 'supervisor') !== undefined;
  // A supervisor that has just started has recorded no phase.
  const [recorded = 'auto-restart', result = 'success', seconds, restarts = 0] = readStateFields(root, name, 'phase');
  const main = runningProcess(root, name, 'pid');
  const subState = currentSubState(recorded, main !== undefined, hasSupervisor);
  return {
    activeState: activeStates[subState] ?? 'activating',
    subState,
    result,
    sinceSeconds: seconds === undefined ? main?.sinceSeconds : Number(seconds),
    restarts: Number(restarts),
    mainPid: main?.pid ?? 0,
  };
}
