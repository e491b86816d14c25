import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { type CommandContext, CommandFailure, reportFailure } from '../command.ts';
import { loadService } from '../units/loaded-units.ts';
import { matchingNames, withoutSuffix } from '../units/names.ts';
import { servicesDirectory } from '../units/service-state.ts';
import { disable, edit, enable, mask, reloadUnits, revert, unmask } from './change-files.ts';
import { isInNodeNamespaces, runInNodeNamespaces } from './enter-node.ts';
import type { Invocation, UnitVerb } from './invocation.ts';
import { ifStarted, kill, reload, reloadOrRestart, resetFailed, restart, start, stop } from './jobs.ts';
import { helpAdvice, parseArguments, usage } from './options.ts';
import { checkEnabled, checkState, checkSystem, listUnitFiles, listUnits, printFiles } from './queries.ts';
import { printProperties } from './show.ts';
import { printStatus } from './status.ts';

/** Returns the exit code. */
type Verb = (invocation: Invocation) => Promise<number> | number;

/** A wildcard matches only the units that have been loaded. */
function selectedNames({ root, verb, patterns, printError }: Invocation): readonly string[] {
  const loadedNames = root.list(servicesDirectory);
  if (patterns.length === 0) {
    if (verb === 'status' || verb === 'reset-failed') return loadedNames;
    throw new CommandFailure('Too few arguments.');
  }
  const names = patterns.flatMap((pattern) => {
    if (/\.(socket|timer|target|path|mount|slice)$/.test(pattern)) {
      throw new CommandFailure(`${pattern}: this node supports only services.`);
    }
    if (/[*?[]/.test(pattern)) return matchingNames(loadedNames, pattern);
    if (!/^\w[\w.:@-]*$/.test(pattern)) throw new CommandFailure(`Invalid unit name "${pattern}".`);
    return [withoutSuffix(pattern)];
  });
  if (names.length === 0) printError(`No unit matches ${patterns.join(' ')}.`);
  return names;
}

/** Returns an exit code for each unit. */
async function applyToUnits(verb: UnitVerb, invocation: Invocation): Promise<readonly number[]> {
  const codes: number[] = [];
  for (const name of selectedNames(invocation)) {
    const service = loadService(invocation.root, name);
    codes.push(await reportFailure(invocation, async () => (await verb(service, invocation)) ?? 0));
  }
  return codes;
}

function forEachUnit(verb: UnitVerb): Verb {
  return async (invocation) => (await applyToUnits(verb, invocation)).findLast((code) => code !== 0) ?? 0;
}

/** Succeeds if the verb does for at least one unit. */
function forAnyUnit(verb: UnitVerb): Verb {
  return async (invocation) => {
    const codes = await applyToUnits(verb, invocation);
    return codes.includes(0) ? 0 : (codes.at(-1) ?? 4);
  };
}

/** Like systemd's, these verbs also reload all units. */
function changingFiles(verb: UnitVerb, verbForNow?: UnitVerb): Verb {
  return async (invocation) => {
    const code = await forEachUnit(verb)(invocation);
    if (!invocation.options.has('no-reload')) reloadUnits(invocation);
    if (code !== 0 || verbForNow === undefined || !invocation.options.has('now')) return code;
    return forEachUnit(verbForNow)(invocation);
  };
}

function withoutUnits(verb: Verb): Verb {
  return (invocation) => {
    if (invocation.patterns.length > 0) throw new CommandFailure('Too many arguments.');
    return verb(invocation);
  };
}

function daemonReload(invocation: Invocation): number {
  reloadUnits(invocation);
  return 0;
}

function runTool({ scripts }: Invocation, tool: string, args: readonly string[]): number {
  return spawnSync(path.join(scripts, 'tools', tool), args, { stdio: 'inherit' }).status ?? 1;
}

function powerOff(invocation: Invocation): number {
  const { options } = invocation;
  return runTool(invocation, 'poweroff', options.has('force') ? ['--force'] : []);
}

const readingVerbs = new Map<string, Verb>([
  ['status', forEachUnit(printStatus)],
  ['cat', forEachUnit(printFiles)],
  ['show', forEachUnit(printProperties)],
  ['is-active', forAnyUnit(checkState('active', 3))],
  ['is-failed', forAnyUnit(checkState('failed', 1))],
  ['is-enabled', forAnyUnit(checkEnabled)],
  ['is-system-running', withoutUnits(checkSystem)],
  ['list-units', listUnits],
  ['list-unit-files', listUnitFiles],
]);

const changingVerbs = new Map<string, Verb>([
  ['start', forEachUnit(start)],
  ['stop', forEachUnit(stop)],
  ['restart', forEachUnit(restart)],
  ['reload', forEachUnit(reload)],
  ['reload-or-restart', forEachUnit(reloadOrRestart)],
  ['try-restart', forEachUnit(ifStarted(restart))],
  ['condrestart', forEachUnit(ifStarted(restart))],
  ['try-reload-or-restart', forEachUnit(ifStarted(reloadOrRestart))],
  ['force-reload', forEachUnit(ifStarted(reloadOrRestart))],
  ['kill', forEachUnit(kill)],
  ['reset-failed', forEachUnit(resetFailed)],
  ['daemon-reload', withoutUnits(daemonReload)],
  ['daemon-reexec', withoutUnits(daemonReload)],
  ['enable', changingFiles(enable, start)],
  ['reenable', changingFiles(enable, start)],
  ['disable', changingFiles(disable, stop)],
  ['mask', changingFiles(mask, stop)],
  ['unmask', changingFiles(unmask)],
  ['edit', changingFiles(edit)],
  ['revert', changingFiles(revert)],
  ['poweroff', withoutUnits(powerOff)],
  ['halt', withoutUnits(powerOff)],
  ['reboot', (invocation) => runTool(invocation, 'shutdown', ['-r', 'now'])],
]);

/** Returns the exit code. */
export function runSystemctl(argv: readonly string[], context: CommandContext): Promise<number> {
  return reportFailure(context, async () => {
    const invocation: Invocation = { ...context, ...parseArguments(argv) };
    const { verb, options } = invocation;
    if (options.has('help') || options.has('version')) {
      context.print(options.has('help') ? usage : helpAdvice);
      return 0;
    }
    const runVerb = readingVerbs.get(verb) ?? changingVerbs.get(verb);
    if (runVerb === undefined) throw new CommandFailure(`Unknown command verb ${verb}.\n${helpAdvice}`);
    if (changingVerbs.has(verb)) {
      if (process.geteuid?.() !== 0) throw new CommandFailure(`Failed to ${verb}: Access denied`);
      if (!isInNodeNamespaces()) return runInNodeNamespaces(verb, argv);
    }
    return runVerb(invocation);
  });
}
