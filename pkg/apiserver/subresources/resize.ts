import { resizedSpec, validatePodResize } from '../../api/kinds/core/pod-resize.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { JsonObject } from '../../base/json.ts';
import { validatePart } from '../objects/write-steps.ts';
import { withNewSpec } from './ephemeral-containers.ts';
import { partOfObject } from './partial-update.ts';
import type { Subresource } from './subresource.ts';
import type { Features } from '../../api/features/features.ts';

const podOf = (object: JsonObject): Pod => object as Pod;

/** Returns pods/resize, which changes the CPU and memory of running pods. */
export function resizeSubresource(features: Features): Subresource {
  return partOfObject({
    prepare: (object, old) => withNewSpec(object, old, resizedSpec(podOf(object), podOf(old), features), features),
    validate: (served, object, old) => {
      validatePart(served, object, old, (next, before) => validatePodResize(podOf(next), podOf(before), features));
    },
  });
}
