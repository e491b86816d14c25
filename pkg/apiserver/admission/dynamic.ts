import type { Runnable } from '../../base/lifecycle.ts';
import type { AdmissionPlugin } from '../contracts/admission-plugin.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { ServerDeps } from '../contracts/server-deps.ts';
import type { ResourceTable } from '../resources/served-resource.ts';
import type { WebhookClient } from '../webhook/webhook-client.ts';
import type { AdmissionSettings, WebhookPlugin } from './admission-config.ts';
import { Configurations } from './configurations.ts';
import type { AdmissionManifests } from './manifests/load-manifests.ts';
import { Mirrored } from './mirrored.ts';
import { mutatingPolicyOf, validatingPolicyOf } from './policy/configured-policy.ts';
import { MutatingPolicies } from './policy/mutating.ts';
import { PolicySource } from './policy/policy-source.ts';
import { ValidatingPolicies } from './policy/validating.ts';
import type { WebhookCallDeps } from './webhook/call-webhook.ts';
import { webhooksOf } from './webhook/configured-webhook.ts';
import { MutatingWebhooks } from './webhook/mutating.ts';
import { inStaticOrder } from './webhook/static-order.ts';
import { ValidatingWebhooks } from './webhook/validating.ts';

export interface DynamicAdmission {
  readonly plugins: readonly AdmissionPlugin[];
  /** The services that follow the configuration objects. */
  readonly services: readonly Runnable[];
  /** Resolves when all configurations have been read. */
  waitForSync(): Promise<void>;
}

export interface DynamicParts {
  readonly table: ResourceTable;
  readonly authorizer: Authorizer;
  readonly client: Pick<WebhookClient, 'call'>;
  readonly manifests?: AdmissionManifests;
  readonly webhookUsers?: AdmissionSettings['webhookUsers'];
  readonly staticOrders?: AdmissionSettings['staticOrders'];
}

const policyResources = ['validating', 'mutating'].flatMap((type) => [
  `${type}admissionpolicies`,
  `${type}admissionpolicybindings`,
]);
const webhookResources = ['validatingwebhookconfigurations', 'mutatingwebhookconfigurations'];

/** Builds the plugins that API objects and manifests configure: webhooks and policies. */
export function buildDynamicAdmission(
  { manifests = {}, staticOrders, ...parts }: DynamicParts,
  { storage, clock, random, logger, features }: ServerDeps,
): DynamicAdmission {
  const mirror = { storage, clock, logger };
  const deps = { ...parts, storage, clock, random, logger, features };
  const calling = (plugin: WebhookPlugin): typeof deps & Pick<WebhookCallDeps, 'users'> => {
    const users = parts.webhookUsers?.[plugin];
    return users === undefined ? deps : { ...deps, users };
  };
  const mutatingHooks = new Mirrored('mutatingwebhookconfigurations', webhooksOf, mirror);
  const validatingHooks = new Mirrored('validatingwebhookconfigurations', webhooksOf, mirror);
  const mutatingPolicies = new PolicySource(
    { policies: 'mutatingadmissionpolicies', bindings: 'mutatingadmissionpolicybindings' },
    mutatingPolicyOf,
    mirror,
  );
  const validatingPolicies = new PolicySource(
    { policies: 'validatingadmissionpolicies', bindings: 'validatingadmissionpolicybindings' },
    validatingPolicyOf,
    mirror,
  );
  const mutatingOrder = staticOrders?.MutatingAdmissionWebhook ?? 'StaticFirst';
  const sources = [mutatingHooks, validatingHooks, mutatingPolicies, validatingPolicies];
  const forPolicies = { clock, exempt: policyResources, skipsReviews: true };
  const forWebhooks = {
    clock,
    exempt: [...policyResources, ...webhookResources],
    skipsReviews: features.enabled('ExcludeAdmissionWebhookVirtualResources'),
  };
  return {
    plugins: [
      new MutatingPolicies(
        new Configurations({ ...forPolicies, stored: mutatingPolicies, manifests: manifests.MutatingAdmissionPolicy }),
        deps,
      ),
      new MutatingWebhooks(
        new Configurations({
          ...forWebhooks,
          stored: mutatingHooks,
          manifests: manifests.MutatingAdmissionWebhook,
          merge: (ofFiles, stored) => inStaticOrder(mutatingOrder, ofFiles, stored),
        }),
        calling('MutatingAdmissionWebhook'),
      ),
      new ValidatingPolicies(
        new Configurations({
          ...forPolicies,
          stored: validatingPolicies,
          manifests: manifests.ValidatingAdmissionPolicy,
        }),
        deps,
      ),
      new ValidatingWebhooks(
        new Configurations({
          ...forWebhooks,
          stored: validatingHooks,
          manifests: manifests.ValidatingAdmissionWebhook,
        }),
        calling('ValidatingAdmissionWebhook'),
      ),
    ],
    services: [
      mutatingHooks.service,
      validatingHooks.service,
      ...mutatingPolicies.services,
      ...validatingPolicies.services,
      ...Object.values(manifests).flatMap((directory) => directory ?? []),
    ],
    waitForSync: async () => {
      await Promise.all(sources.map((source) => source.waitForSync()));
    },
  };
}
