import { sleep } from '../../../base/clock.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import type { Call } from '../../command.ts';
import { startDeadline } from '../../deadline.ts';
import { Failure, StatusError, throwAll } from '../../failure.ts';
import { followObject } from '../../objects/follow-object.ts';
import { errorsOfEach } from '../../objects/read-objects.ts';
import { pathOf } from '../../server/server.ts';
import { qualifiedPodName } from './pods-to-evict.ts';

const retryDelayMs = 5000;

async function requestEviction(call: Call, pod: Pod, signal: AbortSignal): Promise<void> {
  const { server, flags, terminal } = call;
  const { name = '', namespace = '' } = pod.metadata;
  const grace = flags.int('grace-period', -1);
  const isServerDryRun = dryRunOf(call) === 'server';
  const deleteOptions = {
    ...(grace >= 0 && { gracePeriodSeconds: grace }),
    ...(isServerDryRun && { dryRun: ['All'] }),
  };
  const location = { kind: await server.kind('pods'), namespace, name };
  if (flags.on('disable-eviction')) {
    await server.text('DELETE', pathOf(location), { body: deleteOptions, signal });
    return;
  }
  for (;;) {
    terminal.out(`evicting pod ${qualifiedPodName(pod)}${isServerDryRun ? ' (server dry run)' : ''}\n`);
    try {
      const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions };
      await server.text('POST', pathOf(location, 'eviction'), { body, signal });
      return;
    } catch (err) {
      if (!(err instanceof StatusError)) throw err;
      const subject = `error when evicting pods/${JSON.stringify(name)} -n ${JSON.stringify(namespace)}`;
      if (!err.is('TooManyRequests')) throw err.is('NotFound') ? err : new Failure(`error: ${subject}: ${err.message}`);
      terminal.err(`${subject} (will retry after ${retryDelayMs / 1000}s): ${err.message}\n`);
      await sleep(terminal.clock, retryDelayMs, { signal });
    }
  }
}

/** Evicts each pod and waits for its deletion. A PodDisruptionBudget may delay an eviction. */
export async function evictPods(call: Call, pods: readonly Pod[]): Promise<void> {
  const { server, flags, terminal } = call;
  const limitMs = flags.ms('timeout', 0);
  const late = new Failure(`error: global timeout reached: ${flags.text('timeout')}`);
  const deadline = startDeadline(call.signal, terminal.clock, limitMs, late);
  const requested = pods.map(async (pod) => {
    try {
      await requestEviction(call, pod, deadline.signal);
    } catch (err) {
      if (err instanceof StatusError && err.is('NotFound')) return;
      throw err;
    }
    if (dryRunOf(call) !== 'none') return;
    const { name, namespace, uid } = pod.metadata;
    const location = { kind: await server.kind('pods'), namespace, name };
    for await (const state of followObject(server, location, deadline.signal))
      if (state === undefined || state.metadata.uid !== uid) break;
    terminal.out(`pod/${name} ${flags.on('disable-eviction') ? 'deleted' : 'evicted'}\n`);
  });
  try {
    // Evictions run concurrently. The loop only collects their errors.
    await Promise.allSettled(requested);
    throwAll(await errorsOfEach(requested, (one) => one));
  } finally {
    deadline.end();
  }
}
