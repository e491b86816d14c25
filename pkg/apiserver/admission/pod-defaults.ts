import { at } from '../../api/behavior.ts';
import { notSupported } from '../../api/field-errors.ts';
import { withSpec } from '../../api/strategy.ts';
import { jsonObjects, type JsonObject } from '../../base/json.ts';
import type { Container, Node, Toleration } from '../../generated/types/core-v1.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { aggregateTexts, forResource, objectOf, podOf, forbid } from './plugin.ts';
import { isListed, searched } from '../../api/list-search.ts';

export interface TolerationDefaults {
  /** --default-not-ready-toleration-seconds */
  readonly notReadySeconds: number;
  /** --default-unreachable-toleration-seconds */
  readonly unreachableSeconds: number;
}

/** Adds tolerations so that a pod stays for a while on a node that is unready or unreachable, unless it has its own. */
export function defaultTolerationSeconds({ notReadySeconds, unreachableSeconds }: TolerationDefaults): AdmissionPlugin {
  const wanted = [
    ['node.kubernetes.io/not-ready', notReadySeconds],
    ['node.kubernetes.io/unreachable', unreachableSeconds],
  ] as const;
  return {
    name: 'DefaultTolerationSeconds',
    handles: forResource(['CREATE', 'UPDATE'], '', 'pods'),
    mutate: ({ object }) => {
      const own = podOf(object).spec.tolerations ?? [];
      const missing = wanted.filter(([key]) => !searched(own).some((toleration) => covers(toleration, key)));
      if (missing.length === 0) return Promise.resolve(object);
      const added = missing.map(
        ([key, tolerationSeconds]): Toleration => ({ key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds }),
      );
      return Promise.resolve(withSpec(object, { tolerations: [...own, ...added] }));
    },
  };
}

function covers({ key = '', effect }: Toleration, wanted: string): boolean {
  return (
    (key === wanted || key === '') && (effect === undefined || (effect as string) === '' || effect === 'NoExecute')
  );
}

const containerLists = ['initContainers', 'containers'] as const;

function imagesOf(object: JsonObject | undefined): readonly string[] {
  return containerLists.flatMap((list) =>
    jsonObjects(at(object, 'spec', list)).map((container) => String(container['image'])),
  );
}

/** An update that keeps the images cannot change the pull policy, and does not need to: the images have been pulled. */
function hasNewImage({ object, oldObject }: Pick<AdmissionAttributes, 'object' | 'oldObject'>): boolean {
  const before = imagesOf(oldObject);
  return oldObject === undefined || imagesOf(object).some((image) => !isListed(before, image));
}

/**
 * Sets the pull policy of every container to Always, so that no pod can use an image from the node's cache without
 * credentials for it.
 */
export const alwaysPullImages: AdmissionPlugin = {
  name: 'AlwaysPullImages',
  handles: forResource(['CREATE', 'UPDATE'], '', 'pods'),
  mutate: (attributes) => {
    if (!hasNewImage(attributes)) return Promise.resolve(attributes.object);
    const { spec } = podOf(attributes.object);
    const pull = (container: Container): Container => ({ ...container, imagePullPolicy: 'Always' });
    const volumes = spec.volumes?.map((volume) =>
      volume.image === undefined ? volume : { ...volume, image: { ...volume.image, pullPolicy: 'Always' } },
    );
    return Promise.resolve(
      withSpec(attributes.object, {
        containers: (spec.containers ?? []).map(pull),
        ...(spec.initContainers === undefined ? {} : { initContainers: spec.initContainers.map(pull) }),
        ...(volumes === undefined ? {} : { volumes }),
      }),
    );
  },
  // A webhook may have changed the policy after `mutate`.
  validate: (attributes) => {
    const problems = hasNewImage(attributes)
      ? containerLists.flatMap((list) =>
          jsonObjects(at(attributes.object, 'spec', list)).flatMap((container, index) =>
            container['imagePullPolicy'] === 'Always'
              ? []
              : [
                  notSupported(`spec.${list}[${String(index)}].imagePullPolicy`, container['imagePullPolicy'], [
                    'Always',
                  ]),
                ],
          ),
        )
      : [];
    return problems.length === 0
      ? Promise.resolve()
      : Promise.reject(
          forbid(attributes, aggregateTexts(problems.map(({ field, message }) => `${field}: ${message}`))),
        );
  },
};

const notReadyTaint = { key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' } as const;

/**
 * Creates nodes with the not-ready taint, so that no pod is scheduled there before the node lifecycle controller has
 * checked the node.
 */
export const taintNodesByCondition: AdmissionPlugin = {
  name: 'TaintNodesByCondition',
  handles: forResource(['CREATE'], '', 'nodes'),
  mutate: ({ object }): Promise<JsonObject> => {
    const node = object as Node;
    const taints = node.spec?.taints ?? [];
    if (taints.some((taint) => taint.key === notReadyTaint.key && taint.effect === notReadyTaint.effect))
      return Promise.resolve(object);
    return Promise.resolve(objectOf({ ...node, spec: { ...node.spec, taints: [...taints, notReadyTaint] } } as never));
  },
};
