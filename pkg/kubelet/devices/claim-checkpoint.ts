import { crc32 } from 'node:zlib';
import { readStateFile, writeStateFile } from '../contracts/state-file.ts';

/** A device as its driver describes it. */
export interface ClaimDevice {
  readonly PoolName: string;
  readonly DeviceName: string;
  /** The claim's share of a shared device. Absent in files from older versions of upstream's kubelet. */
  readonly ShareID?: string | null;
  /** The requests that the device satisfies. Empty means all requests of the claim. */
  readonly RequestNames: readonly string[] | null;
  readonly CDIDeviceIDs: readonly string[] | null;
}

/** A claim that pods of this node use, as upstream's kubelet stores it. */
export interface ClaimState {
  readonly ClaimUID: string;
  readonly ClaimName: string;
  readonly Namespace: string;
  /** The uids are the keys. */
  readonly PodUIDs: Readonly<Record<string, Readonly<Record<string, never>>>>;
  readonly DriverState: Readonly<Record<string, DriverState>>;
}

export interface DriverState {
  readonly Devices: readonly ClaimDevice[] | null;
  /** The calls that none of the claim's devices of this driver need. */
  readonly SkipNodeOperations?: readonly string[];
}

const form = { kind: 'DRACheckpoint', apiVersion: 'checkpoint.dra.kubelet.k8s.io/v1' };

/** Returns the checkpointed claims, or none if there is no file. Throws if it is corrupt. */
export async function readClaims(file: string): Promise<readonly ClaimState[]> {
  const stored = await readStateFile(file);
  if (stored === undefined) return [];
  const { Data: data, Checksum: sum } = stored as { readonly Data: string; readonly Checksum: number };
  if (crc32(data) !== sum) throw new Error('checkpoint is corrupted');
  return (JSON.parse(data) as { readonly ClaimInfoStateList: readonly ClaimState[] | null }).ClaimInfoStateList ?? [];
}

export async function writeClaims(file: string, claims: readonly ClaimState[]): Promise<void> {
  const data = JSON.stringify({ ...form, ClaimInfoStateList: claims });
  await writeStateFile(file, { Data: data, Checksum: crc32(data) });
}
