/**
 * Completes the records of releases up to 2.2.0. Those had only the user's choices, and left the other settings to
 * defaults and to the sandbox's files. Release 1.36.0 wrote no record at all.
 */
import { existsSync } from 'node:fs';
import { unrecordedVersion } from '../../base/kubernetes-version.ts';
import { driverTraits } from '../model/contracts/driver-features.ts';
import { isControlPlane } from '../model/contracts/topology.ts';
import { specOfNodes, specOfRanges, withChanges, type ClusterSpec } from '../model/settings/cluster-spec.ts';
import { specOfQuickFlags } from '../model/settings/quick-flags.ts';
import { completeSpec } from '../model/settings/resolve.ts';
import { addOnsOfPhases } from '../model/settings/setting-types.ts';
import { hasRecord } from '../model/state/cluster-record.ts';
import { StoredFile } from '../model/state/stored-file.ts';
import {
  listFormat,
  recordVersion,
  type ClusterRecord,
  type PartialRecord,
  type StoredRecord,
} from '../model/state/formats.ts';
import { kubeadmRanges } from '../model/state/kubeadm-ranges.ts';
import { binFiles, binOf, sandboxFiles, sandboxOf, stateFiles } from '../model/state/layout.ts';
import { formerSandbox, type SandboxLocation } from './0001-rename-sandbox.ts';
import { formerCniPlugins } from './0007-cni-plugins.ts';
import { ownRelease } from './release.ts';

/** The flags that release 1.36.0 created a cluster with. */
const creationFlags = new StoredFile('begun.json', listFormat<string>());

function findSandbox(stateDirectory: string): SandboxLocation {
  return formerSandbox(stateDirectory) ?? { root: sandboxOf(stateDirectory), nodeList: sandboxFiles.nodeList };
}

/** Returns the settings that the control plane was installed with, from its flags. */
function specOfFirstBoot(root: string, controlPlane: string): ClusterSpec {
  const flags = sandboxFiles.quickFlags.read(root);
  if (flags !== undefined) return specOfQuickFlags(flags, sandboxFiles.quickFlags.pathIn(root));
  const ranges = kubeadmRanges(root, controlPlane);
  return ranges === undefined ? {} : specOfRanges(ranges);
}

/** Adds the settings that the files of a namespaces cluster have. For the nodes, these outrank the record. */
function withSandboxSettings(stateDirectory: string, { spec, isComplete }: PartialRecord): ClusterSpec {
  const { root, nodeList } = findSandbox(stateDirectory);
  const isRestored = sandboxFiles.saved.existsIn(root);
  if (isComplete && sandboxFiles.hostPort.existsIn(root)) {
    nodeList.require(root);
    if (spec.quick === true && !isRestored) sandboxFiles.quickFlags.require(root);
  }
  const nodes = nodeList.read(root);
  if (nodes === undefined) return spec;
  const ofFirstBoot = specOfFirstBoot(root, nodes.find(isControlPlane)?.name ?? '');
  const hasPlugins =
    binFiles.cniPlugins.existsIn(binOf(stateDirectory)) || formerCniPlugins(stateDirectory) !== undefined;
  const fallbacks = { apiPort: sandboxFiles.hostPort.read(root), extraCniPlugins: hasPlugins };
  const ofNodes = {
    ...specOfNodes(nodes),
    quick: ofFirstBoot.quick === true,
    runtime: sandboxFiles.runtime.read(root),
    kubernetesVersion: ofFirstBoot.kubernetesVersion,
  };
  const hasOwnOrigin = hasRecord(stateDirectory) && !isRestored;
  return [fallbacks, spec, hasOwnOrigin ? {} : ofFirstBoot, ofNodes].reduce<ClusterSpec>(withChanges, {});
}

/** The first migration writes the record before it renames the sandbox, so one with today's name has had a record. */
function hasLostRecord(stateDirectory: string): boolean {
  return formerSandbox(stateDirectory) === undefined && !hasRecord(stateDirectory);
}

/** Returns a record in the current format. It writes nothing, because the user may not own the directory. */
export function completeRecord(stateDirectory: string, record: StoredRecord): ClusterRecord {
  if (record.version === recordVersion) return record;
  const hasSandbox = driverTraits[completeSpec(record.spec).driver].isSelfContained;
  const spec = hasSandbox ? withSandboxSettings(stateDirectory, record) : record.spec;
  const isAllInOne = 'allInOne' in record.spec && record.spec.allInOne === true;
  const etcdMembers = isAllInOne || spec.quick === true || (spec.controlPlanes ?? 1) > 1 ? 1 : 3;
  return {
    ...record,
    version: recordVersion,
    ...(hasLostRecord(stateDirectory) ? ownRelease : { migration: 0 }),
    spec: completeSpec(withChanges({ kubernetesVersion: unrecordedVersion, etcdMembers }, spec)),
    followsOfflineVariable: spec.offline === undefined,
  };
}

/**
 * Describes a namespaces cluster without a record. Release 1.36.0 kept only its flags, and was offline by default. The
 * cluster of a later release that has lost its record is recovered in the same way.
 */
export function recordOfSandbox(stateDirectory: string): PartialRecord | undefined {
  const { root, nodeList } = findSandbox(stateDirectory);
  if (!nodeList.existsIn(root)) return undefined;
  const flags = creationFlags.read(root) ?? [];
  const value = (name: string): string | undefined =>
    flags.find((flag) => flag.startsWith(`--${name}=`))?.split('=')[1];
  const spec: ClusterSpec = {
    driver: 'namespaces',
    etcdMembers: value('all-in-one') === 'true' ? 1 : undefined,
    disable: addOnsOfPhases(value('skip-phases')?.split(',') ?? []),
    podNetworkCidr: value('pod-network-cidr'),
    offline: !sandboxFiles.uplinkPid.existsIn(root),
  };
  return { version: 1, spec, isComplete: true };
}

/** Returns the driver whose files are in a state directory. It identifies a cluster without a record. */
export function driverOfFiles(stateDirectory: string): ClusterSpec['driver'] {
  if (stateFiles.engine.existsIn(stateDirectory)) return 'docker';
  if (stateFiles.vms.existsIn(stateDirectory)) return 'vagrant';
  return existsSync(findSandbox(stateDirectory).root) ? 'namespaces' : undefined;
}
