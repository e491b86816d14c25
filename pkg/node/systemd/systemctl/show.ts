/** "systemctl show", in systemd's format. */
import { needsReload, type Service } from '../units/loaded-units.ts';
import { settingValue, settingList, type Unit } from '../units/parse-unit.ts';
import { formatTimeSpan, isAssignment, parseCommand, splitWords } from '../units/syntax.ts';
import { unitFileState } from '../units/unit-files.ts';
import type { Invocation } from './invocation.ts';
import { listOption } from './options.ts';
import { failedExit, formatTimestamp } from './status.ts';

function yesOrNo(isTrue: boolean): string {
  return isTrue ? 'yes' : 'no';
}

function commandText(line: string): string {
  const { prefixes, program, args } = parseCommand(line);
  const argv = [program, ...args].join(' ');
  return `{ path=${program} ; argv[]=${argv} ; ignore_errors=${yesOrNo(prefixes.includes('-'))} }`;
}

function environmentFileText(line: string): string {
  return `${line.replace(/^-/, '')} (ignore_errors=${yesOrNo(line.startsWith('-'))})`;
}

/** Has the last assignment of each variable. */
function environmentText(unit: Unit): string {
  const words = settingList(unit, 'Environment').flatMap((line) => splitWords(line).words);
  const assignments = new Map(words.filter(isAssignment).map((word) => [word.split('=')[0], word]));
  return [...assignments.values()].map((word) => (word.includes(' ') ? `"${word}"` : word)).join(' ');
}

/** A value with several lines stands for several values. */
function properties(service: Service, invocation: Invocation): Readonly<Record<string, string | number>> {
  const { name, unit, state } = service;
  const { root } = invocation;
  const [fragmentPath = '', ...dropInPaths] = unit.files.map((file) => file.path);
  const activeSeconds = state.activeState === 'active' ? state.sinceSeconds : undefined;
  const startTime = activeSeconds === undefined ? '' : formatTimestamp(activeSeconds, invocation);
  return {
    Id: `${name}.service`,
    Description: settingValue(unit, 'Description'),
    LoadState: unit.loadState,
    ActiveState: state.activeState,
    SubState: state.subState,
    Result: state.result,
    MainPID: state.mainPid,
    ExecMainPID: state.mainPid,
    ExecMainStatus: failedExit(service, root)?.status ?? 0,
    NRestarts: state.restarts,
    ActiveEnterTimestamp: startTime,
    ExecMainStartTimestamp: startTime,
    UnitFileState: unitFileState(root, name).replace('not-found', ''),
    FragmentPath: fragmentPath,
    DropInPaths: dropInPaths.join(' '),
    NeedDaemonReload: yesOrNo(needsReload(root, unit)),
    Type: settingValue(unit, 'Type'),
    Restart: settingValue(unit, 'Restart'),
    RestartUSec: formatTimeSpan(Number.parseInt(settingValue(unit, 'RestartSec'))),
    TimeoutStopUSec: formatTimeSpan(Number.parseInt(settingValue(unit, 'TimeoutStopSec'))),
    RemainAfterExit: settingValue(unit, 'RemainAfterExit'),
    KillMode: settingValue(unit, 'KillMode'),
    ExecStartPre: settingList(unit, 'ExecStartPre').map(commandText).join('\n'),
    ExecStart: settingList(unit, 'ExecStart').map(commandText).join('\n'),
    ExecReload: settingList(unit, 'ExecReload').map(commandText).join('\n'),
    Environment: environmentText(unit),
    EnvironmentFiles: settingList(unit, 'EnvironmentFile').map(environmentFileText).join('\n'),
    WorkingDirectory: settingValue(unit, 'WorkingDirectory'),
  };
}

export function printProperties(service: Service, invocation: Invocation): void {
  const { options, print, printError } = invocation;
  const requested = [...listOption(options, 'property'), ...listOption(options, 'P')];
  const omitsNames = options.has('value') || options.has('P');
  const values = properties(service, invocation);
  for (const [property, value] of Object.entries(values)) {
    if (requested.length > 0 && !requested.includes(property)) continue;
    for (const line of String(value).split('\n')) print(omitsNames ? line : `${property}=${line}`);
  }
  // As under systemd, this is not a failure.
  for (const property of requested) {
    if (!Object.hasOwn(values, property)) printError(`The property ${property} is not supported on this node.`);
  }
}
