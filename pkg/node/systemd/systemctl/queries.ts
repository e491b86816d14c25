/** The verbs that list units, or answer one question about them. Formats and exit codes are systemd's. */
import { loadService, type Service } from '../units/loaded-units.ts';
import { matchingNames, servicesIn } from '../units/names.ts';
import { settingValue } from '../units/parse-unit.ts';
import { type ActiveState, readServiceState, servicesDirectory } from '../units/service-state.ts';
import { parseUnitBoolean } from '../units/syntax.ts';
import { isMask, readUnitFiles, unitDirectories, unitFileState } from '../units/unit-files.ts';
import { type Invocation, staticPodHint, type UnitVerb, unknownUnit, warnIfChanged } from './invocation.ts';
import { listOption } from './options.ts';

function answer(text: string, { options, print }: Invocation): void {
  if (!options.has('quiet')) print(text);
}

export function printFiles(service: Service, invocation: Invocation): void {
  const { name } = service;
  warnIfChanged(service, invocation);
  const files = readUnitFiles(invocation.root, name);
  if (files[0] === undefined) throw unknownUnit(name, invocation, `No files found for ${name}.service.`);
  if (isMask(files[0])) return invocation.print(`# Unit ${name}.service is masked.`);
  invocation.print(files.map(({ path, text, readError }) => `# ${readError ?? path}\n${text.trimEnd()}`).join('\n\n'));
}

export function checkState(expected: ActiveState, codeOtherwise: number): UnitVerb {
  return ({ name, unit, state }, invocation) => {
    answer(state.activeState, invocation);
    if (state.activeState === expected) return 0;
    if (unit.loadState !== 'not-found') return codeOtherwise;
    for (const hint of staticPodHint(name, invocation)) invocation.printError(hint);
    return 4;
  };
}

export function checkEnabled({ name }: Service, invocation: Invocation): number {
  const fileState = unitFileState(invocation.root, name);
  answer(fileState, invocation);
  return { enabled: 0, static: 0, disabled: 1, masked: 1, 'not-found': 4 }[fileState];
}

export function checkSystem(invocation: Invocation): number {
  const { root } = invocation;
  const isDegraded = root.list(servicesDirectory).some((name) => readServiceState(root, name).activeState === 'failed');
  answer(isDegraded ? 'degraded' : 'running', invocation);
  return isDegraded ? 1 : 0;
}

function requestedStates({ options }: Invocation): readonly string[] {
  return [...listOption(options, 'state'), ...(options.has('failed') ? ['failed'] : [])];
}

/** Whether the patterns, --type and --state select a service that has these states. */
function isSelected(name: string, states: readonly string[], invocation: Invocation): boolean {
  const types = listOption(invocation.options, 'type');
  if (types.length > 0 && !types.includes('service')) return false;
  const { patterns } = invocation;
  if (patterns.length > 0 && patterns.every((pattern) => matchingNames([name], pattern).length === 0)) return false;
  const requested = requestedStates(invocation);
  return requested.length === 0 || states.some((state) => requested.includes(state));
}

type Row = readonly string[];
const columnWidths = [28, 11, 12, 12];

function printTable(heading: Row, rows: readonly Row[], { options, print }: Invocation): void {
  const hasLegendByDefault = !options.has('no-legend') && !options.has('quiet');
  const hasLegend = parseUnitBoolean(options.get('legend')?.at(-1) ?? '') ?? hasLegendByDefault;
  for (const row of hasLegend ? [heading, ...rows] : rows) {
    const cells = row.map((cell, index) => cell.padEnd(columnWidths[index] ?? 0));
    print(cells.join(' ').trimEnd());
  }
}

export function listUnits(invocation: Invocation): number {
  const { root, options } = invocation;
  const includesInactive = options.has('all') || requestedStates(invocation).length > 0;
  const rows: Row[] = [];
  for (const name of root.list(servicesDirectory)) {
    const { unit, state } = loadService(root, name);
    if (state.activeState === 'inactive' && !includesInactive) continue;
    const states = [unit.loadState, state.activeState, state.subState];
    if (isSelected(name, states, invocation))
      rows.push([`${name}.service`, ...states, settingValue(unit, 'Description')]);
  }
  printTable(['UNIT', 'LOAD', 'ACTIVE', 'SUB', 'DESCRIPTION'], rows, invocation);
  return 0;
}

export function listUnitFiles(invocation: Invocation): number {
  const { root } = invocation;
  const rows: Row[] = [];
  for (const name of new Set(unitDirectories.flatMap((directory) => servicesIn(root, directory)).sort())) {
    const state = unitFileState(root, name);
    if (state !== 'not-found' && isSelected(name, [state], invocation)) rows.push([`${name}.service`, state]);
  }
  printTable(['UNIT FILE', 'STATE'], rows, invocation);
  return rows.length > 0 ? 0 : 1;
}
