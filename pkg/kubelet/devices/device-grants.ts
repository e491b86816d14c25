import type { ContainerAllocateResponse, Device } from '../../generated/grpc/kubelet.ts';
import { decodeResponse, type DeviceEntry, encodeResponse } from './checkpoint.ts';

/** The devices of one resource that are allocated to one container, with the plugin's Allocate response. */
export interface Grant {
  readonly podUid: string;
  readonly container: string;
  readonly resource: string;
  readonly ids: readonly string[];
  /** The same IDs by NUMA node, or under -1 if the plugin reported none. */
  readonly byNode: Readonly<Record<string, readonly string[]>>;
  readonly response: ContainerAllocateResponse;
}

export function byNumaNode(devices: readonly Device[]): Readonly<Record<string, readonly string[]>> {
  const lists: Record<string, string[]> = {};
  for (const { ID: id = '', topology } of devices) {
    const nodes = (topology?.nodes ?? []).map((node) => String(node.ID ?? 0));
    for (const node of nodes.length === 0 ? ['-1'] : nodes) (lists[node] ??= []).push(id);
  }
  return lists;
}

export function toEntry({ podUid, container, resource, byNode, response }: Grant): DeviceEntry {
  return {
    PodUID: podUid,
    ContainerName: container,
    ResourceName: resource,
    DeviceIDs: byNode,
    AllocResp: encodeResponse(response),
  };
}
export function fromEntry(entry: DeviceEntry): Grant {
  return {
    podUid: entry.PodUID,
    container: entry.ContainerName,
    resource: entry.ResourceName,
    ids: [...new Set(Object.values(entry.DeviceIDs).flat())],
    byNode: entry.DeviceIDs,
    response: decodeResponse(entry.AllocResp),
  };
}
