import { isJsonObject, type JsonObject } from '../../base/json.ts';
import type { MemoryPressure } from '../../base/memory/memory-pressure.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { type ApiError, tooManyRequests } from '../contracts/api-error.ts';
import type { RequestInfo } from '../contracts/request-info.ts';
import { heapBytes } from '../storage/heap-bytes.ts';

type Pressure = Pick<MemoryPressure, 'level'>;
type Target = Pick<RequestInfo, 'group' | 'resource' | 'subresource'>;

const retryAfterSeconds = 2;
/** How much a write can add under pressure: enough for a Lease, or for the status of a terminating pod. */
const growthBytesMax = 4096;

function memoryExhausted(): ApiError {
  return tooManyRequests(
    'the API server is nearly out of memory; delete objects or raise its memory limit, and try again later',
    retryAfterSeconds,
  );
}

/** Reviews, tokens, bindings, evictions and streams are created without storing a new object. */
function storesObject({ group, subresource }: Target): boolean {
  return subresource === '' && group !== 'authentication.k8s.io' && group !== 'authorization.k8s.io';
}

function isLease({ group, resource }: Target): boolean {
  return group === 'coordination.k8s.io' && resource === 'leases';
}

function isTerminating({ metadata }: JsonObject): boolean {
  return isJsonObject(metadata) && metadata['deletionTimestamp'] !== undefined;
}

/**
 * Throws 429 for a request that memory pressure rules out, before its body is read. Health checks, gets, deletes and
 * Leases always pass. Lists and watches pass unless the pressure is critical, because deleting objects needs them.
 */
export function shedRequest(info: RequestInfo, pressure: Pressure): void {
  if (!info.resourceRequest || isLease(info)) return;
  if (info.verb === 'create' && storesObject(info) && pressure.level() !== 'none') throw memoryExhausted();
  if ((info.verb === 'list' || info.verb === 'watch') && info.name === '' && pressure.level() === 'critical')
    throw memoryExhausted();
}

/**
 * Returns the plugin that rejects writes that add data under memory pressure. It sees the result of a patch, so
 * removing a finalizer or scaling down still works, and it stops the creates that were already in flight.
 */
export function sheddingPlugin(pressure: Pressure): AdmissionPlugin {
  const isAllowed = (write: AdmissionAttributes): boolean => {
    const level = pressure.level();
    if (level === 'none') return true;
    const isEssential =
      isLease(write) || (write.oldObject !== undefined && (level === 'high' || isTerminating(write.oldObject)));
    return heapBytes(write.object) - heapBytes(write.oldObject) <= (isEssential ? growthBytesMax : 0);
  };
  return {
    name: 'MemoryPressure',
    handles: (operation, target) => operation === 'UPDATE' || (operation === 'CREATE' && storesObject(target)),
    validate: (write) => (isAllowed(write) ? Promise.resolve() : Promise.reject(memoryExhausted())),
  };
}
