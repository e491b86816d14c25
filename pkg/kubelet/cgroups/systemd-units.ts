import type { CommandShell } from '../contracts/command-shell.ts';
import { type CgroupLimits, cpuWeight } from './cgroup-tree.ts';

/** Operations on systemd slices. All calls reject if systemd returns an error. */
export interface SliceUnits {
  /** Resolves when systemd has accepted the job. */
  start(slice: string, limits: CgroupLimits, version: 1 | 2): Promise<void>;
  /** Changes the limits of an active slice. */
  change(slice: string, limits: CgroupLimits, version: 1 | 2): Promise<void>;
  /** Stops the slice and everything in it. */
  stop(slice: string): Promise<void>;
}

const manager = ['org.freedesktop.systemd1', '/org/freedesktop/systemd1', 'org.freedesktop.systemd1.Manager'];
const unlimited = String(2n ** 64n - 1n);
const amount = (limit: number): string => (limit === 0 ? unlimited : String(limit));
/** systemd rounds CPU quotas down to a whole percent. */
const quotaStepUs = 10_000;

type Property = readonly [name: string, type: string, ...values: readonly string[]];

/** Returns the limits as unit properties, so that systemd restores them on daemon-reload. */
export function limitProperties(limits: CgroupLimits, version: 1 | 2): readonly Property[] {
  const { cpuShares, cpuQuotaUs, cpuPeriodUs = 100_000, memoryBytes, pidsMax, noSwap } = limits;
  const properties: Property[] = [];
  if (cpuShares !== undefined)
    properties.push(
      version === 2 ? ['CPUWeight', 't', String(cpuWeight(cpuShares))] : ['CPUShares', 't', String(cpuShares)],
    );
  if (cpuQuotaUs !== undefined) {
    const perSecondUs = Math.ceil((cpuQuotaUs * 1_000_000) / cpuPeriodUs / quotaStepUs) * quotaStepUs;
    properties.push(['CPUQuotaPerSecUSec', 't', amount(perSecondUs)]);
  }
  if (memoryBytes !== undefined)
    properties.push([version === 2 ? 'MemoryMax' : 'MemoryLimit', 't', amount(memoryBytes)]);
  if (pidsMax !== undefined) properties.push(['TasksMax', 't', amount(pidsMax)]);
  if (version === 1) return properties;
  if (noSwap !== undefined) properties.push(['MemorySwapMax', 't', noSwap ? '0' : unlimited]);
  if (limits.memoryMinBytes !== undefined) properties.push(['MemoryMin', 't', String(limits.memoryMinBytes)]);
  if (limits.memoryLowBytes !== undefined) properties.push(['MemoryLow', 't', String(limits.memoryLowBytes)]);
  if (limits.memoryHighBytes !== undefined) properties.push(['MemoryHigh', 't', amount(limits.memoryHighBytes)]);
  return properties;
}

/** Calls systemd over D-Bus through `busctl`. */
export class SystemdUnits implements SliceUnits {
  readonly #shell: Pick<CommandShell, 'run'>;
  constructor(shell: Pick<CommandShell, 'run'>) {
    this.#shell = shell;
  }

  async start(slice: string, limits: CgroupLimits, version: 1 | 2): Promise<void> {
    const parent = slice.includes('-') ? `${slice.slice(0, slice.lastIndexOf('-'))}.slice` : '-.slice';
    const properties: readonly Property[] = [
      ['Description', 's', `Pods: ${slice}`],
      ['Wants', 'as', '1', parent],
      ['DefaultDependencies', 'b', 'false'],
      // Without accounting, systemd does not create a cgroup for the controller.
      ...[
        'CPUAccounting',
        'MemoryAccounting',
        'TasksAccounting',
        version === 2 ? 'IOAccounting' : 'BlockIOAccounting',
      ].map((name): Property => [name, 'b', 'true']),
      ...limitProperties(limits, version),
    ];
    await this.#call('StartTransientUnit', 'ssa(sv)a(sa(sv))', slice, 'replace', ...words(properties), '0');
  }

  async change(slice: string, limits: CgroupLimits, version: 1 | 2): Promise<void> {
    const properties = limitProperties(limits, version);
    // A runtime-only change, which lasts until reboot.
    await this.#call('SetUnitProperties', 'sba(sv)', slice, 'true', ...words(properties));
  }

  async stop(slice: string): Promise<void> {
    await this.#call('StopUnit', 'ss', slice, 'replace');
  }

  async #call(method: string, signature: string, ...args: readonly string[]): Promise<void> {
    // Without "--", the name "-.slice" would be an option.
    await this.#shell.run('busctl', ['--quiet', 'call', '--', ...manager, method, signature, ...args]);
  }
}

function words(properties: readonly Property[]): readonly string[] {
  return [String(properties.length), ...properties.flat()];
}
