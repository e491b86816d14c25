import { OptionError } from '../../base/option-error.ts';
import type { ControlPlaneOptions } from './control-plane.ts';

type Check = readonly [isValid: (value: unknown) => boolean, expected: string];

const flag: Check = [(value) => typeof value === 'boolean', 'true or false'];
const count: Check = [(value) => Number.isSafeInteger(value) && Number(value) >= 0, 'a whole number'];
const object: Check = [(value) => typeof value === 'object' && value !== null, 'an object'];

const checks: Readonly<Record<keyof ControlPlaneOptions, Check>> = {
  access: object,
  after: count,
  clock: object,
  containers: [(value) => value === 'simulated' || value === 'simulated-strict', 'simulated or simulated-strict'],
  controllers: [(value) => Array.isArray(value) && value.every((name) => typeof name === 'string'), 'a list of names'],
  defaultStorageClass: flag,
  from: object,
  keepsProcess: flag,
  kubernetesVersion: [(value) => typeof value === 'string', "a string, such as '1.38'"],
  labelledNodes: flag,
  logger: object,
  nodes: count,
  port: count,
  scheduler: flag,
};

/** Throws an OptionError for an option that the control plane would ignore or misread. JavaScript checks no types. */
export function checkOptions(options: ControlPlaneOptions = {}): void {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    if (!Object.hasOwn(checks, name)) {
      throw new OptionError(`${name}: unknown option; valid options are ${Object.keys(checks).join(', ')}`);
    }
    const [isValid, expected] = checks[name as keyof ControlPlaneOptions];
    if (!isValid(value)) throw new OptionError(`${name}: must be ${expected}`);
  }
}
