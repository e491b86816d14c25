import type { FieldError } from '../../api/behavior.ts';
import {
  keepAllocatedValues,
  needsClusterIp,
  needsHealthPort,
  needsNodePorts,
} from '../../api/kinds/core/service-update.ts';
import { isHeadless } from '../../api/service-backends.ts';
import { withoutNulls } from '../../api/without-nulls.ts';
import { withSpec } from '../../api/strategy.ts';
import type { IpFamily } from '../../base/ip-address.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ServicePort, ServiceSpec } from '../../generated/types/core-v1.ts';
import { internalError, invalidObject, plainError } from '../contracts/api-error.ts';
import type { KindHooks, Reservation } from '../objects/kind-hooks.ts';
import { metaText } from '../contracts/object-meta.ts';
import { AllocationError, type AddressAllocator, type ServiceName } from './address-allocator.ts';
import type { PortAllocator } from './port-allocator.ts';
import { keepsPreferDualStack, withFamilies } from './ip-families.ts';
import { allocatable, asService, clusterIps, nodePortsOf, shareNodePorts } from './service-shape.ts';

/** Steps to run after the write has succeeded, and after it has failed. */
interface Undo {
  readonly commit: (() => Promise<void>)[];
  readonly rollback: (() => Promise<void>)[];
}

/**
 * Allocates cluster IPs and node ports before a Service is stored, and releases them when it is deleted or no longer
 * needs them.
 */
export class ServiceHooks implements KindHooks {
  readonly #addresses: AddressAllocator;
  readonly #ports: PortAllocator;
  readonly #families: readonly IpFamily[];
  constructor(addresses: AddressAllocator, ports: PortAllocator) {
    this.#addresses = addresses;
    this.#ports = ports;
    this.#families = addresses.networks.families;
  }

  beforeCreate(object: JsonObject, options: { readonly dryRun: boolean }): Promise<Reservation> {
    return this.#reserve(object, undefined, options.dryRun);
  }

  beforeUpdate(object: JsonObject, old: JsonObject, options: { readonly dryRun: boolean }): Promise<Reservation> {
    return this.#reserve(object, old, options.dryRun);
  }

  async afterDelete(object: JsonObject): Promise<void> {
    const { spec } = asService(object);
    for (const address of clusterIps(spec)) await this.#addresses.release(address, nameOf(object));
    await this.#ports.release(nodePortsOf(allocatable(spec)));
  }

