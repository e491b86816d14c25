import { nameOf } from '../../../api/columns.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { ServerDeps } from '../../contracts/server-deps.ts';
import { AdmissionConfigError, type ManifestDirectories, type ManifestPlugin } from '../admission-config.ts';
import {
  bindingOf,
  mutatingPolicyOf,
  validatingPolicyOf,
  type MutatingBody,
  type Policy,
  type ValidatingBody,
} from '../policy/configured-policy.ts';
import { bindPolicies, type BoundPolicy } from '../policy/policy-source.ts';
import { webhooksOf, type ConfiguredWebhook } from '../webhook/configured-webhook.ts';
import { ManifestDirectory, manifestMetrics, type ManifestOptions } from './manifest-directory.ts';
import type { Registry } from '../../../base/metrics/registry.ts';

export type AdmissionManifests = {
  readonly MutatingAdmissionPolicy?: ManifestDirectory<BoundPolicy<MutatingBody>> | undefined;
  readonly MutatingAdmissionWebhook?: ManifestDirectory<readonly ConfiguredWebhook[]> | undefined;
  readonly ValidatingAdmissionPolicy?: ManifestDirectory<BoundPolicy<ValidatingBody>> | undefined;
  readonly ValidatingAdmissionWebhook?: ManifestDirectory<readonly ConfiguredWebhook[]> | undefined;
};

type Contents<T> = Pick<ManifestOptions<T>, 'kinds' | 'prepare'>;

const webhooks = (kind: string): Contents<readonly ConfiguredWebhook[]> => ({
  kinds: [kind],
  prepare: (objects) => objects.map((object) => webhooksOf(object, nameOf(object))),
});

const policies = <Body>(
  kind: string,
  policyOf: (object: JsonObject, name: string) => Policy<Body>,
): Contents<BoundPolicy<Body>> => ({
  kinds: [kind, `${kind}Binding`],
  prepare: (objects) =>
    bindPolicies(
      objects.filter((object) => object['kind'] === kind).map((object) => policyOf(object, nameOf(object))),
      objects.filter((object) => object['kind'] !== kind).map((object) => bindingOf(object, nameOf(object))),
    ),
});

/** Reads the `staticManifestsDir` of each plugin that has one. Throws AdmissionConfigError. */
export async function loadManifests(
  directories: ManifestDirectories,
  deps: ServerDeps,
  registry: Registry,
): Promise<AdmissionManifests> {
  if (!deps.features.enabled('ManifestBasedAdmissionControlConfig'))
    throw new AdmissionConfigError(
      'invalid',
      'staticManifestsDir: Forbidden: staticManifestsDir requires the ManifestBasedAdmissionControlConfig feature gate to be enabled',
    );
  registry.register(...manifestMetrics);
  const load = async <T>(plugin: ManifestPlugin, contents: Contents<T>): Promise<ManifestDirectory<T> | undefined> => {
    const directory = directories[plugin];
    return directory === undefined ? undefined : new ManifestDirectory({ plugin, directory, ...contents }, deps).load();
  };
  return {
    MutatingAdmissionPolicy: await load(
      'MutatingAdmissionPolicy',
      policies('MutatingAdmissionPolicy', mutatingPolicyOf),
    ),
    MutatingAdmissionWebhook: await load('MutatingAdmissionWebhook', webhooks('MutatingWebhookConfiguration')),
    ValidatingAdmissionPolicy: await load(
      'ValidatingAdmissionPolicy',
      policies('ValidatingAdmissionPolicy', validatingPolicyOf),
    ),
    ValidatingAdmissionWebhook: await load('ValidatingAdmissionWebhook', webhooks('ValidatingWebhookConfiguration')),
  };
}
