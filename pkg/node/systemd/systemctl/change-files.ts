/** The verbs that change or reload unit files. Messages and exit codes are systemd's. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { CommandFailure } from '../command.ts';
import { needsReload, readSavedUnit, readUnit, saveUnit, type Service } from '../units/loaded-units.ts';
import { settingValue } from '../units/parse-unit.ts';
import { servicesDirectory, stateFile } from '../units/service-state.ts';
import {
  adminUnits,
  enablingLink,
  findFragment,
  generatedUnits,
  isEnabled,
  packageUnits,
  unitFileState,
} from '../units/unit-files.ts';
import { type Invocation, staticPodHint, unknownUnit } from './invocation.ts';

export function reloadUnits({ root, printError }: Invocation): void {
  for (const name of root.list(servicesDirectory)) {
    let unit = readSavedUnit(root, name);
    if (unit === undefined || needsReload(root, unit)) {
      unit = readUnit(root, name);
      saveUnit(root, unit);
    }
    for (const warning of unit.warnings) printError(warning);
  }
}

function announce(message: string, { options, printError }: Invocation): void {
  if (!options.has('quiet')) printError(message);
}

function createLink(target: string, link: string, invocation: Invocation): void {
  invocation.root.link(target, link);
  announce(`Created symlink '${link}' → '${target}'.`, invocation);
}

function remove(file: string, invocation: Invocation): void {
  invocation.root.remove(file);
  announce(`Removed '${file}'.`, invocation);
}

function requireFragment(name: string, invocation: Invocation): string {
  const fragment = findFragment(invocation.root, name);
  if (fragment !== undefined) return fragment;
  throw unknownUnit(name, invocation, `Failed to ${invocation.verb} unit: Unit ${name}.service does not exist`);
}

function warnIfMissing(name: string, invocation: Invocation): void {
  if (findFragment(invocation.root, name) !== undefined) return;
  const lines = [`Unit ${name}.service does not exist, proceeding anyway.`, ...staticPodHint(name, invocation)];
  invocation.printError(lines.join('\n'));
}

export function enable({ name }: Service, invocation: Invocation): void {
  const { root, printError } = invocation;
  const fragment = requireFragment(name, invocation);
  const unit = readUnit(root, name);
  if (unit.loadState === 'masked') throw new CommandFailure(`Failed to enable unit: Unit ${fragment} is masked`);
  if (isEnabled(root, name)) return;
  if (settingValue(unit, 'WantedBy') === '') {
    printError(
      `${name}.service has no WantedBy=multi-user.target in its [Install] section, so it will not start at boot.`,
    );
    return;
  }
  // If only the boot has left the service out, "coxswain start" may start it now.
  if (root.exists(stateFile(name, 'obstacle'))) root.remove(stateFile(name, 'stopped'));
  createLink(fragment, enablingLink(name), invocation);
  saveUnit(root, unit);
}

export function disable({ name }: Service, invocation: Invocation): void {
  if (isEnabled(invocation.root, name)) remove(enablingLink(name), invocation);
  else requireFragment(name, invocation);
}

export function mask({ name }: Service, invocation: Invocation): void {
  const link = `${adminUnits}/${name}.service`;
  const stats = invocation.root.stat(link);
  if (stats?.isCharacterDevice() === true) return;
  const isReplaceable = invocation.options.has('force') && invocation.root.isLink(link);
  if (stats !== undefined && !isReplaceable)
    throw new CommandFailure(`Failed to mask unit: File '${link}' already exists`);
  warnIfMissing(name, invocation);
  createLink('/dev/null', link, invocation);
}

export function unmask({ name }: Service, invocation: Invocation): void {
  warnIfMissing(name, invocation);
  if (unitFileState(invocation.root, name) === 'masked') remove(requireFragment(name, invocation), invocation);
}

/** Removes the administrator's drop-ins, and a copy that overrides the node's own unit. */
export function revert({ name }: Service, invocation: Invocation): void {
  const { root } = invocation;
  const copy = `${adminUnits}/${name}.service`;
  requireFragment(name, invocation);
  if (root.exists(`${copy}.d`)) remove(`${copy}.d`, invocation);
  const hasOriginal = [packageUnits, generatedUnits].some((directory) => root.exists(`${directory}/${name}.service`));
  if (hasOriginal && root.exists(copy)) remove(copy, invocation);
}

/** Returns the text that the user has saved. */
function runEditor(text: string): string {
  if (!process.stdout.isTTY) throw new CommandFailure('Cannot edit units if not on a tty.');
  const { SYSTEMD_EDITOR, EDITOR, VISUAL } = process.env;
  const [editor = 'vi', ...args] = (SYSTEMD_EDITOR || EDITOR || VISUAL)?.match(/\S+/g) ?? [];
  const directory = mkdtempSync(path.join(tmpdir(), 'systemctl-'));
  const draft = path.join(directory, 'unit.conf');
  try {
    writeFileSync(draft, text);
    const { status } = spawnSync(editor, [...args, draft], { stdio: 'inherit' });
    if (status !== 0) throw new CommandFailure(`The editor ${editor} failed, not writing file.`);
    return readFileSync(draft, 'utf8');
  } finally {
    rmSync(directory, { recursive: true });
  }
}

export async function edit({ name }: Service, invocation: Invocation): Promise<void> {
  const { root, options } = invocation;
  const copy = `${adminUnits}/${name}.service`;
  const fragment = options.has('force') ? (findFragment(root, name) ?? copy) : requireFragment(name, invocation);
  if (unitFileState(root, name) === 'masked') throw new CommandFailure(`Cannot edit ${name}.service: unit is masked.`);
  const dropIn = options.get('drop-in')?.at(-1) ?? 'override';
  if (!/^[^./][^/]*$/.test(dropIn)) throw new CommandFailure(`Invalid drop-in file name '${dropIn}'.`);
  const file = options.has('full') ? copy : `${copy}.d/${dropIn.replace(/\.conf$/, '')}.conf`;
  const original = options.has('full') ? fragment : file;
  const text = options.has('stdin') ? await readText(process.stdin) : runEditor(root.read(original));
  if (text.trim() === '') throw new CommandFailure(`${file}: after editing, new contents are empty, not writing file.`);
  root.write(file, `${text.trimEnd()}\n`);
  announce(`Successfully installed edited file '${file}'.`, invocation);
}
