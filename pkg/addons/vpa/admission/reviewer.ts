import { formatFieldError } from '../../../api/field-errors.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Logger } from '../../../base/log.ts';
import type { AdmissionRequest, AdmissionResponse } from '../../../generated/types/admission-v1.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { autoscalerOf, type Owners } from '../owners.ts';
import { recommendedResources, type ContainerBounds } from '../pod-resources.ts';
import { updateModeOf } from '../policy.ts';
import type { VerticalPodAutoscaler } from '../types.ts';
import { podPatch, type PatchOperation } from './pod-patch.ts';
import { autoscalerErrors, autoscalerWarnings } from './validate.ts';

export interface ReviewerDependencies {
  readonly autoscalersIn: (namespace: string) => readonly VerticalPodAutoscaler[];
  readonly boundsIn: (namespace: string) => ContainerBounds;
  readonly owners: Owners;
  readonly logger: Logger;
}

/** Shorter than the API server's webhook timeout. */
const deadlineMs = 4_000;

/** Handles admission reviews: applies recommendations to new pods and rejects invalid autoscalers. */
export class Reviewer {
  readonly #deps: ReviewerDependencies;
  constructor(deps: ReviewerDependencies) {
    this.#deps = deps;
  }

  async review(request: AdmissionRequest): Promise<AdmissionResponse> {
    const { uid, resource } = request;
    if (resource?.resource === 'verticalpodautoscalers') return this.#reviewAutoscaler(request);
    if (resource?.resource !== 'pods' || request.operation !== 'CREATE') return { uid, allowed: true };
    try {
      const patch = await this.#patchFor(request.object as Pod, request.namespace ?? '');
      if (patch.length === 0) return { uid, allowed: true };
      return {
        uid,
        allowed: true,
        patchType: 'JSONPatch',
        patch: Buffer.from(JSON.stringify(patch)).toString('base64'),
      };
    } catch (err) {
      // Admitting the pod with its original resources is better than rejecting it.
      this.#deps.logger.warn(
        { namespace: request.namespace, pod: request.name, cause: errorMessage(err) },
        'admitting pod without its recommendation',
      );
      return { uid, allowed: true };
    }
  }

  async #patchFor(pod: Pod, namespace: string): Promise<readonly PatchOperation[]> {
    const autoscalers = this.#deps.autoscalersIn(namespace);
    if (autoscalers.length === 0) return [];
    const autoscaler = autoscalerOf(autoscalers, await this.#deps.owners.topOf(pod, namespace, { deadlineMs }));
    if (autoscaler === undefined || updateModeOf(autoscaler) === 'Off') return [];
    const wanted = recommendedResources(pod, autoscaler, this.#deps.boundsIn(namespace));
    return podPatch(pod, autoscaler.metadata.name ?? '', wanted);
  }

  #reviewAutoscaler({ uid, object, operation, name = '' }: AdmissionRequest): AdmissionResponse {
    const autoscaler = object as VerticalPodAutoscaler | undefined;
    // An object that is being deleted must remain updatable, even if it is no longer valid.
    if (operation === 'DELETE' || autoscaler === undefined || autoscaler.metadata.deletionTimestamp !== undefined)
      return { uid, allowed: true };
    const errors = autoscalerErrors(autoscaler).map(formatFieldError);
    const warnings = autoscalerWarnings(autoscaler);
    if (errors.length === 0) return { uid, allowed: true, ...(warnings.length > 0 && { warnings }) };
    const which = `VerticalPodAutoscaler.autoscaling.k8s.io "${name || (autoscaler.metadata.name ?? '')}"`;
    const message = `${which} is invalid: ${errors.length === 1 ? errors.join('') : `[${errors.join(', ')}]`}`;
    return { uid, allowed: false, status: { code: 422, reason: 'Invalid', status: 'Failure', message } as never };
  }
}
