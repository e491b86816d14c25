/** Keeps the settings of each unit as of the last "systemctl daemon-reload". */
import { shellQuote } from '../../../base/shell/quote.ts';
import type { NodeRoot } from '../node-root.ts';
import { directiveNames, directives } from './directives.ts';
import { parseUnit, settingValue, settingList, type Unit } from './parse-unit.ts';
import { logFile, logTime, readServiceState, type ServiceState, stateFile } from './service-state.ts';
import { isEnabled, readUnitFiles } from './unit-files.ts';

export interface Service {
  readonly name: string;
  readonly unit: Unit;
  /** Whether the supervisor has these settings. Otherwise they have just been read from the unit's files. */
  readonly isSaved: boolean;
  readonly state: ServiceState;
}

export function readUnit(root: NodeRoot, name: string): Unit {
  return parseUnit(name, readUnitFiles(root, name), root.hostname);
}

/** Returns the settings as a Bash array, with a line for each entry of a list. */
function supervisorSettings(unit: Unit): string {
  const entries = directiveNames.map((name) => {
    const value = directives[name].isList ? settingList(unit, name).join('\n') : settingValue(unit, name);
    return `  [${name}]=${shellQuote(value)}\n`;
  });
  return `unit=(\n  [LoadState]=${unit.loadState}\n${entries.join('')})\n`;
}

/** Makes these the settings of the service's next start. */
export function saveUnit(root: NodeRoot, unit: Unit): void {
  root.write(stateFile(unit.name, 'unit'), supervisorSettings(unit));
  root.write(stateFile(unit.name, 'files.json'), JSON.stringify(unit.files));
  for (const warning of unit.warnings) {
    root.append(logFile(unit.name), `supervise: ${logTime(new Date())}Z ${warning}\n`);
  }
}

export function readSavedUnit(root: NodeRoot, name: string): Unit | undefined {
  const text = root.read(stateFile(name, 'files.json'), Infinity);
  return text === '' ? undefined : parseUnit(name, JSON.parse(text) as Unit['files'], root.hostname);
}

export function needsReload(root: NodeRoot, unit: Unit): boolean {
  return JSON.stringify(readUnitFiles(root, unit.name)) !== JSON.stringify(unit.files);
}

/** Like systemd, a node keeps the settings of a unit until the next reload, unless it is neither enabled nor in use. */
export function loadService(root: NodeRoot, name: string): Service {
  const state = readServiceState(root, name);
  const staysLoaded = state.activeState !== 'inactive' || isEnabled(root, name);
  const savedUnit = staysLoaded ? readSavedUnit(root, name) : undefined;
  return { name, unit: savedUnit ?? readUnit(root, name), isSaved: savedUnit !== undefined, state };
}
