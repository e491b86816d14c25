import type { Runnable } from '../../base/lifecycle.ts';
import type { AdmissionPlugin } from '../contracts/admission-plugin.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { ServerDeps } from '../contracts/server-deps.ts';
import type { ResourceTable } from '../resources/served-resource.ts';
import type { WebhookClient } from '../webhook/webhook-client.ts';
import type { AdmissionSettings, WebhookPlugin } from './admission-config.ts';
import { Mirrored } from './mirrored.ts';
import { mutatingPolicyOf, validatingPolicyOf } from './policy/configured-policy.ts';
import { MutatingPolicies } from './policy/mutating.ts';
import { PolicySource } from './policy/policy-source.ts';
import { ValidatingPolicies } from './policy/validating.ts';
import type { WebhookCallDeps } from './webhook/call-webhook.ts';
import { webhooksOf } from './webhook/configured-webhook.ts';
import { MutatingWebhooks } from './webhook/mutating.ts';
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
  readonly webhookUsers?: AdmissionSettings['webhookUsers'];
}

/** Builds the plugins that API objects configure: webhooks and policies. */
export function buildDynamicAdmission(
  parts: DynamicParts,
  { storage, clock, random, logger }: ServerDeps,
): DynamicAdmission {
  const mirror = { storage, clock, logger };
  const deps = { ...parts, storage, clock, random, logger };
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
  const sources = [mutatingHooks, validatingHooks, mutatingPolicies, validatingPolicies];
  return {
    plugins: [
      new MutatingPolicies(mutatingPolicies, deps),
      new MutatingWebhooks(mutatingHooks, calling('MutatingAdmissionWebhook')),
      new ValidatingPolicies(validatingPolicies, deps),
      new ValidatingWebhooks(validatingHooks, calling('ValidatingAdmissionWebhook')),
    ],
    services: [
      mutatingHooks.service,
      validatingHooks.service,
      ...mutatingPolicies.services,
      ...validatingPolicies.services,
    ],
    waitForSync: async () => {
      await Promise.all(sources.map((source) => source.waitForSync()));
    },
  };
}
