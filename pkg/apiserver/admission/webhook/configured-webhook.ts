import { at } from '../../../api/behavior.ts';
import { jsonObjects, type JsonObject, textsOf } from '../../../base/json.ts';
import { targetOf } from '../../webhook/target-of.ts';
import type { WebhookTarget } from '../../webhook/webhook-client.ts';
import { matchConditionsOf, type CompiledCondition } from '../match-conditions.ts';
import { webhookCriteria, type Criteria } from '../matching.ts';

export type ReviewVersion = 'v1' | 'v1beta1';

/** One webhook of a configuration, parsed for calling. */
export interface ConfiguredWebhook {
  readonly name: string;
  readonly configuration: string;
  /** Unique among all webhooks, unlike the name. */
  readonly id: string;
  readonly target: WebhookTarget;
  readonly criteria: Criteria;
  readonly conditions: readonly CompiledCondition[];
  readonly failurePolicy: 'Fail' | 'Ignore';
  readonly timeoutMs: number;
  readonly dryRunnable: boolean;
  readonly reinvoked: boolean;
  /** The first of the listed versions that this server supports. */
  readonly version: ReviewVersion;
}

const defaultTimeoutSeconds = 10;

/** Throws SelectorError for an invalid selector. */
export function webhooksOf(object: JsonObject, configuration: string): readonly ConfiguredWebhook[] {
  const uid = at(object, 'metadata', 'uid');
  return jsonObjects(object['webhooks']).map((hook, index): ConfiguredWebhook => {
    const name = String(hook['name']);
    const seconds = hook['timeoutSeconds'];
    return {
      name,
      configuration,
      id: `${configuration}/${String(uid)}/${name}/${String(index)}`,
      target: targetOf(hook['clientConfig']),
      criteria: webhookCriteria(hook),
      conditions: matchConditionsOf(hook, false),
      failurePolicy: hook['failurePolicy'] === 'Ignore' ? 'Ignore' : 'Fail',
      timeoutMs: (typeof seconds === 'number' ? seconds : defaultTimeoutSeconds) * 1000,
      dryRunnable: hook['sideEffects'] === 'None' || hook['sideEffects'] === 'NoneOnDryRun',
      reinvoked: hook['reinvocationPolicy'] === 'IfNeeded',
      version:
        textsOf(hook['admissionReviewVersions']).find(
          (version): version is ReviewVersion => version === 'v1' || version === 'v1beta1',
        ) ?? 'v1',
    };
  });
}
