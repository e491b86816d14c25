import { advice, type Advice } from '../../../base/advice.ts';
import type { JsonValue } from '../../../base/json.ts';
import { OptionError } from '../../../base/option-error.ts';
import type { HostMount, RegistryMirror } from '../config/cluster-settings.ts';
import type { ComponentArg, ComponentVolume, KubeadmPatch } from '../config/component-settings.ts';
import type { PortMapping } from '../config/port-mappings.ts';
import type { Fields } from './config-fields.ts';

export interface KindNode {
  /** The name that Coxswain uses, such as w1-k8s. */
  readonly name: string;
  readonly fields: Fields;
}

const isEmpty = (value: JsonValue): boolean => typeof value === 'object' && Object.keys(value ?? {}).length === 0;

export const unlessEmpty = <T>(list: readonly T[]): readonly T[] | undefined => (list.length === 0 ? undefined : list);

/** Collects the settings that several parts of a kind file add to. */
export class Translation {
  /** The parts that have no effect in kind either, that only tune, or whose result the cluster has anyway. */
  readonly warnings: string[] = [];
  readonly extraArgs: ComponentArg[] = [];
  readonly extraVolumes: ComponentVolume[] = [];
  readonly kubeadmPatches: KubeadmPatch[] = [];
  readonly disable: string[] = [];
  readonly ports: PortMapping[] = [];
  readonly mounts: HostMount[] = [];
  readonly mirrors: RegistryMirror[] = [];
  /** The ranges that kubeadm patches set. They override `networking`. */
  readonly ranges: { podNetworkCidr?: string; serviceCidr?: string } = {};
  /** Mounted directories that do not exist yet. */
  readonly directories: string[] = [];
}

/** The error for a part of a kind file that a cluster of Coxswain cannot have. */
export function unsupported(source: string, reason: Advice): OptionError {
  return new OptionError(advice`${source} is not supported: ${reason}; remove it`);
}

/** Throws for a field unless it is unset, is empty or has one of the `honored` values. */
export function reject(fields: Fields, name: string, reason: Advice, ...honored: readonly JsonValue[]): void {
  const value = fields.value(name);
  if (value === undefined || honored.includes(value) || isEmpty(value)) return;
  throw unsupported(fields.pathOf(name), reason);
}

export function ignoreTuning(fields: Fields, name: string, result: Translation): void {
  result.warnings.push(`${fields.pathOf(name)} is ignored: it changes only the speed, the use of the disk or a log`);
}

export function rejectOthers(fields: Fields, used: readonly string[], reason: Advice): void {
  for (const name of fields.names) if (!used.includes(name)) reject(fields, name, reason);
}
