import { isDeepStrictEqual } from 'node:util';
import { advice, type Advice, setting } from '../../../base/advice.ts';
import { OptionError } from '../../../base/option-error.ts';
import { isDualStack, type ClusterRanges } from '../config/address-ranges.ts';
import type { ClusterSettings } from '../config/cluster-settings.ts';
import { unsupportedError, type DriverName } from '../contracts/driver-features.ts';
import { networkOf, isControlPlane } from '../contracts/topology.ts';
import type { Setting } from './setting.ts';
import { settings } from './settings.ts';
import { withSource } from './spec-values.ts';

type Table = typeof settings;
export type SettingName = keyof Table;

/** The user's settings for a cluster, from flags, a config file or the library. Paths are absolute. */
export type ClusterSpec = {
  readonly [Name in SettingName]?: ReturnType<Table[Name]['type']['fromFlag']> | undefined;
};

/** The settings for which no value is a choice too. */
const optionalNames = ['nodeCpus', 'nodeMemory', 'registryPort', 'kindName', 'build'] as const;
type OptionalName = (typeof optionalNames)[number];

/** The settings that a cluster's record has, and that a back end gets. Only resolve.ts makes one. */
export type CompleteSpec = Pick<ClusterSpec, OptionalName> & {
  readonly [Name in Exclude<SettingName, OptionalName>]: NonNullable<ClusterSpec[Name]>;
};

type FieldOf<Name extends SettingName, Field = NonNullable<Table[Name]['field']>> = [Field] extends [never]
  ? Name
  : Field;

/** The settings as the fields of a config file. */
export type SettingFields = {
  readonly [Name in SettingName as Exclude<FieldOf<Name>, false>]?: NonNullable<Table[Name]['type']['example']>;
};

/** The content of a config file. */
export interface ClusterConfig {
  readonly name?: string | undefined;
  readonly spec: ClusterSpec;
  /** A saved cluster to restore. */
  readonly from?: string | undefined;
  readonly kubeconfig?: string | undefined;
  /** Directories that `spec` mounts and that do not exist yet. */
  readonly directories?: readonly string[] | undefined;
  /** One warning for each field that is ignored or behaves differently than the user may expect. */
  readonly warnings: readonly string[];
}

export interface SettingRow extends Setting {
  readonly name: SettingName;
  readonly field: string | false;
  /** Names the setting in messages. */
  readonly label: Advice;
}

export const settingRows: readonly SettingRow[] = Object.entries<Setting>(settings).map(([name, row]) => ({
  ...row,
  name: name as SettingName,
  field: row.field ?? name,
  label: row.flag === false ? name : setting(row.flag),
}));

