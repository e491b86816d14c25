/** "systemctl status", in systemd's format. */
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import path from 'node:path';
import { attempt } from '../../../base/errors.ts';
import { runJournalctl } from '../journal/journalctl.ts';
import type { NodeRoot } from '../node-root.ts';
import type { Service } from '../units/loaded-units.ts';
import { settingValue, settingList, type Unit } from '../units/parse-unit.ts';
import { readStateFields } from '../units/service-state.ts';
import { formatTimeSpan } from '../units/syntax.ts';
import { unitFileState } from '../units/unit-files.ts';
import { checkContainerdConfig } from './containerd-check.ts';
import { type Invocation, isUnknown, printWarnings, unknownUnit } from './invocation.ts';

/** A field without a label continues the one before it. */
type Field = readonly [label: string, text: string];

export function formatTimestamp(seconds: number, { options }: Invocation): string {
  if (options.get('timestamp')?.at(-1) === 'unix') return `@${seconds}`;
  const time = new Date(seconds * 1000);
  return `${time.toUTCString().slice(0, 3)} ${time.toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

const exitNames: Readonly<Record<number, string>> = {
  1: 'FAILURE',
  2: 'INVALIDARGUMENT',
  200: 'CHDIR',
  203: 'EXEC',
  216: 'GROUP',
  217: 'USER',
};

interface Exit {
  readonly status: number;
  readonly text: string;
}

/** Describes the process whose failure has led to the current state. */
export function failedExit({ name, state }: Service, root: NodeRoot): Exit | undefined {
  const code = Number(readStateFields(root, name, 'ended')[0] ?? 0);
  if (state.result === 'exit-code')
    return { status: code, text: `code=exited, status=${code}/${exitNames[code] ?? 'n/a'}` };
  if (state.result !== 'signal') return undefined;
  const status = code - 128;
  const [signal = 'n/a'] = Object.entries(constants.signals).find(([, number]) => number === status) ?? [];
  return { status, text: `code=killed, status=${status}/${signal.replace('SIG', '')}` };
}

function loadedText({ name, loadState, files }: Unit, root: NodeRoot): string {
  if (loadState === 'loaded') return `loaded (${files[0]?.path}; ${unitFileState(root, name)}; preset: enabled)`;
  const reasons = { masked: 'is masked', 'not-found': 'not found', 'bad-setting': 'has a bad unit file setting' };
  return `${loadState} (Reason: Unit ${name}.service ${reasons[loadState]}.)`;
}

function dropInFields({ files }: Unit): readonly Field[] {
  const fields: Field[] = [];
  let previousDirectory: string | undefined;
  for (const file of files.slice(1)) {
    const { dir, base } = path.parse(file.path);
    if (dir !== previousDirectory) fields.push([fields.length === 0 ? 'Drop-In' : '', dir]);
    fields.push(['', `└─${base}`]);
    previousDirectory = dir;
  }
  return fields;
}

function activeText({ state }: Service, invocation: Invocation): string {
  const parts: string[] = [state.activeState];
  if (state.subState !== 'failed') parts.push(`(${state.subState})`);
  if (state.result !== 'success') parts.push(`(Result: ${state.result})`);
  if (state.sinceSeconds !== undefined) {
    const ageSeconds = Math.floor(Date.now() / 1000) - state.sinceSeconds;
    const age =
      ageSeconds > 0
        ? formatTimeSpan(ageSeconds * 1000)
            .split(' ', 2)
            .join(' ')
        : '0s';
    parts.push(`since ${formatTimestamp(state.sinceSeconds, invocation)}; ${age} ago`);
  }
  return parts.join(' ');
}

function conditionFields(unit: Unit, root: NodeRoot): readonly Field[] {
  const awaitedPath = settingValue(unit, 'X-WaitForPath');
  if (awaitedPath !== '' && !root.exists(awaitedPath)) return [['Condition', `waiting for ${awaitedPath}`]];
  const unmet = settingList(unit, 'ConditionPathExists').find((condition) =>
    condition.startsWith('!') ? root.exists(condition.slice(1)) : !root.exists(condition),
  );
  return unmet === undefined ? [] : [['Condition', `ConditionPathExists=${unmet} is not met`]];
}

function processFields(service: Service, root: NodeRoot): readonly Field[] {
  const { mainPid } = service.state;
  if (mainPid !== 0) {
    const command = attempt(() => readFileSync(`/proc/${mainPid}/cmdline`, 'utf8').split('\0')) ?? [];
    return [
      ['Main PID', `${mainPid} (${path.basename(command[0] ?? '')})`],
      ['', `└─${mainPid} ${command.join(' ').trimEnd()}`],
    ];
  }
  const exit = failedExit(service, root);
  if (exit === undefined) return conditionFields(service.unit, root);
  return [['Process', `${readStateFields(root, service.name, 'process').join(' ')} (${exit.text})`]];
}

const symbols: Readonly<Record<string, string>> = { inactive: '○', failed: '×' };

export async function printStatus(service: Service, invocation: Invocation): Promise<number> {
  const { name, unit, state } = service;
  const { root, options, print } = invocation;
  if (isUnknown(service)) throw unknownUnit(name, invocation, `Unit ${name}.service could not be found.`, 4);
  printWarnings(service, invocation);
  if (name === 'containerd') checkContainerdConfig(invocation);
  const fields: readonly Field[] = [
    ['Loaded', loadedText(unit, root)],
    ...dropInFields(unit),
    ['Active', activeText(service, invocation)],
    ['Docs', settingList(unit, 'Documentation').join(' ')],
    ...processFields(service, root),
  ];
  print(`${symbols[state.activeState] ?? '●'} ${name}.service - ${settingValue(unit, 'Description')}`);
  for (const [label, text] of fields) {
    if (text !== '') print(`${(label && `${label}:`).padStart(12)} ${text}`);
  }
  print('');
  const lines = options.get('lines')?.at(-1) ?? '10';
  const output = options.get('output')?.at(-1) ?? 'short';
  // The exit code is about the service, even if its log cannot be printed in this way.
  await runJournalctl(
    ['--quiet', '--no-pager', `--lines=${lines}`, `--output=${output}`, `--unit=${name}`],
    invocation,
  );
  return state.activeState === 'active' ? 0 : 3;
}
