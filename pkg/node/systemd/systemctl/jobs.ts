/** The verbs that start, stop and signal a service. Messages and exit codes are systemd's. */
import { CommandFailure } from '../command.ts';
import { saveUnit, type Service } from '../units/loaded-units.ts';
import { builtInServices } from '../units/names.ts';
import { settingList } from '../units/parse-unit.ts';
import { stateFile } from '../units/service-state.ts';
import { checkContainerdConfig } from './containerd-check.ts';
import { type Invocation, isUnknown, printWarnings, type UnitVerb, unknownUnit, warnIfChanged } from './invocation.ts';
import { runJob } from './run-job.ts';
import { waitForStart } from './wait-for-start.ts';

function requireStartable({ name, unit }: Service, invocation: Invocation): void {
  const failure = `Failed to ${invocation.verb} ${name}.service: Unit ${name}.service`;
  if (unit.loadState === 'not-found') throw unknownUnit(name, invocation, `${failure} not found.`, 5);
  if (unit.loadState === 'masked') throw new CommandFailure(`${failure} is masked.`);
  if (unit.loadState === 'bad-setting') throw new CommandFailure(`${failure} has a bad unit file setting.`);
}

/** Returns the job's output. */
async function mustRunJob({ name }: Service, invocation: Invocation, job: string): Promise<string> {
  const { hasSucceeded, output } = await runJob(invocation, name, job);
  if (!hasSucceeded) throw new CommandFailure(`Job for ${name}.service failed.`);
  return output;
}

async function launch(service: Service, invocation: Invocation, job: 'start' | 'restart'): Promise<void> {
  printWarnings(service, invocation);
  requireStartable(service, invocation);
  if (!service.isSaved) saveUnit(invocation.root, service.unit);
  const isLaunched = (await mustRunJob(service, invocation, job)) === 'launched\n';
  if (!isLaunched || invocation.options.has('no-block')) return;
  await waitForStart(service.unit, invocation);
  if (service.name === 'containerd') checkContainerdConfig(invocation);
}

export function start(service: Service, invocation: Invocation): Promise<void> {
  return launch(service, invocation, 'start');
}

export function restart(service: Service, invocation: Invocation): Promise<void> {
  return launch(service, invocation, 'restart');
}

export async function stop(service: Service, invocation: Invocation): Promise<void> {
  const { name } = service;
  if (isUnknown(service)) {
    throw unknownUnit(name, invocation, `Failed to stop ${name}.service: Unit ${name}.service not loaded.`, 5);
  }
  warnIfChanged(service, invocation);
  if (invocation.root.exists(stateFile(name, 'unit'))) await mustRunJob(service, invocation, 'stop');
}

function canReload({ unit }: Service): boolean {
  return settingList(unit, 'ExecReload').length > 0;
}

export async function reload(service: Service, invocation: Invocation): Promise<void> {
  const id = `${service.name}.service`;
  requireStartable(service, invocation);
  if (!canReload(service)) {
    // The manual says that this restarts Coxswain's own services.
    if (builtInServices.some((name) => name === service.name)) return restart(service, invocation);
    throw new CommandFailure(`Failed to reload ${id}: Job type reload is not applicable for unit ${id}.`, 3);
  }
  if (service.state.activeState !== 'active') throw new CommandFailure(`${id} is not active, cannot reload.`);
  printWarnings(service, invocation);
  await mustRunJob(service, invocation, 'reload');
}

export function reloadOrRestart(service: Service, invocation: Invocation): Promise<void> {
  const verb = canReload(service) && service.state.activeState === 'active' ? reload : restart;
  return verb(service, invocation);
}

export function ifStarted(verb: UnitVerb): UnitVerb {
  return (service, invocation) => {
    const isStarted = ['active', 'activating'].includes(service.state.activeState);
    return isStarted ? verb(service, invocation) : requireStartable(service, invocation);
  };
}

export async function kill(service: Service, invocation: Invocation): Promise<number> {
  const { name } = service;
  const signal = invocation.options.get('signal')?.at(-1) ?? 'TERM';
  const whom = invocation.options.get('kill-whom')?.at(-1) ?? 'all';
  const failure = `Failed to kill unit ${name}.service`;
  if (whom !== 'all' && whom !== 'main') throw new CommandFailure(`${failure}: --kill-whom must be all or main.`);
  if (isUnknown(service)) throw unknownUnit(name, invocation, `${failure}: Unit ${name}.service not loaded.`);
  const { hasSucceeded } = await runJob(invocation, name, 'kill', signal, whom);
  return hasSucceeded ? 0 : 1;
}

export async function resetFailed(service: Service, invocation: Invocation): Promise<void> {
  const { name, state } = service;
  if (state.activeState === 'failed') await mustRunJob(service, invocation, 'reset-failed');
  // Without arguments, the verb also visits the services whose files have been removed.
  if (isUnknown(service) && invocation.patterns.length > 0) {
    const message = `Failed to reset failed state of unit ${name}.service: Unit ${name}.service not loaded.`;
    throw unknownUnit(name, invocation, message);
  }
}
