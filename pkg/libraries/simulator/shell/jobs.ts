import { linkSignal } from '../../../base/signals.ts';
import { CommandError } from '../command-error.ts';
import { type Job, type ShellState, subshell } from './shell-state.ts';

/** 128 + SIGTERM. */
const terminatedCode = 143;
/** Finished jobs are kept for `wait`, up to this number of jobs. */
const jobsMax = 100;
const firstPid = 100;

/** Runs a command in the background, in a subshell. */
export function startJob(state: ShellState, source: string, run: (state: ShellState) => Promise<number>): void {
  const link = linkSignal(state.rootSystem.killed);
  const system = { ...state.rootSystem, killed: link.signal };
  const id = (state.jobs.at(-1)?.id ?? 0) + 1;
  const pid = Number(state.variables.get('!') ?? firstPid) + 1;
  const done = run({ ...subshell(state), system })
    .then(
      (code) => (link.signal.aborted ? terminatedCode : code),
      () => terminatedCode,
    )
    .finally(() => {
      job.isRunning = false;
      link.unlink();
    });
  const job: Job = { id, pid, source, done, isRunning: true, kill: () => link.abort(new Error('terminated')) };
  const finished = state.jobs.findIndex(({ isRunning }) => !isRunning);
  if (state.jobs.length >= jobsMax && finished >= 0) state.jobs.splice(finished, 1);
  state.jobs.push(job);
  state.variables.set('!', String(pid));
}

/** Finds a job by `%NUMBER`, `%%` or PID. */
export function findJob({ jobs }: ShellState, reference: string): Job {
  const job = /^%[%+]?$/.test(reference)
    ? jobs.findLast(({ isRunning }) => isRunning)
    : jobs.find(({ id, pid }) => reference === `%${id}` || reference === String(pid));
  if (job === undefined) throw new CommandError(`${reference}: no such job`);
  return job;
}
