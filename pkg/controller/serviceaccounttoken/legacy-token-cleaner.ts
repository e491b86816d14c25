import {
  dateOf,
  dayMs,
  invalidSinceLabel,
  lastUsedLabel,
  parseDay,
  trackingConfigMap,
} from '../../api/legacy-tokens.ts';
import { splitKey } from '../../api/meta/accessors.ts';
import { parseTime } from '../../api/meta/time.ts';
import { podReferences } from '../../api/pod-references.ts';
import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';

import type { Runnable } from '../../base/lifecycle.ts';
import { hasCode } from '../../client/client-error.ts';
import { keyOf } from '../../client/resource.ts';
import { configMaps, pods, secrets, serviceAccounts } from '../../client/resources.ts';
import type { Pod, Secret, ServiceAccount } from '../../generated/types/core-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { accountOf, tokenSecretType } from './token-controller.ts';

export interface TokenUse {
  readonly nowMs: number;
  /** How long a token must have been unused before it is marked, and marked before it is deleted. */
  readonly periodMs: number;
  readonly account: ServiceAccount | undefined;
  /** Scans all pods in the namespace. */
  readonly isMounted: () => boolean;
}

/**
 * Decides what to do with a token Secret. Only tokens that Kubernetes generated before 1.24 are affected; their account
 * lists them.
 */
export function verdict(secret: Secret, use: TokenUse): 'keep' | 'invalidate' | 'delete' {
  const { metadata } = secret;
  const oldest = dateOf(use.nowMs - use.periodMs);
  const createdMs = parseTime(metadata.creationTimestamp);
  const lastUsed = metadata.labels?.[lastUsedLabel];
  if (metadata.deletionTimestamp !== undefined || createdMs === undefined || createdMs >= use.nowMs - use.periodMs)
    return 'keep';
  if (lastUsed !== undefined && (parseDay(lastUsed) === undefined || lastUsed >= oldest)) return 'keep';
  const { uid } = accountOf(secret);
  const isOwn = use.account !== undefined && (uid === '' || uid === use.account.metadata.uid);
  const isListed = use.account?.secrets?.some(({ name }) => name === metadata.name) === true;
  if (!isOwn || !isListed || use.isMounted()) return 'keep';
  const invalidSince = metadata.labels?.[invalidSinceLabel] ?? '';
  if (parseDay(invalidSince) === undefined) return 'invalidate';
  return invalidSince < oldest ? 'delete' : 'keep';
}

const refersTo = (pod: Pod, name: string): boolean =>
  podReferences(pod).some(([kind, referred]) => kind === 'secret' && referred === name);

/**
 * Once a day, invalidates tokens that have been unused for `periodMs`, and deletes those that have been invalid for as
 * long.
 */
export const legacyTokenCleaner =
  (periodMs: number): ControllerFactory =>
  (context): Runnable => {
    const { client, clock, logger } = context;
    const tokens = context.informers.informer(secrets, { fieldSelector: `type=${tokenSecretType}` });
    const accounts = context.informers.informer(serviceAccounts);
    const podInformer = context.informers.informer(pods);

    /** Usage tracking is reliable from the day after the first API server enabled it. */
    const isTrackedLongEnough = async (nowMs: number, signal: AbortSignal): Promise<boolean> => {
      const tracking = await client.get(configMaps, { namespace: 'kube-system', name: trackingConfigMap }, { signal });
      const sinceMs = parseDay(tracking.data?.['since']);
      if (sinceMs === undefined) throw new Error(`ConfigMap ${trackingConfigMap} has no date in "since"`);
      return nowMs >= sinceMs + dayMs + periodMs;
    };

    const clean = async (secret: Secret, nowMs: number, signal: AbortSignal): Promise<void> => {
      const { namespace = '', name = '', uid, resourceVersion } = secret.metadata;
      const account = accounts.get(`${namespace}/${accountOf(secret).name}`);
      const isMounted = (): boolean => podInformer.list(namespace).some((pod) => refersTo(pod, name));
      const decision = verdict(secret, { nowMs, periodMs, account, isMounted });
      if (decision === 'keep') return;
      const key = splitKey(keyOf(secret));
      logger.info({ secret: keyOf(secret), decision }, 'found an unused legacy service account token');
      if (decision === 'delete')
        await client.delete(secrets, key, { preconditions: { uid, resourceVersion } }, { signal });
      else {
        const labels = { [invalidSinceLabel]: dateOf(nowMs) };
        await client.patch(secrets, key, { type: 'merge', body: { metadata: { uid, labels } } }, { signal });
      }
    };

    const pass = async (signal: AbortSignal): Promise<void> => {
      const nowMs = clock.nowMs();
      if (!(await isTrackedLongEnough(nowMs, signal))) return;
      for (const secret of tokens.list())
        await clean(secret, nowMs, signal).catch((err: unknown) => {
          // Continue after a failure, because the next pass is a day away.
          if (!signal.aborted && !hasCode(err, 'notFound', 'conflict'))
            logger.warn({ secret: keyOf(secret), cause: errorMessage(err) }, 'failed to clean up an unused token');
        });
    };

    return {
      name: 'legacy-serviceaccount-token-cleaner-controller',
      run: async (signal) => {
        const informers = [tokens, accounts, podInformer];
        await Promise.all(informers.map((informer) => informer.waitForSync({ signal }))).catch(() => undefined);
        while (!signal.aborted) {
          await pass(signal).catch((err: unknown) => {
            if (!signal.aborted) logger.warn({ cause: errorMessage(err) }, 'failed to clean up unused tokens');
          });
          await sleep(clock, dayMs, { signal }).catch(() => undefined);
        }
      },
    };
  };