  async #reserve(object: JsonObject, old: JsonObject | undefined, dryRun: boolean): Promise<Reservation> {
    const undo: Undo = { commit: [], rollback: [] };
    const { object: shaped, errors } = withFamilies(
      keepAllocatedValues(withoutNulls(object), old),
      this.#families,
      old,
    );
    if (errors.length > 0) throw rejected(object, errors);
    try {
      const addressed = await this.#reserveAddresses(shaped, old, dryRun, undo);
      const done = await this.#reservePorts(addressed, old, dryRun, undo);
      const run = async (steps: (() => Promise<void>)[]): Promise<void> => {
        for (const step of steps.splice(0)) await step();
      };
      return {
        object: done,
        commit: async () => {
          undo.rollback.splice(0);
          await run(undo.commit);
        },
        rollback: async () => {
          undo.commit.splice(0);
          await run(undo.rollback);
        },
      };
    } catch (err) {
      for (const step of undo.rollback) await step();
      throw err;
    }
  }

  /** Allocates and releases addresses for a write; addresses that the service keeps are not touched. */
  async #reserveAddresses(
    object: JsonObject,
    old: JsonObject | undefined,
    dryRun: boolean,
    undo: Undo,
  ): Promise<JsonObject> {
    const { spec } = asService(object);
    const before = old === undefined ? undefined : asService(old).spec;
    const release = (list: readonly string[]): void => {
      if (!dryRun) for (const address of list) undo.commit.push(() => this.#addresses.release(address, nameOf(object)));
    };
    if (keepsPreferDualStack(spec, before)) return object;
    if (before === undefined || !needsClusterIp(before)) {
      if (!needsClusterIp(spec)) return object;
      return isHeadless(spec)
        ? withSpec(object, { clusterIP: 'None', clusterIPs: ['None'] })
        : this.#allocate(object, 0, dryRun, undo);
    }
    if (isHeadless(before)) return object;
    if (!needsClusterIp(spec)) {
      release(clusterIps(before));
      return object;
    }
    const [had, has] = [(before.ipFamilies ?? []).length, (spec.ipFamilies ?? []).length];
    if (had === 1 && has === 2 && !isHeadless(spec)) return this.#allocate(object, 1, dryRun, undo);
    if (had === 2 && has === 1) release(clusterIps(before).slice(1));
    return object;
  }

  /** Allocates an address for every family from index `first` on: the one in the spec, or any. */
  async #allocate(object: JsonObject, first: number, dryRun: boolean, undo: Undo): Promise<JsonObject> {
    const { spec } = asService(object);
    const service = nameOf(object);
    const families = (spec.ipFamilies ?? []) as readonly IpFamily[];
    const list = families.map((_, index) => spec.clusterIPs?.[index] ?? '');
    for (const [index, family] of families.entries()) {
      if (index < first) continue;
      const address = list[index] ?? '';
      try {
        const taken =
          address === ''
            ? await this.#addresses.takeAny(family, service, dryRun)
            : await this.#addresses.take(family, address, service, dryRun);
        if (!dryRun) undo.rollback.push(() => this.#addresses.release(taken, service));
        if (address === '') list[index] = taken;
      } catch (err) {
        if (err instanceof AllocationError) throw addressRejected(object, list, address, err);
        throw err;
      }
    }
    return withSpec(object, { clusterIP: list[0], clusterIPs: list });
  }

  async #reservePorts(
    object: JsonObject,
    old: JsonObject | undefined,
    dryRun: boolean,
    undo: Undo,
  ): Promise<JsonObject> {
    const { spec } = asService(object);
    const before = old === undefined ? [] : nodePortsOf(allocatable(asService(old).spec));
    // Validation rejects a change of the health check port.
    const fixed = old !== undefined && needsHealthPort(asService(old).spec) && { healthCheckNodePort: 0 };
    const wanted = nodePortsOf({ ...allocatable(spec), ...fixed }).filter((port) => !before.includes(port));
    const { ports, clash } =
      needsNodePorts(spec) && old === undefined
        ? shareNodePorts(spec.ports ?? [])
        : { ports: spec.ports ?? [], clash: undefined };
    if (clash !== undefined)
      throw rejected(object, [
        {
          reason: 'FieldValueInvalid',
          field: `spec.ports[${clash}].nodePort`,
          message: `Invalid value: ${ports[clash]?.nodePort ?? 0}: provided port is already allocated`,
        },
      ]);
    if (old !== undefined) rejectDuplicates(spec);
    // On creation, ports with the same number share a node port; on update each gets its own.
    const groupOf = (port: ServicePort, index: number): string =>
      old === undefined ? `number ${port.port}` : `place ${index}`;
    const groups = needsNodePorts(spec)
      ? [...new Set(ports.flatMap((port, index) => ((port.nodePort ?? 0) === 0 ? [groupOf(port, index)] : [])))]
      : [];
    const health = needsHealthPort(spec) && (spec.healthCheckNodePort ?? 0) === 0 ? 1 : 0;
    const taken = await this.#takePorts(object, wanted, groups.length + health, dryRun);
    const chosen = dryRun ? dryRunPorts(ports, wanted, groups.length + health) : taken;
    if (!dryRun) {
      const all = [...wanted, ...chosen];
      if (all.length > 0) undo.rollback.push(() => this.#ports.release(all));
    }
    checkHealthPort(spec, old === undefined ? undefined : asService(old).spec);
    const given = new Map(groups.map((group, index) => [group, chosen[index]]));
    const result =
      chosen.length === 0 && ports === spec.ports
        ? object
        : withSpec(object, {
            ports: ports.map((port, index) =>
              needsNodePorts(spec) && (port.nodePort ?? 0) === 0
                ? { ...port, nodePort: given.get(groupOf(port, index)) }
                : port,
            ),
            ...(health === 1 ? { healthCheckNodePort: chosen.at(-1) } : {}),
          });
    const kept = nodePortsOf(asService(result).spec);
    const gone = before.filter((port) => !kept.includes(port));
    if (!dryRun && gone.length > 0) undo.commit.push(() => this.#ports.release(gone));
    return result;
  }

  async #takePorts(
    object: JsonObject,
    wanted: readonly number[],
    count: number,
    dryRun: boolean,
  ): Promise<readonly number[]> {
    try {
      return await this.#ports.take(wanted, count, dryRun);
    } catch (err) {
      if (!(err instanceof AllocationError)) throw err;
      const { spec } = asService(object);
      const taken = wanted.length > 0 && err.code !== 'full' ? await this.#ports.taken() : new Set<number>();
      const bad =
        wanted.find((port) =>
          err.code === 'outside' ? port < this.#ports.range.first || port > this.#ports.range.last : taken.has(port),
        ) ??
        wanted[0] ??
        0;
      const index = (spec.ports ?? []).findIndex((port) => port.nodePort === bad);
      if (err.code === 'full')
        throw internalError(
          `failed to allocate a ${index < 0 && !needsNodePorts(spec) ? 'HealthCheck NodePort 0' : 'nodePort'}: ${err.message}`,
        );
      if (index < 0)
        throw internalError(`failed to allocate requested HealthCheck NodePort ${String(bad)}: ${err.message}`);
      throw rejected(object, [
        {
          reason: 'FieldValueInvalid',
          field: `spec.ports[${String(index)}].nodePort`,
          message: `Invalid value: ${String(bad)}: ${err.message}`,
        },
      ]);
    }
  }
}

