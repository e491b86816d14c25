import { must } from '../../../base/assert.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../../contracts/admission-plugin.ts';
import type { ServerDeps } from '../../contracts/server-deps.ts';
import { WebhookError } from '../../webhook/errors.ts';
import { AdmissionConfigError, type AdmissionSettings } from '../admission-config.ts';
import { forbid, forResource, podOf } from '../plugin.ts';
import { callText } from '../webhook/webhook-errors.ts';
import { readImagePolicyConfig, type ImagePolicyConfig } from './image-policy-config.ts';
import { ImageReviewer, type ImageReviewStatus } from './image-reviewer.ts';

const name = 'ImagePolicyWebhook';
const auditPrefix = 'imagepolicywebhook.image-policy.k8s.io/';

function reviewSpec({ object, subresource, namespace }: AdmissionAttributes): JsonObject {
  const { metadata, spec } = podOf(must(object, 'a write has an object'));
  const { initContainers = [], ephemeralContainers = [] } = spec;
  const containers = subresource === '' ? [...spec.containers, ...initContainers] : ephemeralContainers;
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([key]) =>
    key.includes('.image-policy.k8s.io/'),
  );
  return {
    ...(containers.length > 0 && { containers: containers.map(({ image }) => ({ image })) }),
    ...(annotations.length > 0 && { annotations: Object.fromEntries(annotations) }),
    namespace,
  };
}

function enforce({ allowed, reason, auditAnnotations }: ImageReviewStatus, attributes: AdmissionAttributes): void {
  for (const [key, value] of Object.entries(auditAnnotations ?? {})) attributes.annotate?.(auditPrefix + key, value);
  if (allowed === true) return;
  if (reason) throw forbid(attributes, `image policy webhook backend denied one or more images: ${reason}`);
  throw forbid(attributes, 'one or more images rejected by webhook backend');
}

async function loadConfig({ readImagePolicy }: AdmissionSettings, deps: ServerDeps): Promise<ImagePolicyConfig> {
  try {
    if (readImagePolicy === undefined) {
      throw new Error('no config specified; add the plugin to the file of --admission-control-config-file');
    }
    return await readImagePolicyConfig(await readImagePolicy(), deps.readText);
  } catch (err) {
    throw new AdmissionConfigError('invalid', `couldn't init admission plugin "${name}": ${errorMessage(err)}`);
  }
}

/** Lets a backend decide on the images of each pod. Throws AdmissionConfigError for an invalid configuration. */
export async function imagePolicyWebhook(settings: AdmissionSettings, deps: ServerDeps): Promise<AdmissionPlugin> {
  const config = await loadConfig(settings, deps);
  const reviewer = new ImageReviewer(config, deps);
  return {
    name,
    handles: forResource(['CREATE', 'UPDATE'], '', 'pods', 'pods/ephemeralcontainers'),
    validate: async (attributes) => {
      try {
        enforce(await reviewer.review(reviewSpec(attributes), attributes.cancellation?.signal), attributes);
      } catch (err) {
        if (!(err instanceof WebhookError)) throw err;
        if (!config.defaultAllow) throw forbid(attributes, callText(err));
        deps.logger.warn({ cause: callText(err) }, 'pod allowed in spite of image policy webhook backend failure');
        attributes.annotate?.(`${auditPrefix}failed-open`, 'true');
      }
    },
  };
}
