import { featuresOfVersion } from '../../../api/features/features-of-version.ts';
import { definitionOf } from '../../../api/kinds/apiextensions/definition.ts';
import type { ResourceTable } from '../../../apiserver/resources/served-resource.ts';
import { withDataVersion } from '../../../apiserver/storage/data-version.ts';
import type { Clock } from '../../../base/clock.ts';
import type { JsonObject } from '../../../base/json.ts';
import {
  kubernetesVersions,
  minorOf,
  newestKubernetesVersion,
  oldestKubernetesVersion,
  type KubernetesVersion,
} from '../../../base/kubernetes-version.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { discoverResources, type ListedResource } from '../../../client/discovery.ts';
import { apiVersionOf, type ApiObject } from '../../../client/resource.ts';
import { qualifiedResource } from '../../../apiserver/contracts/stored-resources.ts';
import { builtInResources } from '../../../libraries/saved-state/saved-state.ts';
import { stateOfObjects } from '../../../libraries/saved-state/state-of-objects.ts';
import type { Snapshot } from '../../../libraries/embedded/core-types.ts';
import { copiedKinds, webhookKinds } from './copied-kinds.ts';
import { CopyError } from './copy-error.ts';
import { type Listed, listObjects } from './list-objects.ts';
import { parameterizedBindings } from './policy-parameters.ts';

/** The number of custom resources to list concurrently. A cluster may have hundreds of CRDs. */
const customAtOnce = 16;

export interface ClusterCopy {
  readonly snapshot: Snapshot;
  /** One note for each resource that could not be read, with its effect on the result. */
  readonly gaps: readonly string[];
  /** The resources whose objects are in the copy, such as deployments.apps. */
  readonly resources: ReadonlySet<string>;
  /** Names of webhooks that the real cluster would call. */
  readonly webhooks: readonly string[];
}

/** An API version that is never served, so the garbage collector keeps objects with such an owner. */
const elsewhere = 'elsewhere/v1';

/**
 * Protects objects whose owners were not copied from garbage collection. Also drops the managed fields of pods, which
 * are most of their size and are not used by controllers.
 */
function prepared(object: ApiObject, uids: ReadonlySet<string>): JsonObject {
  const { managedFields, ownerReferences, ...metadata } = object.metadata;
  const owners = ownerReferences?.map((owner) => (uids.has(owner.uid) ? owner : { ...owner, apiVersion: elsewhere }));
  return {
    ...object,
    metadata: {
      ...metadata,
      ...(owners !== undefined && { ownerReferences: owners }),
      ...(managedFields !== undefined && object.kind !== 'Pod' && { managedFields }),
    },
  };
}

class Copier {
  readonly listed = new Set<string>();
  readonly #source: { readonly client: ApiClient; readonly clock: Clock };
  readonly #signal: AbortSignal;
  readonly #served: readonly ListedResource[];
  readonly #known: ResourceTable;
  readonly #gaps: string[] = [];
  constructor(
    client: ApiClient,
    clock: Clock,
    served: readonly ListedResource[],
    known: ResourceTable,
    signal: AbortSignal,
  ) {
    this.#known = known;
    this.#source = { client, clock };
    this.#served = served;
    this.#signal = signal;
  }

  get gaps(): readonly string[] {
    return this.#gaps;
  }

  async #list(resource: ListedResource): Promise<Listed> {
    const list = await listObjects(this.#source, resource, this.#signal);
    if (list.kind === 'listed') this.listed.add(qualifiedResource(resource.group, resource.plural));
    return list;
  }