/** Returns what a dry run shows for unspecified node ports: each follows the highest new one, in 32 bits. */
function dryRunPorts(ports: readonly ServicePort[], wanted: readonly number[], count: number): readonly number[] {
  const shown: number[] = [];
  let highest: number | undefined;
  for (const { nodePort = 0 } of [...ports, { nodePort: 0 }]) {
    if (wanted.includes(nodePort)) highest = Math.max(highest ?? 0, nodePort);
    else if (nodePort === 0) shown.push((highest = (highest ?? 32_768) + 1) | 0);
  }
  return shown.slice(0, count);
}

function nameOf(object: JsonObject): ServiceName {
  return { namespace: metaText(object, 'namespace'), name: metaText(object, 'name') };
}

function rejected(object: JsonObject, errors: readonly FieldError[]): Error {
  return invalidObject('', 'Service', metaText(object, 'name'), errors);
}

function addressRejected(object: JsonObject, given: readonly string[], address: string, err: AllocationError): Error {
  if (address === '')
    return internalError(
      `failed to allocate a serviceIP for Service ${JSON.stringify(metaText(object, 'name'))}: ${err.message}`,
    );
  return rejected(object, [
    {
      reason: 'FieldValueInvalid',
      field: 'spec.clusterIPs',
      message: `Invalid value: ${JSON.stringify(given)}: failed to allocate IP ${address}: ${err.message}`,
    },
  ]);
}

/** Rejects an update that gives one node port to two ports of one protocol. Upstream's error names no field. */
function rejectDuplicates(spec: ServiceSpec): void {
  if (spec.type !== 'NodePort' && spec.type !== 'LoadBalancer') return;
  const seen = new Set<string>();
  for (const { protocol = 'TCP', nodePort = 0 } of spec.ports ?? []) {
    if (nodePort === 0) continue;
    const key = `{${protocol} ${String(nodePort)}}`;
    if (seen.has(key)) throw plainError(`duplicate nodePort: ${key}`);
    seen.add(key);
  }
}

/** Rejects a new health check port that is also a node port of the service, before or after the update. */
function checkHealthPort(spec: ServiceSpec, before: ServiceSpec | undefined): void {
  const { healthCheckNodePort: port = 0 } = spec;
  if (port === 0 || !needsHealthPort(spec) || (before !== undefined && needsHealthPort(before))) return;
  const held = [...(spec.ports ?? []), ...(before === undefined ? [] : (allocatable(before).ports ?? []))];
  if (held.some(({ nodePort }) => nodePort === port))
    throw internalError(
      `failed to allocate requested HealthCheck NodePort ${String(port)}: provided port is already allocated`,
    );
}
