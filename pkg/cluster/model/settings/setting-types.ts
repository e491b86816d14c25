/** The types that only one setting has. */
import { parseCidr } from '../../../api/addresses.ts';
import { isQuantity } from '../../../api/quantity.ts';
import type { JsonValue } from '../../../base/json.ts';
import { kubernetesVersions, type KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { OptionError } from '../../../base/option-error.ts';
import { requireKubernetesVersion, supportedVersionsText } from '../../../base/parse-kubernetes-version.ts';
import { parseRangeList } from '../config/address-ranges.ts';
import type { HostMount, RegistryMirror } from '../config/cluster-settings.ts';
import { componentNames, type ComponentArg } from '../config/component-settings.ts';
import { Fields } from './config-fields.ts';
import { integer, listOf, oneOf, scalar, type SettingType } from './setting.ts';
import * as values from './spec-values.ts';

export const version: SettingType<KubernetesVersion, string> = {
  ...scalar({ value: 'VERSION', completes: kubernetesVersions }, supportedVersionsText, requireKubernetesVersion),
  // YAML reads 1.36 as a number.
  fromField: (fields, name) => values.withSource(name, () => requireKubernetesVersion(fields.value(name))),
};

export const controlPlaneCount: SettingType<number> = {
  ...integer('N', 1, 5),
  syntax: { value: 'N', completes: ['1', '3', '5'] },
};

export const etcdMemberCount: SettingType<number> = {
  ...integer('N', 1, 3),
  syntax: { value: 'N', completes: ['1', '3'] },
  shape: '1 or 3',
  check: (count) => {
    if (count !== 1 && count !== 3) throw new OptionError(`must be 1 or 3, not ${count}`);
  },
};

export function quantity(placeholder: string, example: string): SettingType<string, string | number> {
  return {
    ...scalar({ value: placeholder }, `A quantity, such as ${example}`, (text) => text),
    fromField: (fields, name) => fields.scalar(name),
    check: (text) => {
      if (!isQuantity(text)) throw new OptionError(`"${text}" is not a quantity such as ${example}`);
    },
  };
}

export const serviceRange: SettingType<string> = {
  ...scalar({ value: 'CIDR[,CIDR]' }, 'An IPv4 CIDR, optionally followed by a comma and an IPv6 CIDR', parseRangeList),
  check: (list) => void parseRangeList(list),
};

export const podRange: SettingType<string> = {
  ...serviceRange,
  check: (list) => {
    const [cidr = ''] = parseRangeList(list).split(',');
    if ((parseCidr(cidr)?.prefix ?? 0) > 24)
      throw new OptionError(`"${cidr}" is not an IPv4 range of at least /24, such as 10.244.0.0/16`);
  },
};

export const nodeNetwork: SettingType<string> = {
  ...scalar({ value: 'CIDR' }, 'An IPv4 CIDR with the prefix /24', (text) => text),
  check: (text) => {
    const cidr = parseCidr(text);
    if (cidr?.family !== 'IPv4' || cidr.prefix !== 24 || !cidr.masked)
      throw new OptionError(`"${text}" is not an IPv4 network with the prefix /24, such as 192.168.1.0/24`);
  },
};

export const ipFamily = oneOf(['ipv4', 'dual'], (text) => {
  if (text === 'ipv6') throw new OptionError('IPv6-only clusters are not supported; use "dual" for IPv4 and IPv6');
  return values.choiceOf(text, ['ipv4', 'dual'] as const);
});

function portNumber(text: string): number {
  if (!/^\d{1,5}$/.test(text) || Number(text) < 1 || Number(text) > 65535)
    throw new OptionError(`"${text}" is not a port from 1 to 65535`);
  return Number(text);
}

const portNumbers = listOf<number, readonly number[]>(
  { value: 'PORT,...' },
  'List of ports',
  portNumber,
  (fields, name) =>
    fields.list(name, (item, source) => values.withSource(source, () => portNumber(JSON.stringify(item)))),
);

export const portList: typeof portNumbers = {
  ...portNumbers,
  fromFlag: (texts, ...others) =>
    portNumbers.fromFlag(
      texts.flatMap((text) => text.split(',')),
      ...others,
    ),
};

export const defaultRegistryPort = 5001;

export const registryPort: SettingType<number, boolean | number> = {
  ...integer('PORT', 1, 65535),
  syntax: { value: 'PORT', bare: String(defaultRegistryPort) },
  shape: '"true", or a port',
  fromField: (fields, name) =>
    fields.value(name) === true ? defaultRegistryPort : fields.value(name) === false ? undefined : fields.number(name),
};

/** Returns the values of a flag that can be repeated, or be a comma-separated list. */
const atCommas = (texts: readonly string[]): readonly string[] =>
  texts.flatMap((text) => text.split(',')).filter((part) => part !== '');

/** The add-ons of a new cluster. Each one is a phase `addon/NAME` of `kubeadm init`. */
export const addOnNames: readonly string[] = [
  ...['coredns', 'kube-proxy', 'node-network', 'address-announcer'],
  ...['metrics-server', 'local-storage', 'volume-snapshots', 'ingress'],
];

/** The add-ons that these phases of `kubeadm init` install. */
export function addOnsOfPhases(phases: readonly string[]): readonly string[] {
  return phases.flatMap((phase) => (['addon', 'addon/all'].includes(phase) ? addOnNames : phase.replace('addon/', '')));
}

export const addOnList: SettingType<readonly string[]> = {
  ...listOf({ value: 'ADD-ONS', completes: addOnNames }, 'List of add-ons', (name) => name),
  fromFlag: (texts, _, ofFile = []) => [...new Set([...ofFile, ...atCommas(texts)])],
  check: (names) => {
    const unknown = names.find((name) => !addOnNames.includes(name));
    if (unknown !== undefined)
      throw new OptionError(`unknown add-on "${unknown}"; valid add-ons are ${addOnNames.join(', ')}`);
  },
};

export const gateMap: SettingType<Readonly<Record<string, boolean>>> = {
  syntax: { value: 'NAME=BOOL,...', repeats: true },
  shape: 'Map of booleans',
  fromFlag: (texts, _, ofFile) => ({ ...ofFile, ...values.parseFeatureGates(atCommas(texts)) }),
  fromField: (fields, name) => fields.switches(name),
};

function extraArgsOf(parent: Fields, field: string): readonly ComponentArg[] | undefined {
  const components = parent.mapping(field, componentNames);
  const args = components.names.flatMap((component) => {
    if (Array.isArray(components.value(component)))
      return components.strings(component, (flag) => values.componentArg(component, flag)) ?? [];
    const flags = components.mapping(component);
    return flags.names.map((name) => {
      const flag = `${name}=${flags.scalar(name)}`;
      return values.withSource(flags.pathOf(name), () => values.componentArg(component, flag));
    });
  });
  return args.length === 0 ? undefined : args;
}

type FlagsByComponent = Readonly<Record<string, readonly string[] | Readonly<Record<string, string>>>>;

export const argList: SettingType<readonly ComponentArg[], FlagsByComponent> = {
  ...listOf<ComponentArg, FlagsByComponent>(
    { value: 'COMPONENT:FLAG' },
    'A list or map of flags for each component',
    values.parseComponentArg,
    extraArgsOf,
  ),
  check: (args) => {
    // kubeadm passes the kubelet's flags through a shell variable.
    const unsafe = args.find(({ component, value }) => component === 'kubelet' && /[\s"'`$\\]/.test(value));
    if (unsafe !== undefined)
      throw new OptionError(`the value of the kubelet's --${unsafe.name} cannot contain spaces, quotes, $ or \\`);
  },
};

function mountOf(item: JsonValue, source: string, directory: string): HostMount {
  if (typeof item === 'string') return values.withSource(source, () => values.parseMount(item, directory));
  const fields = new Fields(item, ['hostPath', 'nodePath', 'readOnly'], source);
  const [hostPath, nodePath] = [fields.required('hostPath'), fields.required('nodePath')];
  const readOnly = fields.boolean('readOnly') ?? false;
  return values.withSource(source, () => values.hostMount({ hostPath, nodePath, readOnly }, directory));
}

type MountField = string | { readonly hostPath: string; readonly nodePath: string; readonly readOnly?: boolean };

export const mountList: SettingType<readonly HostMount[], readonly MountField[]> = listOf(
  { value: 'HOST:NODE[:ro]', completes: 'file' },
  'List of "hostPath", "nodePath" and "readOnly", or of strings as for the flag',
  values.parseMount,
  (fields, name, directory) => fields.list(name, (item, source) => mountOf(item, source, directory)),
);

export const mirrorMap: SettingType<readonly RegistryMirror[], Readonly<Record<string, string>>> = listOf(
  { value: 'REGISTRY=URL' },
  'Map from registry to URL',
  values.parseMirror,
  (fields, name) => {
    const mirrors = fields.mapping(name);
    return mirrors.names.flatMap((host) => mirrors.parsed(host, (url) => values.registryMirror(host, url)) ?? []);
  },
);
