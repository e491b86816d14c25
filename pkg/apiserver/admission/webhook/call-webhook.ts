import type { Random } from '../../../base/random.ts';
import type { Authorizer } from '../../contracts/authorizer.ts';
import { forbiddenRequest, resourceName } from '../../contracts/api-error.ts';
import type { ClientCredentials } from '../../outgoing/kubeconfig.ts';
import { WebhookError } from '../../webhook/errors.ts';
import type { WebhookClient } from '../../webhook/webhook-client.ts';
import { Decisions, Evaluation } from '../evaluation.ts';
import { evaluateConditions } from '../match-conditions.ts';
import type { ReviewedRequest, ReviewedResource } from '../reviewed-request.ts';
import { matching } from '../matching.ts';
import type { ConfiguredWebhook } from './configured-webhook.ts';
import { callFailure, callText, deniedBy, noDryRun } from './webhook-errors.ts';
import { responseOf, reviewOf, type ReviewResponse } from './review.ts';

export interface WebhookCallDeps {
  readonly client: Pick<WebhookClient, 'call'>;
  /** Credentials for calling webhooks, by the names of their servers. */
  readonly users?: ReadonlyMap<string, ClientCredentials>;
  readonly random: Random;
  readonly authorizer: Authorizer;
}

const neverAborted = new AbortController().signal;

/**
 * Returns the version in which the webhook wants to see the request, or undefined when it does not apply. Throws 403
 * when its match conditions fail and the failurePolicy is Fail.
 */
export async function matchWebhook(
  hook: ConfiguredWebhook,
  subject: ReviewedRequest,
  deps: WebhookCallDeps,
): Promise<ReviewedResource | undefined> {
  const match = await matching(hook.criteria, subject);
  if (match === undefined || hook.conditions.length === 0) return match;
  const evaluation = await Evaluation.of({
    subject,
    match,
    answers: new Decisions(deps.authorizer, subject.attributes.user),
  });
  const verdict = await evaluateConditions(hook.conditions, evaluation, hook.failurePolicy);
  if (verdict === 'met') return match;
  if (verdict === 'unmet') return undefined;
  const { group, resource, name } = subject.attributes;
  throw forbiddenRequest(resourceName(group, resource), name, verdict.error);
}

/**
 * Calls the webhook. Returns its response when it allows the request, or the error of the call. Throws ApiError when
 * the webhook denies the request.
 */
export async function callWebhook(
  hook: ConfiguredWebhook,
  subject: ReviewedRequest,
  match: ReviewedResource,
  mutating: boolean,
  { client, random, users }: WebhookCallDeps,
): Promise<ReviewResponse | { readonly failure: string }> {
  const { attributes } = subject;
  if (attributes.dryRun && !hook.dryRunnable) throw noDryRun(hook.name);
  const uid = random.uuid();
  const review = await reviewOf(subject, match, hook.version, uid);
  const signal = attributes.cancellation?.signal ?? neverAborted;
  let response: ReviewResponse | { readonly fault: string };
  try {
    response = responseOf(
      await client.call(hook.target, review, {
        timeoutMs: hook.timeoutMs,
        signal,
        ...(users === undefined ? {} : { users }),
      }),
      uid,
      hook.version,
      mutating,
    );
  } catch (err) {
    if (signal.aborted || !(err instanceof WebhookError)) throw err;
    return { failure: callFailure(hook.name, `failed to call webhook: ${callText(err)}`) };
  }
  if ('fault' in response)
    return { failure: callFailure(hook.name, `received invalid webhook response: ${response.fault}`) };
  for (const [key, value] of Object.entries(response.auditAnnotations))
    attributes.annotate?.(`${hook.name}/${key}`, value);
  for (const text of response.warnings) attributes.warn(text);
  if (!response.allowed) throw deniedBy(hook.name, response.result);
  return response;
}