  /** Returns the resource in a version that both API servers serve, or undefined if there is none. */
  #resource(name: string): ListedResource | undefined {
    return this.#served.find(
      (row) =>
        qualifiedResource(row.group, row.plural) === name &&
        this.#known.ofVersion(apiVersionOf(row))?.some(({ kind }) => kind === row.kind),
    );
  }

  async builtIn(): Promise<readonly ApiObject[]> {
    const lists = new Map(
      await Promise.all(
        copiedKinds.map(async ({ name }): Promise<readonly [string, Listed]> => {
          const resource = this.#resource(name);
          if (resource === undefined) return [name, { kind: 'listed', objects: [] }];
          return [name, await this.#list(resource)];
        }),
      ),
    );
    return copiedKinds.flatMap(({ name, without, needs }) => {
      const list = lists.get(name);
      if (list?.kind === 'denied') {
        if (without === undefined) throw new CopyError(`cannot simulate without listing ${name}: ${list.reason}`);
        this.#gaps.push(`${name} cannot be read: ${without}`);
      }
      const isUseless = needs !== undefined && lists.get(needs)?.kind === 'denied';
      return list?.kind === 'listed' && !isUseless ? list.objects : [];
    });
  }

  /** Lists custom resources in their storage version, because conversion webhooks are not called. */
  async custom(definitions: readonly ApiObject[]): Promise<readonly ApiObject[]> {
    const resources = definitions.flatMap((object) => {
      const { group, requested, versions } = definitionOf(object as unknown as JsonObject);
      const stored = versions.find(({ storage }) => storage)?.name;
      const rows = this.#served.filter((row) => row.group === group && row.plural === requested.plural);
      const found = rows.find(({ version }) => version === stored) ?? rows[0];
      return found === undefined || found.plural === 'secrets' ? [] : [found];
    });
    const objects: ApiObject[] = [];
    const left = resources.values();
    const work = async (): Promise<void> => {
      for (const resource of left) {
        const list = await this.#list(resource);
        if (list.kind === 'listed') objects.push(...list.objects);
        else this.#gaps.push(`${qualifiedResource(resource.group, resource.plural)} cannot be read: ${list.reason}`);
      }
    };
    await Promise.all(Array.from({ length: customAtOnce }, work));
    return objects;
  }

  /** Adds the parameters of admission policies, and drops the bindings whose parameters cannot be read. */
  async withParameters(objects: readonly ApiObject[]): Promise<readonly ApiObject[]> {
    const all = new Set(objects);
    for (const [binding, { apiVersion, kind }] of parameterizedBindings(objects)) {
      const resource = this.#served.find((row) => apiVersionOf(row) === apiVersion && row.kind === kind);
      // The policy fails in the same way in the cluster.
      if (resource === undefined) continue;
      const name = qualifiedResource(resource.group, resource.plural);
      if (this.listed.has(name)) continue;
      const list = resource.plural === 'secrets' ? undefined : await this.#list(resource);
      if (list?.kind === 'listed') for (const parameter of list.objects) all.add(parameter);
      else {
        all.delete(binding);
        this.#gaps.push(`${binding.kind} ${binding.metadata.name} is ignored: its parameters (${name}) were not read`);
      }
    }
    return [...all];
  }

  async webhooks(): Promise<readonly string[]> {
    const lists = await Promise.all(
      webhookKinds.map(async (name) => {
        const resource = this.#resource(name);
        const list = resource === undefined ? undefined : await this.#list(resource);
        if (list?.kind === 'denied') this.#gaps.push(`${name} cannot be read: webhooks may reject or change pods`);
        return list?.kind === 'listed' ? list.objects : [];
      }),
    );
    return lists.flat().map(({ metadata }) => metadata.name ?? '');
  }
}

/** Returns the latest supported version that is not later than the cluster's, or else the default. */
async function closestVersion(client: ApiClient, signal: AbortSignal): Promise<KubernetesVersion> {
  // A cluster may deny access to /version. Other failures are reported by discovery.
  const reported = await client
    .raw<{ readonly minor?: string }>('GET', '/version', undefined, { signal })
    .catch(() => undefined);
  // Managed clusters report a minor version such as "37+".
  const minor = Number.parseInt(reported?.minor ?? '', 10);
  return (
    kubernetesVersions.findLast((version) => minorOf(version) <= minor) ??
    (Number.isNaN(minor) ? newestKubernetesVersion : oldestKubernetesVersion)
  );
}

/** Copies the objects that affect scheduling. Rejects with CopyError if a required resource cannot be read. */
export async function copyCluster(client: ApiClient, clock: Clock, signal: AbortSignal): Promise<ClusterCopy> {
  const [{ resources, failed }, version] = await Promise.all([
    discoverResources(client, { signal }),
    closestVersion(client, signal),
  ]);
  const known = builtInResources(featuresOfVersion(version));
  const missing = failed.find((apiVersion) => known.ofVersion(apiVersion) !== undefined);
  if (missing !== undefined) throw new CopyError(`cannot simulate: API discovery failed for ${missing}`);
  const copier = new Copier(client, clock, resources, known, signal);
  const [builtIn, webhooks] = await Promise.all([copier.builtIn(), copier.webhooks()]);
  const custom = await copier.custom(builtIn.filter(({ kind }) => kind === 'CustomResourceDefinition'));
  const objects = await copier.withParameters([...builtIn, ...custom]);
  const uids = new Set(objects.map(({ metadata }) => metadata.uid ?? ''));
  const { snapshot, leftOut } = stateOfObjects(
    objects.map((object) => prepared(object, uids)),
    clock.nowMs(),
    false,
    known.features,
  );
  return {
    snapshot: withDataVersion(snapshot, version),
    resources: copier.listed,
    gaps: [...copier.gaps, ...leftOut.map((line) => `left out: ${line}`)],
    webhooks,
  };
}
