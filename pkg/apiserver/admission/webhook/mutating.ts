import { PatchError } from '../../../api/patch/errors.ts';
import { applyJsonPatch } from '../../../api/patch/json-patch.ts';
import type { JsonObject } from '../../../base/json.ts';
import { jsonText } from '../../../base/json-text.ts';
import type { AdmissionAttributes, AdmissionPlugin, MutationRounds } from '../../contracts/admission-plugin.ts';
import { internalError } from '../../contracts/api-error.ts';
import { ReviewedRequest, type ReviewedResource } from '../reviewed-request.ts';
import type { MutateAttributes } from '../plugin.ts';
import type { Configurations } from '../configurations.ts';
import { Reinvocation } from '../reinvocation.ts';
import { callWebhook, matchWebhook } from './call-webhook.ts';
import type { ConfiguredWebhook } from './configured-webhook.ts';
import { callFailure } from './webhook-errors.ts';
import { webhookMetrics } from './webhook-metrics.ts';
import type { ReviewResponse } from './review.ts';
import type { WebhookPluginDeps } from './validating.ts';
import { withEarlierMetrics } from '../../resources/convert-scaler.ts';
import { withinWork } from '../../../base/work.ts';

/** Calls the mutating webhooks one after another; each sees the changes of those before it. */
export class MutatingWebhooks implements AdmissionPlugin {
  readonly name = 'MutatingAdmissionWebhook';
  readonly #configured: Configurations<readonly ConfiguredWebhook[]>;
  readonly #deps: WebhookPluginDeps;
  constructor(configured: Configurations<readonly ConfiguredWebhook[]>, deps: WebhookPluginDeps) {
    this.#configured = configured;
    this.#deps = deps;
  }

  handles(
    _operation: AdmissionAttributes['operation'],
    target: Pick<AdmissionAttributes, 'group' | 'resource'>,
  ): boolean {
    return this.#configured.applyTo(target);
  }

  async mutate(attributes: MutateAttributes): Promise<JsonObject> {
    return (await this.#run(attributes)) ?? attributes.object;
  }

  /**
   * A deletion or connection has nothing to mutate, but the webhooks are called as well, before the validating ones.
   */
  async validate(attributes: AdmissionAttributes): Promise<void> {
    if (attributes.operation === 'DELETE' || attributes.operation === 'CONNECT') await this.#run(attributes);
  }

  async #run(attributes: AdmissionAttributes): Promise<JsonObject | undefined> {
    const configured = await this.#configured.for(attributes);
    const { rounds } = attributes;
    const memory = Reinvocation.of(this.name, rounds, attributes.object);
    let subject = new ReviewedRequest(attributes, this.#deps);
    let index = -1;
    for (const hook of configured.flat()) {
      index++;
      const match = await matchWebhook(hook, subject, this.#deps);
      if (match === undefined || !memory.mayRun(hook.id)) continue;
      const before = subject;
      const place = { round: rounds?.round ?? 0, index };
      subject = await webhookMetrics.time(
        this.#deps.clock,
        (allowed) => [hook.name, 'admit', attributes.operation, String(!allowed)],
        () => this.#query(hook, before, match, place),
      );
      if (differ(subject, before)) memory.changed();
      if (hook.reinvoked) memory.markInvoked(hook.id);
    }
    const { object } = subject.attributes;
    const result = object && withEarlierMetrics(object, subject.patch?.result ?? {}, attributes.object ?? {});
    memory.setOutput(result);
    return result;
  }

  async #query(
    hook: ConfiguredWebhook,
    subject: ReviewedRequest,
    match: ReviewedResource,
    place: { readonly round: MutationRounds['round']; readonly index: number },
  ): Promise<ReviewedRequest> {
    const { attributes } = subject;
    const at = `round_${String(place.round)}_index_${String(place.index)}`;
    const about = { configuration: hook.configuration, webhook: hook.name };
    let changed = subject;
    try {
      const response = await callWebhook(hook, subject, match, true, this.#deps);
      if (!('failure' in response)) changed = await patched(hook, subject, match, response);
      else if (hook.failurePolicy === 'Fail') throw internalError(response.failure);
      else {
        attributes.annotate?.(`failed-open.mutating.webhook.admission.k8s.io/${at}`, hook.name);
        this.#deps.logger.warn(
          { ...about, cause: response.failure },
          'mutating webhook failed; request allowed by its failurePolicy',
        );
      }
      if (differ(changed, subject) && !('failure' in response))
        attributes.annotate?.(
          `patch.webhook.admission.k8s.io/${at}`,
          jsonText({ ...about, patch: response.patch, patchType: response.patchType }),
          'content',
        );
    } finally {
      attributes.annotate?.(
        `mutation.webhook.admission.k8s.io/${at}`,
        JSON.stringify({ ...about, mutated: differ(changed, subject) }),
      );
    }
    return changed;
  }
}

const differ = (a: ReviewedRequest, b: ReviewedRequest): boolean => a !== b && a.patch?.isChange === true;

/** Returns the same subject when the patch is empty. Throws 500 for an invalid patch. */
async function patched(
  hook: ConfiguredWebhook,
  subject: ReviewedRequest,
  match: ReviewedResource,
  { patch, patchType }: ReviewResponse,
): Promise<ReviewedRequest> {
  if (patch.length === 0) return subject;
  const { object } = await subject.view(match);
  const { operation } = subject.attributes;
  if (object === undefined || operation === 'DELETE' || operation === 'CONNECT')
    throw internalError(
      `admission webhook ${JSON.stringify(hook.name)} attempted to modify the object, which is not supported for this operation`,
    );
  if (patchType !== 'JSONPatch')
    throw internalError(callFailure(hook.name, `unsupported patch type ${JSON.stringify(patchType)}`));
  try {
    const made = withinWork(() => applyJsonPatch(object, patch));
    return await subject.changed(match, made);
  } catch (err) {
    throw err instanceof PatchError ? internalError(err.message) : err;
  }
}
