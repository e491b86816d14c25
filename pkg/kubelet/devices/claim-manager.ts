import { claimEntries, claimNameOf, isReservedFor, isUsableBy } from '../../api/devices/resource-claims.ts';
import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { ClaimResource, DynamicResource } from '../../generated/grpc/kubelet.ts';
import type { Container, Pod, PodResourceClaim } from '../../generated/types/core-v1.ts';
import type { DeviceRequestAllocationResult, ResourceClaim } from '../../generated/types/resource-v1.ts';
import { podName, podNamespace, podUid } from '../contracts/labels.ts';
import { KeyedMutex } from '../contracts/keyed-mutex.ts';
import { type ClaimDevice, type ClaimState, type DriverState, readClaims, writeClaims } from './claim-checkpoint.ts';
import type { DraDrivers, PreparedDevice } from './dra-drivers.ts';

const lookMs = 60_000;

export interface ClaimManagerDeps extends ServiceDependencies {
  readonly file: string;
  readonly drivers: Pick<DraDrivers, 'need'>;
  /** Returns the current object in the API. */
  readonly claim: (namespace: string, name: string) => Promise<ResourceClaim | undefined>;
  readonly activePods: () => ReadonlySet<string> | undefined;
}

/**
 * Manages the ResourceClaims of this node's pods. Drivers prepare a claim before its first pod starts and unprepare it
 * after its last pod terminates.
 */
export class ClaimManager implements Runnable {
  readonly name = 'resource claims';
  readonly #deps: ClaimManagerDeps;
  readonly #turns = new KeyedMutex();
  /** Keyed by UID. Checkpointed before a driver is called, so that no device stays prepared forever. */
  readonly #claims = new Map<string, ClaimState>();
  /** Claims that were prepared since this kubelet started. */
  readonly #prepared = new Set<string>();
  constructor(deps: ClaimManagerDeps) {
    this.#deps = deps;
  }

  /** Rejects if the checkpoint cannot be read. Otherwise the next write would overwrite it and leak its devices. */
  async load(): Promise<void> {
    try {
      for (const claim of await readClaims(this.#deps.file)) this.#claims.set(claim.ClaimUID, claim);
    } catch (err) {
      throw new Error(`failed to create claimInfo cache: ${this.#deps.file}: ${errorMessage(err)}`, { cause: err });
    }
  }

  async #set(claim: ClaimState): Promise<void> {
    if (Object.keys(claim.PodUIDs).length === 0) {
      this.#claims.delete(claim.ClaimUID);
      this.#prepared.delete(claim.ClaimUID);
    } else this.#claims.set(claim.ClaimUID, claim);
    await this.#turns.take('file', async () => writeClaims(this.#deps.file, [...this.#claims.values()]));
  }

  /** Unprepares the claims of pods that terminated while the kubelet was down. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await sleep(this.#deps.clock, lookMs, { signal }).catch(() => undefined);
      const active = this.#deps.activePods();
      if (signal.aborted || active === undefined) continue;
      const users = new Set([...this.#claims.values()].flatMap(({ PodUIDs }) => Object.keys(PodUIDs)));
      for (const uid of users)
        if (!active.has(uid))
          await this.release(uid).catch((err: unknown) => {
            this.#deps.logger.warn({ pod: uid, cause: errorMessage(err) }, 'failed to unprepare pod devices');
          });
    }
  }

  /** Prepares all claims of the pod. Rejects if any of them fails. */
  async prepare(pod: Pod): Promise<void> {
    for (const entry of claimEntries(pod)) {
      const claim = await this.#claimOf(pod, entry);
      if (claim !== undefined)
        await this.#turns.take(claim.metadata.uid ?? '', async () => this.#prepareClaim(pod, claim));
    }
  }

  async #claimOf(pod: Pod, entry: PodResourceClaim): Promise<ResourceClaim | undefined> {
    const name = claimNameOf(pod, entry);
    if (name === null) return undefined;
    if (name === undefined) throw new Error(`the ResourceClaim for "${entry.name}" has not been created yet`);
    const claim = await this.#deps.claim(podNamespace(pod), name);
    if (claim === undefined)
      throw new Error(`failed to fetch ResourceClaim ${name} referenced by pod ${podName(pod)}: not found`);
    if (!isUsableBy(claim, pod, entry))
      throw new Error(`ResourceClaim ${name} was not created for pod ${podName(pod)} (pod is not owner)`);
    if (!isReservedFor(claim, pod))
      throw new Error(
        `pod ${podName(pod)}(${podUid(pod)}) is not allowed to use ResourceClaim ${name}(${claim.metadata.uid ?? ''})`,
      );
    return claim;
  }

