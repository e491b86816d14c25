import path from 'node:path';
import { errorMessage } from '../../../base/errors.ts';
import type { NodeRoot } from '../node-root.ts';
import { type GeneratedUnit, generatedUnitPath, provideUnit } from './install.ts';
import { readUnit, saveUnit } from './loaded-units.ts';
import { servicesIn } from './names.ts';
import { bootTimeFile, logTime, stateFile } from './service-state.ts';
import { enabledUnits, isEnabled } from './unit-files.ts';

/** Saves a unit's settings. Returns whether it can start, and otherwise records why not. */
function loadAtBoot(root: NodeRoot, name: string): boolean {
  const unit = readUnit(root, name);
  if (unit.loadState === 'not-found') return false;
  saveUnit(root, unit);
  if (unit.loadState === 'masked') {
    recordObstacle(root, name, 'was masked when the node booted');
  } else if (!isEnabled(root, name)) {
    recordObstacle(root, name, 'was disabled when the node booted');
    root.write(stateFile(name, 'stopped'), '');
  } else if (unit.loadState === 'bad-setting') {
    recordObstacle(root, name, 'had a bad unit file setting when the node booted');
  } else {
    return true;
  }
  return false;
}

function recordObstacle(root: NodeRoot, name: string, obstacle: string): void {
  root.write(stateFile(name, 'obstacle'), `${obstacle}\n`);
}

/**
 * Provides these units on a node that has just mounted its disk, and loads all enabled units. Returns the command that
 * starts them there. A broken unit does not keep the node from booting, because the user repairs it on the node.
 */
export function prepareServices(root: NodeRoot, scripts: string, units: readonly GeneratedUnit[]): readonly string[] {
  root.write(bootTimeFile, `${logTime(new Date())}\n`);
  // Docker runs its own containerd, so the unit of Debian's package is masked.
  if (units.some(({ name }) => name === 'docker')) root.write(generatedUnitPath('containerd'), '');
  const startable: string[] = [];
  for (const name of new Set([...units.map((unit) => unit.name), ...servicesIn(root, enabledUnits)])) {
    const generated = units.find((unit) => unit.name === name);
    try {
      if (generated !== undefined) provideUnit(root, scripts, generated);
      if (loadAtBoot(root, name)) startable.push(name);
    } catch (error) {
      recordObstacle(root, name, `could not be loaded when the node booted (${errorMessage(error)})`);
    }
  }
  return [path.join(scripts, 'services/boot.sh'), ...startable];
}