/** Builds a spec from the value of each setting. It leaves out those that are undefined. */
export function specOf(valueOf: (row: SettingRow) => unknown): ClusterSpec {
  const entries = settingRows.map((row) => [row.name, valueOf(row)] as const);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** Adds the defaults that depend on nothing else. */
export function withConstantDefaults(spec: ClusterSpec): ClusterSpec {
  const constants = specOf((row) => ('computed' in Object(row.default) ? undefined : row.default));
  return withChanges(constants, spec);
}

export function isCompleteSpec(spec: ClusterSpec): spec is CompleteSpec {
  return settingRows.every(
    ({ name }) => spec[name] !== undefined || optionalNames.some((optional) => optional === name),
  );
}

/** The settings of `base`, replaced by those that `changes` defines. */
export function withChanges(base: CompleteSpec, changes: ClusterSpec): CompleteSpec;
export function withChanges(base: ClusterSpec, changes: ClusterSpec): ClusterSpec;
export function withChanges(base: ClusterSpec, changes: ClusterSpec): ClusterSpec {
  return { ...base, ...specOf(({ name }) => changes[name]) };
}

/** The settings of `spec` that have a property. */
export function settingsWith(spec: ClusterSpec, property: 'isChangeable' | 'isForked' | 'isSaved'): ClusterSpec {
  return specOf((row) => (row[property] ? spec[row.name] : undefined));
}

/** The settings that `spec` defines with another value than `other`. By default, it compares with the defaults. */
export function differingSettings(spec: ClusterSpec, other: ClusterSpec = {}): readonly SettingRow[] {
  return settingRows.filter(
    (row) => spec[row.name] !== undefined && !isDeepStrictEqual(spec[row.name], other[row.name] ?? row.default),
  );
}

export function clusterSettingsOf(spec: CompleteSpec): ClusterSettings {
  const { offline, mirrors, caFiles, registryLogins, registryPort, hostLoopbackPorts, mounts } = spec;
  const ports = [...new Set(hostLoopbackPorts)].sort((a, b) => a - b);
  const network = {
    ...{ offline, mirrors, caFiles },
    // The list is stored even if it is empty, so that running nodes which have all logins are restarted.
    ...((!offline || mirrors.length > 0) && { registryLogins: [...new Set(registryLogins)].sort() }),
    ...(registryPort !== undefined && { localRegistryPort: registryPort }),
    ...(ports.length > 0 && { hostLoopbackPorts: ports }),
  };
  return { network, mounts };
}

/** Returns the settings that describe these nodes. */
export function specOfNodes(nodes: readonly { readonly name: string; readonly ip?: string }[]): ClusterSpec {
  const address = nodes[0]?.ip;
  return {
    controlPlanes: nodes.filter(isControlPlane).length,
    workers: nodes.filter((node) => !isControlPlane(node)).length,
    nodeNetwork: address ? networkOf(address) : undefined,
  };
}

export function specOfRanges(ranges: ClusterRanges): ClusterSpec {
  return {
    podNetworkCidr: ranges.pods.join(),
    serviceCidr: ranges.services.join(),
    ipFamily: isDualStack(ranges) ? 'dual' : 'ipv4',
  };
}

/** The settings that `spec` turns on or changes, and that a driver lacks. */
function lackingSettings(driver: DriverName, spec: ClusterSpec): readonly SettingRow[] {
  return differingSettings(spec).filter(({ name, drivers }) => spec[name] !== false && !drivers.includes(driver));
}

export function supportsSettings(driver: DriverName, spec: ClusterSpec): boolean {
  return lackingSettings(driver, spec).every(({ isIgnorable }) => isIgnorable);
}

/** Returns a warning for each setting that has no effect with the driver of `spec`. */
export function ignoredSettings(spec: ClusterSpec): readonly Advice[] {
  const rows = spec.driver === undefined ? [] : lackingSettings(spec.driver, spec);
  return rows.flatMap(({ label, isIgnorable }) =>
    isIgnorable ? advice`${label}: the ${spec.driver ?? ''} driver ignores it` : [],
  );
}

/** Whether the driver of `spec` implements a setting. */
export function hasSetting({ driver }: ClusterSpec, name: SettingName): boolean {
  return driver !== undefined && (settings[name] as Setting).drivers.includes(driver);
}

/**
 * Throws an OptionError for a value out of range, or one that the kind of cluster lacks. For an existing cluster, it
 * checks only the values in `changes`, because its record may be from a release that accepted more. See also
 * `checkConflicts`.
 */
export function checkSpec(spec: ClusterSpec, changes = spec): void {
  const lacking = spec.driver === undefined ? [] : lackingSettings(spec.driver, changes);
  for (const row of differingSettings(changes)) {
    const { name, label, type, withQuick, drivers, isIgnorable } = row;
    withSource(label, () => type.check?.(changes[name]));
    if (spec.quick === true && !withQuick)
      throw new OptionError(
        advice`${label}: a quick cluster does not support this; omit this flag or ${setting('quick')}`,
      );
    if (spec.driver !== undefined && lacking.includes(row) && isIgnorable !== true)
      throw unsupportedError(label, spec.driver, drivers);
  }
  if (spec.etcdMembers === 3 && (spec.controlPlanes ?? 1) > 1)
    throw new OptionError(
      advice`${setting('etcd-members')}: with ${setting('control-planes')}, each node has one member; omit it`,
    );
  if (spec.apiPort !== undefined && spec.apiPort === spec.registryPort)
    throw new OptionError(advice`${setting('registry')}: port ${spec.apiPort} is the API server's`);
  if (spec.disable?.includes('kube-proxy') && spec.extraArgs?.some(({ component }) => component === 'kube-proxy'))
    throw new OptionError(advice`${setting('arg')}: kube-proxy is disabled, so it takes no flags`);
}

function agreesWithSaved(name: SettingName, spec: ClusterSpec, saved: ClusterSpec): boolean {
  // The nodes keep their names. A profile may have disabled further add-ons.
  if (name === 'kindName') return true;
  if (name === 'disable') return spec.disable?.every((addOn) => saved.disable?.includes(addOn)) === true;
  return isDeepStrictEqual(spec[name], saved[name]);
}

/**
 * Returns `spec` without the settings that a saved cluster determines. Throws unless `saved` shows that it has them.
 */
export function withoutSavedSettings(spec: ClusterSpec, saved: ClusterSpec): ClusterSpec {
  const other = settingRows.find(
    ({ name, isSaved }) => isSaved && spec[name] !== undefined && !agreesWithSaved(name, spec, saved),
  );
  if (other !== undefined) {
    throw new OptionError(
      advice`${other.label}: the saved cluster determines this setting; omit it (as a flag, or in the config file) or ${setting('from')}`,
    );
  }
  return specOf(({ name, isSaved }) => (isSaved && name !== 'kindName' ? undefined : spec[name]));
}
