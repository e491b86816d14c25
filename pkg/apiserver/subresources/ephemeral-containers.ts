import { validatePod } from '../../api/kinds/core/pod-validation.ts';
import { podAnnotationUpdateErrors } from '../../api/kinds/core/pod-annotations.ts';
import { forbidden } from '../../api/field-errors.ts';
import { structDiff } from '../../api/struct-text.ts';
import type { FieldError } from '../../api/behavior.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { JsonObject } from '../../base/json.ts';
import { isMirrorPod } from '../../api/pod.ts';
import { validatePart } from '../objects/write-steps.ts';
import { setMeta } from '../contracts/object-meta.ts';
import { partOfObject } from './partial-update.ts';
import type { Subresource } from './subresource.ts';
import { searched } from '../../api/list-search.ts';
import type { Features } from '../../api/features/features.ts';
import { podOptions } from '../../api/kinds/core/pod-options.ts';
import { generationOf, keptMetadata } from '../../api/strategy.ts';
import { gatedFieldDropper } from '../../api/kinds/gated-fields.ts';
import { sameMeaning } from '../../api/same-meaning.ts';

/** Returns the old pod with the spec that a write to a subresource has given it, and with its generation. */
export function withNewSpec(object: JsonObject, old: JsonObject, spec: JsonObject, features: Features): JsonObject {
  const next = gatedFieldDropper('Pod', features)({ ...old, metadata: keptMetadata(object, old), spec }, old);
  return sameMeaning(next['spec'], old['spec']) ? next : setMeta(next, { generation: generationOf(old) + 1 });
}

/** Ephemeral containers can only be added, not changed or removed. */
function keptErrors({ spec }: Pod, old: Pod): readonly FieldError[] {
  return (old.spec.ephemeralContainers ?? []).flatMap((before) => {
    const same = searched(spec.ephemeralContainers)?.findLast(({ name }) => name === before.name);
    if (same === undefined)
      return [
        forbidden('spec.ephemeralContainers', `existing ephemeral containers "${before.name}" may not be removed\n`),
      ];
    return sameMeaning(same, before)
      ? []
      : [
          forbidden(
            'spec.ephemeralContainers',
            `existing ephemeral containers "${before.name}" may not be changed\n${structDiff('io.k8s.api.core.v1.EphemeralContainer', before, same)}`,
          ),
        ];
  });
}

function validateDebugged(pod: Pod, old: Pod, features: Features): readonly FieldError[] {
  if (isMirrorPod(old)) return [forbidden('[]', 'static pods do not support ephemeral containers')];
  return [
    ...validatePod(pod, podOptions(features, old.spec)),
    ...podAnnotationUpdateErrors(pod, old),
    ...keptErrors(pod, old),
  ];
}

export function ephemeralContainersSubresource(features: Features): Subresource {
  return partOfObject({
    prepare: (object, old) =>
      withNewSpec(
        object,
        old,
        {
          ...(old['spec'] as JsonObject),
          ephemeralContainers: (object['spec'] as JsonObject | undefined)?.['ephemeralContainers'],
        },
        features,
      ),
    validate: (served, object, old) => {
      validatePart(served, object, old, (next, before) => validateDebugged(next as Pod, before as Pod, features));
    },
  });
}
