/** Puts the units of Coxswain's own services on a node. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../../base/errors.ts';
import type { NodeRoot } from '../node-root.ts';
import { enablingLink, findFragment, generatedUnits, packageUnits } from './unit-files.ts';

/** Copies of the files as they were installed, which tell whether the administrator has edited them. */
const installedUnits = '/usr/lib/coxswain/units';
/** These units have been enabled once, so that "systemctl disable" lasts. */
const presetList = '/etc/systemd/coxswain-presets';

/** The settings of a service that depend on the host or the cluster. */
export interface GeneratedUnit {
  readonly name: string;
  /** A drop-in, which may be empty, if deploy/node/units has the unit. Otherwise it is the whole unit. */
  readonly text: string;
}

export function generatedUnitPath(name: string): string {
  return `${generatedUnits}/${name}.service`;
}

/** Lists a service's files in deploy/node/units. */
function packagedFiles(scripts: string, name: string): readonly string[] {
  const files = readdirSync(path.join(scripts, 'units'), { recursive: true, encoding: 'utf8' });
  return files.filter((file) => file === `${name}.service` || path.dirname(file) === `${name}.service.d`);
}

/** Installs or updates a file, unless it has been edited. A power cut can leave an empty one. */
function installPackagedFile(root: NodeRoot, file: string, text: string): void {
  const currentText = root.read(`${packageUnits}/${file}`);
  const installedText = root.read(`${installedUnits}/${file}`);
  const isInstalled = currentText !== '' && installedText !== '';
  if (isInstalled && (installedText === text || installedText !== currentText)) return;
  if (currentText !== text) root.write(`${packageUnits}/${file}`, text);
  root.write(`${installedUnits}/${file}`, text);
}

function enableOnce(root: NodeRoot, name: string): void {
  const fragment = findFragment(root, name);
  if (fragment === undefined || root.read(presetList).split('\n').includes(name)) return;
  root.link(fragment, enablingLink(name));
  root.append(presetList, `${name}\n`);
}

export function provideUnit(root: NodeRoot, scripts: string, { name, text }: GeneratedUnit): void {
  const files = packagedFiles(scripts, name);
  if (files.length === 0) root.write(generatedUnitPath(name), text);
  else if (text !== '') root.write(`${generatedUnitPath(name)}.d/00-coxswain.conf`, text);
  for (const file of files) {
    // The user may have mounted a file of the host there.
    attempt(
      () => installPackagedFile(root, file, readFileSync(path.join(scripts, 'units', file), 'utf8')),
      'EBUSY',
      'EROFS',
    );
  }
  enableOnce(root, name);
}
