import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/log.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../../contracts/admission-plugin.ts';
import { ApiError, internalError } from '../../contracts/api-error.ts';
import type { Configurations } from '../configurations.ts';
import { ReviewedRequest, type ReviewedRequestDeps } from '../reviewed-request.ts';
import { callWebhook, matchWebhook, type WebhookCallDeps } from './call-webhook.ts';
import type { ConfiguredWebhook } from './configured-webhook.ts';
import { webhookMetrics } from './webhook-metrics.ts';

export interface WebhookPluginDeps extends WebhookCallDeps, ReviewedRequestDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Calls all matching validating webhooks in parallel. */
export class ValidatingWebhooks implements AdmissionPlugin {
  readonly name = 'ValidatingAdmissionWebhook';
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

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const configured = await this.#configured.for(attributes);
    const subject = new ReviewedRequest(attributes, this.#deps);
    const requested: Promise<void>[] = [];
    const chosen: {
      readonly hook: ConfiguredWebhook;
      readonly match: NonNullable<Awaited<ReturnType<typeof matchWebhook>>>;
    }[] = [];
    for (const hook of configured.flat()) {
      const match = await matchWebhook(hook, subject, this.#deps);
      if (match !== undefined) chosen.push({ hook, match });
    }
    chosen.forEach(({ hook, match }, index) => requested.push(this.#query(hook, subject, match, index)));
    const errors = (await Promise.allSettled(requested)).flatMap((one) =>
      one.status === 'rejected' ? [one.reason] : [],
    );
    // Upstream reports the first answer to arrive. A denial says more than a failure.
    if (errors.length > 0) throw errors.find((err) => err instanceof ApiError && err.status < 500) ?? errors[0];
  }

  #query(
    hook: ConfiguredWebhook,
    subject: ReviewedRequest,
    match: Parameters<typeof callWebhook>[2],
    index: number,
  ): Promise<void> {
    const { operation } = subject.attributes;
    return webhookMetrics.time(
      this.#deps.clock,
      (allowed) => [hook.name, 'validating', operation, String(!allowed)],
      () => this.#requested(hook, subject, match, index),
    );
  }

  async #requested(
    hook: ConfiguredWebhook,
    subject: ReviewedRequest,
    match: Parameters<typeof callWebhook>[2],
    index: number,
  ): Promise<void> {
    const response = await callWebhook(hook, subject, match, false, this.#deps);
    if (!('failure' in response)) return;
    if (hook.failurePolicy === 'Fail') throw internalError(response.failure);
    subject.attributes.annotate?.(
      `failed-open.validating.webhook.admission.k8s.io/round_0_index_${String(index)}`,
      hook.name,
    );
    this.#deps.logger.warn(
      { webhook: hook.name, configuration: hook.configuration, cause: response.failure },
      'validating webhook failed; request allowed by its failurePolicy',
    );
  }
}
