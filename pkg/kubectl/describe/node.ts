import type { ResourceSlice } from '../../generated/types/resource-v1.ts';
import { formatTaint } from '../changes/taint-text.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import type { Lease } from '../../generated/types/coordination-v1.ts';
import { StatusError } from '../failure.ts';
import type { Server } from '../server/server.ts';
import { dateText } from './dates.ts';
import { withEvents } from './describer.ts';
import type { Lines } from './lines.ts';
import { labelsAndAnnotations } from './metadata.ts';
import { nodeResourceLines } from './node-resources.ts';
import { asTyped, itemsOf } from '../server/object.ts';

const rolePrefix = 'node-role.kubernetes.io/';

function rolesOf(labels: Readonly<Record<string, string>> = {}): string {
  const roles = Object.entries(labels).flatMap(([key, value]) =>
    key.startsWith(rolePrefix) ? [key.slice(rolePrefix.length)] : key === 'kubernetes.io/role' ? [value] : [],
  );
  const named = [...new Set(roles)].filter((role) => role !== '').sort();
  return named.length === 0 ? '<none>' : named.join(',');
}

async function leaseLines(lines: Lines, server: Server, name: string | undefined): Promise<void> {
  try {
    const kind = await server.kind('leases.coordination.k8s.io');
    const lease = asTyped<Lease>(await server.get({ kind, namespace: 'kube-node-lease', name }));
    const { holderIdentity, acquireTime, renewTime } = lease.spec ?? {};
    lines.add(0, 'Lease:');
    lines.add(1, 'HolderIdentity:', holderIdentity ?? '<unset>');
    lines.add(1, 'AcquireTime:', acquireTime ? dateText(acquireTime) : '<unset>');
    lines.add(1, 'RenewTime:', renewTime ? dateText(renewTime) : '<unset>');
  } catch (err) {
    if (!(err instanceof StatusError)) throw err;
    lines.add(0, 'Lease:', `Failed to get lease: ${err.message}`);
  }
}

function conditionLines(lines: Lines, { conditions = [] }: Node['status']): void {
  if (conditions.length === 0) return;
  lines.add(0, 'Conditions:');
  lines.add(1, 'Type', 'Status', 'LastHeartbeatTime', 'LastTransitionTime', 'Reason', 'Message');
  lines.add(1, '----', '------', '-----------------', '------------------', '------', '-------');
  for (const { type, status, lastHeartbeatTime, lastTransitionTime, reason = '', message = '' } of conditions) {
    const times = [dateText(lastHeartbeatTime), dateText(lastTransitionTime)];
    lines.add(1, ...[type, status, ...times, reason].map((cell) => `${cell} `), message);
  }
}

function amountLines(lines: Lines, title: string, amounts: Readonly<Record<string, string>> = {}): void {
  const names = Object.keys(amounts).sort();
  if (names.length > 0) lines.add(0, title);
  for (const name of names) lines.add(1, `${name}:`, amounts[name]);
}

const poolsMax = 10;

/** Writes the node's devices. Skipped if the server has no ResourceSlices or the user may not list them. */
async function sliceLines(lines: Lines, server: Server, name: string): Promise<void> {
  const kind = await server.kindOf({ apiVersion: 'resource.k8s.io/v1', kind: 'ResourceSlice' });
  const list = kind && (await server.list({ kind }, { fieldSelector: `spec.nodeName=${name}` }).catch(() => undefined));
  const specs = itemsOf<ResourceSlice>(list).map(({ spec }) => spec);
  const poolOf = ({ driver, pool }: ResourceSlice['spec']): string => `${driver}/${pool.name}`;
  const pools = [...new Set(specs.map(poolOf))].sort();
  if (pools.length === 0) return;
  lines.add(0, 'Node-Local ResourceSlices:');
  lines.heading(1, 'Driver', 'Pool', 'Slices', 'Devices');
  for (const pool of pools.slice(0, poolsMax)) {
    const own = specs.filter((spec) => poolOf(spec) === pool);
    lines.add(1, own[0]?.driver, own[0]?.pool.name, own.length, own.flatMap(({ devices = [] }) => devices).length);
  }
  if (pools.length > poolsMax) lines.add(1, `...and ${pools.length - poolsMax} more pools`);
}

function systemLines(lines: Lines, info: Node['status']['nodeInfo']): void {
  lines.add(0, 'System Info:');
  lines.add(1, 'Machine ID:', info?.machineID);
  lines.add(1, 'System UUID:', info?.systemUUID);
  lines.add(1, 'Boot ID:', info?.bootID);
  lines.add(1, 'Kernel Version:', info?.kernelVersion);
  lines.add(1, 'OS Image:', info?.osImage);
  lines.add(1, 'Operating System:', info?.operatingSystem);
  lines.add(1, 'Architecture:', info?.architecture);
  lines.add(1, 'Container Runtime Version:', info?.containerRuntimeVersion);
  lines.add(1, 'Kubelet Version:', info?.kubeletVersion);
}

export const node = withEvents<Node>(async (lines, { metadata, spec, status }, { server, nowMs }) => {
  lines.add(0, 'Name:', metadata.name);
  lines.add(0, 'Roles:', rolesOf(metadata.labels));
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'CreationTimestamp:', dateText(metadata.creationTimestamp));
  const taints = [...(spec.taints ?? [])].sort((a, b) => (`${a.effect},${a.key}` < `${b.effect},${b.key}` ? -1 : 1));
  lines.column(0, 'Taints:', taints.map(formatTaint));
  lines.add(0, 'Unschedulable:', spec.unschedulable ?? false);
  await leaseLines(lines, server, metadata.name);
  conditionLines(lines, status);
  lines.add(0, 'Addresses:');
  for (const { type, address } of status.addresses ?? []) lines.add(1, `${type}:`, address);
  amountLines(lines, 'Capacity:', status.capacity);
  amountLines(lines, 'Allocatable:', status.allocatable);
  await sliceLines(lines, server, metadata.name ?? '');
  systemLines(lines, status.nodeInfo);
  lines.addIfSet(0, 'PodCIDR:', spec.podCIDR);
  lines.addIfSet(0, 'PodCIDRs:', spec.podCIDRs?.join(','));
  lines.addIfSet(0, 'ProviderID:', spec.providerID);
  await nodeResourceLines(lines, server, { metadata, status }, nowMs);
});
