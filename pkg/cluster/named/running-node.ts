import { OptionError } from '../../base/option-error.ts';
import { MachineError, type Machine, type MachineDriver } from '../node.ts';

export function isNodeName(word: string): boolean {
  return /^[mw]\d*-k8s$/.test(word);
}

/** Returns the node of this name, or without a name any node. Throws unless it is running. */
export async function runningNode(driver: MachineDriver, name?: string): Promise<Machine> {
  const machines = await driver.machines();
  const found = machines.find((machine) => (name === undefined ? machine.isUp : machine.name === name));
  if (found?.isUp === true) return found;
  if (name !== undefined && found === undefined && machines.length > 0)
    throw new MachineError(
      'not-up',
      `the cluster has no node ${name}`,
      `name one of ${machines.map((machine) => machine.name).join(', ')}`,
    );
  throw new MachineError(
    'not-up',
    `${name === undefined ? 'the cluster' : `the node ${name}`} is not running`,
    machines.length > 0 || driver.isHalted === true ? 'run "coxswain start"' : 'run "coxswain create"',
  );
}

/** Disconnects a node from the network, or reconnects it. Returns a line for the user. */
export async function setNodeLink(driver: MachineDriver, name: string, isUp: boolean): Promise<string> {
  const machine = await runningNode(driver, name);
  if (machine.setLink === undefined)
    throw new OptionError(`the driver ${driver.name} cannot disconnect a node; use the driver lab`);
  await machine.setLink(isUp);
  return isUp ? `${name} is connected again` : `${name} is disconnected; "coxswain connect ${name}" reconnects it`;
}
