import { type CommandContext, CommandFailure } from '../command.ts';
import { needsReload, type Service } from '../units/loaded-units.ts';
import { staticPodManifest } from '../units/names.ts';
import type { Arguments } from './options.ts';

export interface Invocation extends CommandContext, Arguments {}

/** Applies a verb to one unit. It returns an exit code, or nothing for 0, or throws a `CommandFailure`. */
export type UnitVerb = (service: Service, invocation: Invocation) => Promise<number | void> | number | void;

export function staticPodHint(name: string, { root }: Invocation): readonly string[] {
  const manifest = staticPodManifest(root, name);
  return manifest === undefined
    ? []
    : [`${name} is a static pod, not a service. The kubelet runs it from ${manifest}.`];
}

export function unknownUnit(name: string, invocation: Invocation, message: string, code = 1): CommandFailure {
  return new CommandFailure([message, ...staticPodHint(name, invocation)].join('\n'), code);
}

/** A service can still run after its file has been removed. */
export function isUnknown({ unit, state }: Service): boolean {
  return unit.loadState === 'not-found' && state.activeState === 'inactive';
}

export function warnIfChanged({ name, unit }: Service, { root, printError }: Invocation): void {
  if (!needsReload(root, unit)) return;
  printError(
    `Warning: The unit file, source configuration file or drop-ins of ${name}.service changed on disk. ` +
      "Run 'systemctl daemon-reload' to reload units.",
  );
}

export function printWarnings(service: Service, invocation: Invocation): void {
  warnIfChanged(service, invocation);
  for (const warning of service.unit.warnings) invocation.printError(warning);
}
