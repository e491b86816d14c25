import { at } from '../../api/behavior.ts';
import { podReferences, secretSources, type PodReferenceKind } from '../../api/pod-references.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import type { Stored } from '../storage/storage.ts';

export type GraphKind =
  PodReferenceKind | 'pod' | 'pv' | 'volumeattachment' | 'resourceslice' | 'podcertificaterequest';

function vertex(kind: GraphKind, namespace: string, name: string): string {
  return `${kind}/${namespace}/${name}`;
}

interface PodEdges {
  readonly node: string;
  readonly targets: readonly string[];
}

interface VolumeEdges {
  readonly claim: string | undefined;
  readonly secrets: readonly string[];
}

/**
 * The objects that each node may read: its pods, the objects in their specs, the volumes of their claims, and the
 * secrets of those volumes. Counts references per node, so that an object remains readable until the last pod that
 * refers to it is gone.
 */
export class NodeGraph {
  /** node -> vertex -> number of pods there that refer to it. In the other order, each pod would need a map. */
  readonly #reach = new Map<string, Map<string, number>>();
  readonly #volumes = new Map<string, VolumeEdges>();
  /** secret vertex -> volumes that refer to it */
  readonly #volumesOfSecret = new Map<string, Set<string>>();

  reaches(node: string, kind: GraphKind, namespace: string, name: string): boolean {
    if (kind === 'pv') return this.#volumeReached(node, name);
    const key = vertex(kind, namespace, name);
    if (this.#reach.get(node)?.has(key) === true) return true;
    if (kind !== 'secret') return false;
    return [...(this.#volumesOfSecret.get(key) ?? [])].some((volume) => this.#volumeReached(node, volume));
  }

  changePod(current: Stored | undefined, previous: Stored | undefined): void {
    const added = current && podEdges(current);
    const removed = previous && podEdges(previous);
    if (added !== undefined) this.#count(added, 1);
    if (removed !== undefined) this.#count(removed, -1);
  }

  changeVolume(current: Stored | undefined, previous: Stored | undefined): void {
    if (previous !== undefined) {
      for (const secret of this.#volumes.get(previous.key.name)?.secrets ?? [])
        this.#volumesOfSecret.get(secret)?.delete(previous.key.name);
      this.#volumes.delete(previous.key.name);
    }
    if (current === undefined) return;
    const edges = volumeEdges(current.object);
    this.#volumes.set(current.key.name, edges);
    for (const secret of edges.secrets) {
      const volumes = this.#volumesOfSecret.get(secret) ?? new Set();
      this.#volumesOfSecret.set(secret, volumes.add(current.key.name));
    }
  }

  changeAttachment(current: Stored | undefined, previous: Stored | undefined): void {
    this.#changeOwned('volumeattachment', current, previous);
  }

  changeSlice(current: Stored | undefined, previous: Stored | undefined): void {
    this.#changeOwned('resourceslice', current, previous);
  }

  changeCertificateRequest(current: Stored | undefined, previous: Stored | undefined): void {
    this.#changeOwned('podcertificaterequest', current, previous);
  }

  /** Objects that name their node. */
  #changeOwned(kind: GraphKind, current: Stored | undefined, previous: Stored | undefined): void {
    for (const [stored, step] of [
      [current, 1],
      [previous, -1],
    ] as const) {
      const node = at(stored?.object, 'spec', 'nodeName');
      if (stored !== undefined && typeof node === 'string')
        this.#count({ node, targets: [vertex(kind, stored.key.namespace, stored.key.name)] }, step);
    }
  }

  #volumeReached(node: string, volume: string): boolean {
    const claim = this.#volumes.get(volume)?.claim;
    return claim !== undefined && this.#reach.get(node)?.has(claim) === true;
  }

  #count({ node, targets }: PodEdges, step: 1 | -1): void {
    const counts = this.#reach.get(node) ?? new Map<string, number>();
    for (const target of targets) {
      const count = (counts.get(target) ?? 0) + step;
      if (count > 0) counts.set(target, count);
      else counts.delete(target);
    }
    if (counts.size > 0) this.#reach.set(node, counts);
    else this.#reach.delete(node);
  }
}

function podEdges({ key, object }: Stored): PodEdges | undefined {
  const node = at(object, 'spec', 'nodeName');
  if (typeof node !== 'string' || node === '') return undefined;
  const pod = vertex('pod', key.namespace, key.name);
  // The kubelet writes mirror pods itself, so their references must not give it permissions.
  if (at(object, 'metadata', 'annotations', 'kubernetes.io/config.mirror') !== undefined)
    return { node, targets: [pod] };
  const references = podReferences(object);
  const targets = references.map(([kind, name]) => vertex(kind, key.namespace, name));
  return { node, targets: [...new Set([pod, ...targets])] };
}

const volumeSecretFields = [
  'secretRef',
  'nodePublishSecretRef',
  'nodeStageSecretRef',
  'controllerPublishSecretRef',
  'controllerExpandSecretRef',
  'nodeExpandSecretRef',
];

function volumeEdges(volume: JsonObject): VolumeEdges {
  const claim = at(volume, 'spec', 'claimRef');
  const claimNamespace = isJsonObject(claim) ? String(claim['namespace'] ?? '') : '';
  const spec = at(volume, 'spec');
  const secrets: string[] = [];
  for (const source of secretSources) {
    for (const field of volumeSecretFields) {
      const reference = at(spec, source, field);
      if (!isJsonObject(reference) || typeof reference['name'] !== 'string') continue;
      secrets.push(
        vertex(
          'secret',
          typeof reference['namespace'] === 'string' ? reference['namespace'] : claimNamespace,
          reference['name'],
        ),
      );
    }
  }
  const azure = at(spec, 'azureFile', 'secretName');
  if (typeof azure === 'string')
    secrets.push(vertex('secret', String(at(spec, 'azureFile', 'secretNamespace') ?? claimNamespace), azure));
  return { claim: isJsonObject(claim) ? vertex('pvc', claimNamespace, String(claim['name'])) : undefined, secrets };
}
