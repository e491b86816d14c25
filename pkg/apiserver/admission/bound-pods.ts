import { at } from '../../api/behavior.ts';
import { memoryVolumeLimits } from '../../api/memory-volumes.ts';
import { isSidecar } from '../../api/pod.ts';
import { compareQuantities, quantityToInteger, quantityToMilli } from '../../api/quantity.ts';
import { podRequests } from '../../api/resources.ts';
import { isJsonObject, type JsonObject, textsOf } from '../../base/json.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { forResource, podOf, forbid } from './plugin.ts';
import { withMetadata } from '../../api/strategy.ts';
import { sameMeaning } from '../../api/same-meaning.ts';

type Deps = Pick<ServerDeps, 'storage'>;

async function nodeNamed({ storage }: Deps, name: string): Promise<JsonObject | undefined> {
  return (await storage.get(storedAt('', 'nodes'), { namespace: '', name }, { match: 'any' }))?.object;
}

/**
 * Returns the pod and its node when the update changes the spec of a scheduled pod; undefined when there is nothing to
 * check.
 */
function changed({
  object,
  oldObject,
}: AdmissionAttributes): { readonly pod: Pod; readonly old: Pod; readonly nodeName: string } | undefined {
  if (object === undefined || oldObject === undefined) return undefined;
  const nodeName = at(object, 'spec', 'nodeName');
  if (
    typeof nodeName !== 'string' ||
    nodeName === '' ||
    at(object, 'metadata', 'generation') === at(oldObject, 'metadata', 'generation')
  )
    return undefined;
  return { pod: podOf(object), old: podOf(oldObject), nodeName };
}

/** Rejects resizing a pod beyond the allocatable resources of its node, or on a node that does not support it. */
export function podResizeValidator(deps: Deps): AdmissionPlugin {
  return {
    name: 'PodResizeValidator',
    handles: forResource(['UPDATE'], '', 'pods/resize'),
    validate: async (attributes) => {
      const about = changed(attributes);
      if (about === undefined) return;
      const { pod, nodeName } = about;
      const node = await nodeNamed(deps, nodeName);
      if (node === undefined) throw forbid(attributes, `node "${nodeName}" not found`);
      const system = at(node, 'metadata', 'labels', 'kubernetes.io/os');
      if (typeof system === 'string' && system !== 'linux')
        throw forbid(attributes, `pod resize is only supported on linux nodes, node "${nodeName}" is "${system}"`, [
          { reason: 'UnsupportedPlatform' },
        ]);
      const requests = podRequests(pod);
      const has = (name: string): string => String(at(node, 'status', 'allocatable', name) ?? '0');
      const [cpu, memory] = [requests['cpu'] ?? '0', requests['memory'] ?? '0'];
      const short = [
        ...(compareQuantities(cpu, has('cpu')) > 0
          ? [`cpu, requested: ${String(quantityToMilli(cpu))}, allocatable: ${String(quantityToMilli(has('cpu')))}`]
          : []),
        ...(compareQuantities(memory, has('memory')) > 0
          ? [
              `memory, requested: ${String(quantityToInteger(memory))}, allocatable: ${String(quantityToInteger(has('memory')))}`,
            ]
          : []),
      ];
      if (short.length > 0)
        throw forbid(attributes, `node didn't have enough allocatable resources: ${short.join('; ')}`, [
          { reason: 'NodeCapacity' },
        ]);
    },
  };
}

const isSet = (value: object | undefined): boolean => value !== undefined && Object.keys(value).length > 0;

/** The node features that an update needs, by the names under which nodes declare them. */
const updateFeatures: readonly { readonly name: string; readonly needed: (old: Pod, next: Pod) => boolean }[] = [
  {
    name: 'InPlacePodLevelResourcesVerticalScaling',
    needed: (old, next) =>
      (isSet(old.spec.resources) || isSet(next.spec.resources)) &&
      !sameMeaning(old.spec.resources, next.spec.resources),
  },
  {
    name: 'InPlacePodVerticalScalingInitContainers',
    needed: (old, next) =>
      (old.spec.initContainers ?? []).some(
        (container, index) =>
          !isSidecar(container) && !sameMeaning(container.resources, next.spec.initContainers?.[index]?.resources),
      ),
  },
  {
    name: 'InPlacePodVerticalScalingMemoryBackedVolumes',
    needed: (old, next) => !sameMeaning(memoryVolumeLimits(old.spec), memoryVolumeLimits(next.spec)),
  },
];

/** Rejects an update of a running pod when its node has not declared support for that change. */
export function nodeDeclaredFeatureValidator(deps: Deps): AdmissionPlugin {
  return {
    name: 'NodeDeclaredFeatureValidator',
    handles: forResource(['UPDATE'], '', 'pods', 'pods/resize'),
    validate: async (attributes) => {
      const about = changed(attributes);
      const needed =
        about === undefined
          ? []
          : updateFeatures.filter((feature) => feature.needed(about.old, about.pod)).map(({ name }) => name);
      if (about === undefined || needed.length === 0) return;
      const node = await nodeNamed(deps, about.nodeName);
      if (node === undefined) throw forbid(attributes, `node "${about.nodeName}" not found`);
      const declared = textsOf(at(node, 'status', 'declaredFeatures'));
      const missing = needed.filter((name) => !declared.includes(name));
      if (missing.length > 0)
        throw forbid(
          attributes,
          `pod update requires features ${missing.join(', ')} which are not available on node "${about.nodeName}"`,
        );
    },
  };
}

const topologyLabels = ['topology.kubernetes.io/zone', 'topology.kubernetes.io/region'];

/**
 * Copies the zone and the region of the node to the pod, with the binding or when the pod is created on a node. The
 * labels of the node override those of the client.
 */
export function podTopologyLabels(deps: Deps): AdmissionPlugin {
  return {
    name: 'PodTopologyLabels',
    handles: forResource(['CREATE'], '', 'pods', 'pods/binding'),
    mutate: async ({ object, subresource }) => {
      if (subresource === 'binding' && at(object, 'target', 'kind') !== 'Node') return object;
      const nodeName = subresource === 'binding' ? at(object, 'target', 'name') : at(object, 'spec', 'nodeName');
      const node = typeof nodeName === 'string' && nodeName !== '' ? await nodeNamed(deps, nodeName) : undefined;
      const own = at(object, 'metadata', 'labels');
      const labels = isJsonObject(own) ? own : {};
      const added = topologyLabels.flatMap((key) => {
        const value = at(node, 'metadata', 'labels', key);
        return typeof value === 'string' ? [[key, value] as const] : [];
      });
      return added.length === 0
        ? object
        : withMetadata(object, { labels: { ...labels, ...Object.fromEntries(added) } });
    },
  };
}
