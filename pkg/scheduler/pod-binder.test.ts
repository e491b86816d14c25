import { expect, test } from '@jest/globals';
import { VirtualClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { SeededRandom } from '../base/random.ts';
import type { ApiClient } from '../client/api-client.ts';
import { ClientError } from '../client/client-error.ts';
import { noClaims } from './framework/device-claims.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { PodBinder } from './pod-binder.ts';
import type { VolumeBinder } from './volume-binder.ts';

/** A server that responds to each binding only when the test releases it. */
function make(): { readonly binder: PodBinder; readonly answers: ((err?: Error) => void)[]; readonly told: string[] } {
  const answers: ((err?: Error) => void)[] = [];
  const told: string[] = [];
  const client = {
    createSubresource: () =>
      new Promise<void>((resolve, reject) => {
        answers.push((err) => (err === undefined ? resolve() : reject(err)));
      }),
  } as unknown as ApiClient;
  const binder = new PodBinder({
    client,
    clock: new VirtualClock(),
    random: new SeededRandom(1),
    logger: silentLogger,
    volumes: {} as VolumeBinder,
    claims: { bind: () => Promise.resolve() },
    events: { record: (pod, { reason }) => told.push(`${reason} ${pod.metadata.name ?? ''}`) },
  });
  return { binder, answers, told };
}

function start(binder: PodBinder, name: string, ended: (cause: string | undefined) => void = () => undefined): void {
  const pod = { metadata: { namespace: 'x', name, uid: name }, spec: {} } as unknown as Pod;
  binder.start(
    { pod, nodeName: 'n', volumes: { volumes: [], claims: [], nodeName: 'w1', reaches: () => true }, claims: noClaims },
    ended,
    new AbortController().signal,
  );
}

test('at most fifty bindings are in flight, however slow the server is', async () => {
  const { binder, answers, told } = make();
  for (let i = 0; i < 49; i++) start(binder, `p${i}`);
  await binder.room();
  start(binder, 'p49');
  let hasRoom = false;
  const waiting = binder.room().then(() => {
    hasRoom = true;
  });
  await new Promise(setImmediate);
  expect([answers.length, hasRoom]).toEqual([50, false]);
  answers.shift()?.();
  await waiting;
  for (const response of answers) response();
  await binder.idle();
  expect(told).toHaveLength(50);
});

test('a pod that was deleted after the decision is released immediately, without an event', async () => {
  const { binder, answers, told } = make();
  const causes: (string | undefined)[] = [];
  start(binder, 'gone', (cause) => causes.push(cause));
  answers[0]?.(new ClientError('notFound', 'pods "gone" not found', { status: 404, reason: 'NotFound' }));
  await binder.idle();
  expect([causes, told, answers.length]).toEqual([
    ['running Bind plugin "DefaultBinder": pods "gone" not found'],
    [],
    1,
  ]);
});
