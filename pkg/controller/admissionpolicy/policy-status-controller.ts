import { customVersions, typeCheck } from '../../api/kinds/admissionregistration/type-check.ts';
import type { JsonObject } from '../../base/json.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { validatingAdmissionPolicies } from '../../client/resources.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';

/**
 * Type-checks the CEL expressions of every ValidatingAdmissionPolicy against the kinds it matches and writes the
 * warnings to its status. The API server enforces the policy either way. A policy that is older than the
 * CustomResourceDefinition of a kind is checked against that kind when it is changed, as in upstream.
 */
export const policyStatusController: ControllerFactory = (context) => {
  const informer = context.informers.informer(validatingAdmissionPolicies);
  /** Undefined if the group version is not served. */
  const published = (version: string, signal: AbortSignal): Promise<JsonObject | undefined> =>
    readOrUndefined(context.client.raw<JsonObject>('GET', `/openapi/v3/apis/${version}`, undefined, { signal }));
  const loop = new ControllerLoop(context, {
    name: 'validatingadmissionpolicy-status-controller',
    waitFor: [informer],
    reconcile: async (name, signal) => {
      const policy = informer.get(name);
      const generation = policy?.metadata.generation ?? 0;
      if (policy === undefined || generation <= (policy.status?.observedGeneration ?? 0)) return;
      const documents = new Map<string, JsonObject>();
      for (const version of customVersions(policy)) {
        const document = await published(version, signal);
        if (document !== undefined) documents.set(version, document);
      }
      const warnings = typeCheck(policy, documents, context.features.version);
      const status = {
        observedGeneration: generation,
        typeChecking: warnings.length === 0 ? {} : { expressionWarnings: warnings },
      };
      await context.client.patch(
        validatingAdmissionPolicies,
        { name },
        {
          type: 'apply',
          subresource: 'status',
          fieldManager: 'validatingadmissionpolicy-status',
          force: true,
          body: {
            apiVersion: 'admissionregistration.k8s.io/v1',
            kind: 'ValidatingAdmissionPolicy',
            metadata: { name, uid: policy.metadata.uid },
            status,
          },
        },
        { signal },
      );
    },
  });
  enqueueChanges(informer, loop.queue, (policy) => policy.metadata.name);
  return loop;
};
