/** The formats of a cluster's files. Each reads what every release since 1.36.0 has written. */
import { attempt } from '../../../base/errors.ts';
import { isJsonObject } from '../../../base/json.ts';
import { kubernetesVersions, type KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { rangesOf, type ClusterRanges } from '../config/address-ranges.ts';
import type { EngineHost, NetworkSettings } from '../config/cluster-settings.ts';
import { driverNames } from '../contracts/driver-features.ts';
import { gatewayOf, nodeNetworkCidr } from '../contracts/topology.ts';
import { isCompleteSpec, withConstantDefaults, type ClusterSpec, type CompleteSpec } from '../settings/cluster-spec.ts';
import type { FileFormat } from './stored-file.ts';

/** `convert` gets unchecked JSON, and returns undefined or throws if that is damaged. */
function json<Value>(convert: (stored: Value) => Value | undefined): FileFormat<Value> {
  return {
    decode: (text) => convert(JSON.parse(text) as Value),
    encode: (value) => `${JSON.stringify(value, undefined, 2)}\n`,
  };
}

/** A list of strings, or of objects that have the string field `key`. */
export function listFormat<Item>(key?: keyof Item): FileFormat<readonly Item[]> {
  const isItem = (item: Item): boolean => typeof (key === undefined ? item : item[key]) === 'string';
  return json((items) => (items.every(isItem) ? items : undefined));
}

/** One object with the string field `key` on each line. A damaged line does not affect those that are appended later. */
export function linesFormat<Item>(key: keyof Item): FileFormat<readonly Item[]> {
  const decodeLine = (line: string): readonly Item[] => {
    const item = attempt(() => JSON.parse(line) as Item | null);
    return typeof item?.[key] === 'string' ? [item] : [];
  };
  return {
    decode: (text) => text.split('\n').flatMap(decodeLine),
    encode: (items) => items.map((item) => `\n${JSON.stringify(item)}`).join(''),
  };
}

/** A power cut can leave a file empty, or filled with zeros. */
export const textFormat: FileFormat<string> = {
  decode: (text) => (text === '' || text.includes('\0') ? undefined : text),
  encode: (text) => text,
};

export const portFormat: FileFormat<number> = { decode: (text) => Number(text) || undefined, encode: String };

export const runtimeFormat: FileFormat<'containerd' | 'docker'> = {
  decode: (text) => (text === 'containerd' || text === 'docker' ? text : undefined),
  encode: String,
};

/** The process with which a temporary cluster ends. */
export interface ClusterOwner {
  /** The result of `processName`. */
  readonly process: string;
  /** The host and the PID namespace in which that name is valid. */
  readonly scope: string;
}

/** Increment this when the record gets another field or setting. Other changes of the stored data are migrations. */
export const recordVersion = 4;

/** The only source of a cluster's settings. */
export interface ClusterRecord {
  readonly version: typeof recordVersion;
  /** The number of the last migration that has finished. See pkg/cluster/migrations/README.md. */
  readonly migration: number;
  /** The version of Coxswain that has last booted the nodes. Releases up to 2.5.0 did not record it. */
  readonly release?: string | undefined;
  /** The hash of that release's sources. */
  readonly build?: string | undefined;
  /** Set from a change of the build until the control plane and the add-ons have followed it. */
  readonly needsUpgrade?: true | undefined;
  readonly spec: CompleteSpec;
  /** False until the first start has succeeded. */
  readonly isComplete: boolean;
  /** The Kubernetes version that an unfinished upgrade or downgrade leads to. */
  readonly upgradingTo?: KubernetesVersion | undefined;
  /** Whether the API port was chosen automatically, in which case it may change if it is in use. */
  readonly hasAnyPort?: boolean;
  /** Whether the user has left `offline` open, in which case COXSWAIN_OFFLINE applies to each start. */
  readonly followsOfflineVariable?: boolean;
  /** The user's kubeconfig files to which the cluster's context was added. */
  readonly kubeconfigs?: readonly string[];
  /** Only a temporary cluster has one. */
  readonly owner?: ClusterOwner;
}

/** A record of release 2.0.0 to 2.2.0. */
export interface PartialRecord extends Omit<ClusterRecord, 'version' | 'migration' | 'spec'> {
  readonly version: 1;
  readonly spec: ClusterSpec;
}

export type StoredRecord = ClusterRecord | PartialRecord;

/** A record of release 2.3.0 to 2.5.0. */
interface UnnumberedRecord extends Omit<ClusterRecord, 'version' | 'migration'> {
  readonly version: 2;
}

/**
 * A record of release 3.0.0. It has no links, node sizes or `substituteRoot`. Its mounts do not follow the host, and
 * its port mappings name only nodes.
 */
interface UnlinkedRecord extends Omit<ClusterRecord, 'version'> {
  readonly version: 3;
}

function upgradeRecord(stored: ClusterRecord | UnlinkedRecord | UnnumberedRecord): ClusterRecord | undefined {
  switch (stored.version) {
    case recordVersion:
      return stored;
    case 3:
      return { ...stored, version: recordVersion };
    case 2:
      return { ...stored, version: recordVersion, migration: 0 };
    default:
      return undefined;
  }
}

function decodeRecord(stored: StoredRecord | UnlinkedRecord | UnnumberedRecord): StoredRecord | undefined {
  // Release 2.0.0 called the namespaces driver "lab".
  const name: unknown = stored.spec.driver;
  const driver = name === 'lab' ? 'namespaces' : driverNames.find((known) => known === name);
  if (driver === undefined) return undefined;
  if (stored.version === 1) return { ...stored, spec: { ...stored.spec, driver } };
  const record = upgradeRecord(stored);
  if (record === undefined) return undefined;
  // A record lacks the settings that were added after it was written.
  const spec = withConstantDefaults({ ...record.spec, driver });
  const isKnown = Number.isInteger(record.migration) && isCompleteSpec(spec);
  return isKnown && kubernetesVersions.includes(spec.kubernetesVersion) ? { ...record, spec } : undefined;
}

export const recordFormat = json<StoredRecord>(decodeRecord);

/** The container engine of a Docker cluster. Release 2.0.0 did not record it. */
export interface EngineRecord {
  readonly url: string;
  readonly tlsDirectory?: string | undefined;
  /** The label of the cluster's containers and network: the path that its state directory had at first. */
  readonly label: string;
  /** The image of the cluster's container. It is set while the engine's volume may have files of the cluster. */
  readonly image?: string | undefined;
}

export const engineFormat = json<EngineRecord>((record) =>
  typeof record.url === 'string' && typeof record.label === 'string' ? record : undefined,
);

/** The virtual machines of a Vagrant cluster. Release 2.0.0 did not record them. */
export interface VmRecord {
  readonly stateDirectory: string;
  /** The provider's ID of each VM, by name. It is empty while `vagrant up` may be creating the VM. */
  readonly ids: Readonly<Record<string, string>>;
}

export const vmsFormat = json<VmRecord>((record) => (isJsonObject(record.ids) ? record : undefined));

/** A port of the host that a cluster has published. */
export interface PortClaim {
  /** Identifies the port of the Service or the mapping. */
  readonly id: string;
  readonly port: number;
  readonly protocol: 'TCP' | 'UDP';
}

export interface DashboardState {
  readonly port: number;
  /** Grants cluster administrator access. */
  readonly token: string;
}

export const dashboardFormat = json<DashboardState>((state) => (typeof state.token === 'string' ? state : undefined));

/** How a running cluster gets its images. The driver writes it at each boot, and the cluster's processes read it. */
export interface RegistryConfig {
  readonly network: NetworkSettings;
  /** The sandbox's address on the node network. */
  readonly gateway: string;
  readonly ranges: ClusterRanges;
  /** The OCI layout of the built-in and loaded images. */
  readonly layout: string;
  readonly runtime: 'containerd' | 'docker';
  readonly engineHost?: EngineHost | undefined;
  /** Authenticates nodes, as opposed to pods. Offline nodes that release 1.36.0 started may have none. */
  readonly key?: string | undefined;
  /**
   * Encrypts registry logins. Unlike `key`, it never crosses the network, where a pod with `hostNetwork` can capture
   * packets. Nodes that release 2.0.0 started have none.
   */
  readonly encryptionKey?: string | undefined;
}

/** Release 2.0.0 did not store these, because all of its clusters had the same. */
const formerAddresses = { gateway: gatewayOf(nodeNetworkCidr), ranges: rangesOf({}) };

export const registryFormat = json<RegistryConfig>((config) => {
  // Release 2.0.0 stored other fields too, which would look like changed settings.
  const { offline, mirrors, caFiles, registryLogins, localRegistryPort, hostLoopbackPorts } = config.network;
  const network = {
    ...{ offline, mirrors: [...mirrors], caFiles: [...caFiles] },
    ...(registryLogins !== undefined && { registryLogins }),
    ...(localRegistryPort !== undefined && { localRegistryPort }),
    ...(hostLoopbackPorts !== undefined && { hostLoopbackPorts }),
  };
  return { ...formerAddresses, ...config, network };
});

/** A kubeconfig that has lost its server or its end counts as missing. */
export const connectionFormat: FileFormat<string> = {
  decode: (text) => (text.includes('server:') && text.endsWith('\n') ? text : undefined),
  encode: (text) => `${text.trimEnd()}\n`,
};
