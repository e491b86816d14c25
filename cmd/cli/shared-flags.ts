/** The flags that many commands have. */
import type { FlagRow } from './command-line.ts';

export const name: FlagRow = {
  name: 'name',
  short: 'n',
  value: 'NAME',
  completes: 'cluster',
  description: 'Select the cluster.',
};

export const stateDirectory: FlagRow = {
  name: 'state-dir',
  value: 'DIR',
  completes: 'file',
  description: 'Select the cluster in a state directory, such as .coxswain.',
};

export const selection: readonly FlagRow[] = [
  name,
  stateDirectory,
  {
    name: 'driver',
    value: 'NAME',
    hidden: true,
    description: 'Specify the driver of a state directory that does not record it.',
  },
];

export const output = (...formats: readonly string[]): FlagRow => ({
  name: 'output',
  short: 'o',
  value: 'FORMAT',
  completes: formats,
  description: `Print as ${formats.join(' or ')}.`,
});
