import { isGatewayService } from '../../../api/published-ports.ts';
import { sameJson } from '../../../base/same-json.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode, ignoreCodes } from '../../../client/client-error.ts';
import { patchUnchanged } from '../../../client/patch-unchanged.ts';
import type { Resource } from '../../../client/resource.ts';
import { services } from '../../../client/resources.ts';
import { tryAll, tryEach } from '../../../client/try-each.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import { writeStatuses } from '../cluster/write-status.ts';
import type { PlannedService } from './gateway-services.ts';
import type { GatewayPlan } from './plan-gateways.ts';
import { backendTlsPolicies, gatewayClasses, gateways } from './types.ts';

/** Applies the plan to the API server: first the Services of Gateways, then the status of each object. */
export async function publishPlan(
  client: ApiClient,
  plan: GatewayPlan,
  existing: readonly Service[],
  signal: AbortSignal,
  policyKind: Resource = backendTlsPolicies,
): Promise<void> {
  const { present, failure } = await syncServices(client, plan.services, existing, signal);
  await publishStatuses(client, plan, present, policyKind, signal);
  if (failure !== undefined) throw failure as Error;
}

async function publishStatuses(
  client: ApiClient,
  plan: GatewayPlan,
  present: readonly Service[],
  policyKind: Resource,
  signal: AbortSignal,
): Promise<void> {
  const rows = [
    ...plan.classes.map((row) => ({ ...row, resource: gatewayClasses as Resource })),
    ...plan.gateways(present).map((row) => ({ ...row, resource: gateways as Resource })),
    ...plan.tlsPolicies.map((row) => ({ ...row, resource: policyKind })),
    ...plan.routes,
  ];
  await writeStatuses(client, rows, signal);
}

/** Creates, updates and deletes the Services of Gateways. Returns the resulting Services. */
export async function ensureServices(
  client: ApiClient,
  planned: readonly PlannedService[],
  existing: readonly Service[],
  signal: AbortSignal,
): Promise<readonly Service[]> {
  const { present, failure } = await syncServices(client, planned, existing, signal);
  if (failure !== undefined) throw failure as Error;
  return present;
}

/** Tries every Service. Returns those that exist afterwards, and the first failure. */
async function syncServices(
  client: ApiClient,
  planned: readonly PlannedService[],
  existing: readonly Service[],
  signal: AbortSignal,
): Promise<{ readonly present: readonly Service[]; readonly failure: unknown }> {
  const present = new Map(existing.filter(isGatewayService).map((service) => [service.metadata.name, service]));
  const wanted = new Set(planned.map(({ service }) => service.metadata.name));
  const ensure = async ({ service }: PlannedService): Promise<void> => {
    const { name } = service.metadata;
    const former = present.get(name);
    if (former === undefined) present.set(name, await createService(client, service, signal));
    else if (!isSameService(former, service)) {
      // Use null, because a merge patch keeps omitted fields.
      const spec = { ...service.spec, loadBalancerIP: service.spec.loadBalancerIP ?? null };
      present.set(name, await patchUnchanged(client, services, former, { metadata: service.metadata, spec }, signal));
    }
  };
  const prune = async ({ metadata: { name = '', namespace, uid } }: Service): Promise<void> => {
    if (wanted.has(name)) return;
    await client
      .delete(services, { name, namespace }, { preconditions: { uid } }, { signal })
      .catch(ignoreCodes('notFound'));
    present.delete(name);
  };
  const failure = await tryAll(
    () => tryEach(planned, ensure),
    () => tryEach(present.values(), prune),
  ).catch((err: unknown) => err);
  return { present: [...present.values()], failure };
}

async function createService(
  client: ApiClient,
  service: PlannedService['service'],
  signal: AbortSignal,
): Promise<Service> {
  const { name = '', namespace } = service.metadata;
  try {
    return await client.create(services, service, { signal });
  } catch (err) {
    // The Service was just created and is not in the informer cache yet.
    if (!hasCode(err, 'alreadyExists')) throw err;
    const found = await client.get(services, { name, namespace }, { signal });
    // The address of a user's Service with this name does not lead to the Gateway.
    if (!isGatewayService(found)) throw err;
    return found;
  }
}

function isSameService({ metadata, spec }: Service, wanted: PlannedService['service']): boolean {
  const ports = (rows: Service['spec']['ports']): unknown =>
    rows?.map(({ name, port, targetPort }) => ({ name, port, targetPort }));
  const has = (all: Readonly<Record<string, string>> = {}, some: Readonly<Record<string, string>> = {}): boolean =>
    Object.entries(some).every(([key, value]) => all[key] === value);
  return (
    sameJson(ports(spec.ports), ports(wanted.spec.ports)) &&
    spec.loadBalancerIP === wanted.spec.loadBalancerIP &&
    has(metadata.labels, wanted.metadata.labels) &&
    has(metadata.annotations, wanted.metadata.annotations)
  );
}