  async #prepareClaim(pod: Pod, { metadata, status }: ResourceClaim): Promise<void> {
    const { uid = '', name = '', namespace = '' } = metadata;
    const known = this.#claims.get(uid);
    const former = [...this.#claims.values()].find(
      (each) => each.ClaimName === name && each.Namespace === namespace && each.ClaimUID !== uid,
    );
    if (former !== undefined)
      throw new Error(
        `old ResourceClaim with same name ${name} and different UID ${former.ClaimUID} still exists (previous pod force-deleted?!)`,
      );
    const unprepared = driverStates(status.allocation?.devices?.results ?? []);
    const claim: ClaimState = {
      ClaimUID: uid,
      ClaimName: name,
      Namespace: namespace,
      PodUIDs: { ...known?.PodUIDs, [podUid(pod)]: {} },
      DriverState: known?.DriverState ?? unprepared,
    };
    const drivers = driversFor('NodePrepareResources', unprepared).map(
      (driver) => [driver, this.#deps.drivers.need(driver)] as const,
    );
    if (known?.PodUIDs[podUid(pod)] === undefined) await this.#set(claim);
    if (this.#prepared.has(uid)) return;
    const responses = new Map(Object.entries(unprepared));
    for (const [driver, plugin] of drivers) {
      const devices = await plugin.prepare({ uid, name, namespace });
      responses.set(driver, { ...unprepared[driver], Devices: devices.map(toDevice) });
    }
    await this.#set({ ...claim, DriverState: Object.fromEntries(responses) });
    this.#prepared.add(uid);
  }

  /** Call this when the pod has terminated. Rejects while a driver fails to unprepare. */
  async release(user: string): Promise<void> {
    const uses = ({ PodUIDs }: ClaimState): boolean => PodUIDs[user] !== undefined;
    for (const { ClaimUID: uid } of [...this.#claims.values()].filter(uses))
      await this.#turns.take(uid, async () => {
        const claim = this.#claims.get(uid);
        if (claim === undefined || !uses(claim)) return;
        const { [user]: _, ...others } = claim.PodUIDs;
        if (Object.keys(others).length === 0) {
          this.#prepared.delete(uid);
          for (const driver of driversFor('NodeUnprepareResources', claim.DriverState))
            await this.#deps.drivers.need(driver).unprepare({ uid, name: claim.ClaimName, namespace: claim.Namespace });
        }
        await this.#set({ ...claim, PodUIDs: others });
      });
  }

  /** The devices of one container, by claim and driver. */
  #devicesOf(pod: Pod, container: Container): readonly (readonly [ClaimState, string, ClaimDevice])[] {
    return claimUses(pod, container).flatMap(({ claimName, request }) => {
      const claim = [...this.#claims.values()].find(
        (each) =>
          each.ClaimName === claimName &&
          each.Namespace === podNamespace(pod) &&
          each.PodUIDs[podUid(pod)] !== undefined,
      );
      return Object.entries(claim?.DriverState ?? {}).flatMap(([driver, { Devices: devices }]) =>
        (devices ?? [])
          .filter((device) => serves(device, request))
          .map((device) => [claim as ClaimState, driver, device] as const),
      );
    });
  }

  cdiDevices(pod: Pod, container: Container): readonly string[] {
    return this.#devicesOf(pod, container).flatMap(([, , { CDIDeviceIDs: ids }]) => ids ?? []);
  }

  /** For the pod resources API. */
  resources(pod: Pod, container: Container): readonly DynamicResource[] {
    const byClaim = new Map<ClaimState, ClaimResource[]>();
    for (const [claim, driver, { PoolName, DeviceName, ShareID, CDIDeviceIDs }] of this.#devicesOf(pod, container)) {
      const rows = byClaim.get(claim) ?? [];
      byClaim.set(claim, rows);
      rows.push({
        driver_name: driver,
        pool_name: PoolName,
        device_name: DeviceName,
        ...(typeof ShareID === 'string' ? { share_id: ShareID } : {}),
        cdi_devices: (CDIDeviceIDs ?? []).map((name) => ({ name })),
      });
    }
    return [...byClaim].map(([claim, rows]) => ({
      claim_name: claim.ClaimName,
      claim_namespace: claim.Namespace,
      claim_resources: rows,
    }));
  }
}

const nodeOperations = ['NodePrepareResources', 'NodeUnprepareResources'] as const;

/** Returns the state of each driver before it is called. */
function driverStates(results: readonly DeviceRequestAllocationResult[]): ClaimState['DriverState'] {
  const states = [...Map.groupBy(results, ({ driver }) => driver)].map(([driver, devices]): [string, DriverState] => {
    const skipped = nodeOperations.filter((operation) =>
      devices.every(
        ({ skipNodeOperations = [] }) => skipNodeOperations.includes(operation) || skipNodeOperations.includes('*'),
      ),
    );
    return [driver, { Devices: null, ...(skipped.length > 0 && { SkipNodeOperations: skipped }) }];
  });
  return Object.fromEntries(states);
}

/** Returns the drivers that must get the call. The others need not run on the node. */
function driversFor(operation: (typeof nodeOperations)[number], states: ClaimState['DriverState']): readonly string[] {
  return Object.entries(states)
    .filter(([, { SkipNodeOperations: skipped = [] }]) => !skipped.includes(operation) && !skipped.includes('*'))
    .map(([driver]) => driver);
}

/** Returns the claims that the container uses, and the requests in them. */
function claimUses(
  pod: Pod,
  { name: containerName, resources }: Container,
): readonly { readonly claimName: string | null | undefined; readonly request: string | undefined }[] {
  const made = pod.status?.extendedResourceClaimStatus;
  return [
    ...(resources?.claims ?? []).map(({ name, request }) => {
      const entry = pod.spec.resourceClaims?.find((each) => each.name === name);
      return { claimName: entry && claimNameOf(pod, entry), request };
    }),
    ...(made?.requestMappings ?? [])
      .filter((mapping) => mapping.containerName === containerName)
      .map(({ requestName }) => ({ claimName: made?.resourceClaimName, request: requestName })),
  ];
}

/**
 * Whether a device satisfies the request that a container names. Without a request name, all devices of the claim
 * match.
 */
function serves({ RequestNames: names }: ClaimDevice, request: string | undefined): boolean {
  if ((request ?? '') === '' || names === null || names.length === 0) return true;
  return names.some((name) => name === request || name.split('/')[0] === request);
}

function toDevice(device: PreparedDevice): ClaimDevice {
  return {
    PoolName: device.pool_name ?? '',
    DeviceName: device.device_name ?? '',
    ShareID: device.share_id ?? null,
    RequestNames: device.request_names ?? null,
    CDIDeviceIDs: device.cdi_device_ids ?? null,
  };
}
