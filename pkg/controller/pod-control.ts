import { errorMessage } from '../base/errors.ts';
import type { ApiClient } from '../client/api-client.ts';
import { hasCode, isNamespaceTerminating } from '../client/client-error.ts';
import type { EventRecorder } from '../client/event-recorder.ts';
import type { ApiObject, NewObject } from '../client/resource.ts';
import { pods } from '../client/resources.ts';
import type { Pod, PodSpec, PodTemplateSpec } from '../generated/types/core-v1.ts';
import type { OwnerReference } from '../generated/types/meta-v1.ts';

/** Returns the controller reference that marks an object as managed by `owner`. */
export function controllerReferenceTo(owner: ApiObject): OwnerReference {
  return {
    apiVersion: owner.apiVersion,
    kind: owner.kind,
    name: owner.metadata.name ?? '',
    uid: owner.metadata.uid ?? '',
    controller: true,
    blockOwnerDeletion: true,
  };
}

/**
 * Builds a pod from a template, owned by `owner`. The server generates its name unless `name` is given; generateName is
 * set in both cases.
 */
export function podFromTemplate(template: PodTemplateSpec, owner: ApiObject, name?: string): NewObject<Pod> {
  const { labels, annotations, finalizers } = template.metadata ?? {};
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      ...(name === undefined ? {} : { name }),
      generateName: `${owner.metadata.name ?? ''}-`,
      namespace: owner.metadata.namespace,
      ...(labels === undefined ? {} : { labels }),
      ...(annotations === undefined ? {} : { annotations }),
      ...(finalizers === undefined ? {} : { finalizers }),
      ownerReferences: [controllerReferenceTo(owner)],
    },
    spec: template.spec ?? ({} as PodSpec),
  };
}

/** Creates and deletes pods and records events on their owner, in upstream's wording. */
export class PodControl {
  readonly #client: ApiClient;
  readonly #events: EventRecorder;
  constructor(client: ApiClient, events: EventRecorder) {
    this.#client = client;
    this.#events = events;
  }

  async create(owner: ApiObject, pod: NewObject<Pod>, signal: AbortSignal): Promise<Pod> {
    try {
      const created = await this.#client.create(pods, pod, { signal });
      this.#events.record(owner, {
        type: 'Normal',
        reason: 'SuccessfulCreate',
        message: `Created pod: ${created.metadata.name}`,
      });
      return created;
    } catch (err) {
      if (!isNamespaceTerminating(err) && !signal.aborted)
        this.#events.record(owner, {
          type: 'Warning',
          reason: 'FailedCreate',
          message: `Error creating: ${errorMessage(err)}`,
        });
      throw err;
    }
  }

  /** Deletes a pod. Throws `notFound` or `conflict` without an event, since the pod is probably gone. */
  async delete(owner: ApiObject, pod: Pod, signal: AbortSignal): Promise<void> {
    const name = pod.metadata.name ?? '';
    try {
      await this.#client.delete(
        pods,
        { namespace: pod.metadata.namespace, name },
        { preconditions: { uid: pod.metadata.uid } },
        { signal },
      );
      this.#events.record(owner, { type: 'Normal', reason: 'SuccessfulDelete', message: `Deleted pod: ${name}` });
    } catch (err) {
      if (hasCode(err, 'notFound', 'conflict')) throw err;
      if (!signal.aborted)
        this.#events.record(owner, {
          type: 'Warning',
          reason: 'FailedDelete',
          message: `Error deleting: ${errorMessage(err)}`,
        });
      throw err;
    }
  }
}
