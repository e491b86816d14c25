import { readdirSync } from 'node:fs';
import path from 'node:path';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

/** Runs a pod from its creation to its deletion while the runtime call with this number fails. */
async function lifeOfPod(failedCall: number): Promise<{ readonly failed?: string; readonly outcome: unknown }> {
  const rig = new KubeletRig();
  await rig.start();
  await rig.until('the node is registered', () => rig.events.length > 0);
  let [calls, failed]: [number, string | undefined] = [0, undefined];
  rig.runtime.fails = (name) => calls++ === failedCall && (failed = name) !== undefined;
  rig.run('web', { restartPolicy: 'Never', volumes: [{ name: 'data', emptyDir: {} }] });
  await rig.until(`it is ready although call ${failedCall} failed`, () => rig.isReady('web'));
  const sandboxes = rig.kubelet.parts.cache.all().flatMap((state) => state.sandboxes).length;
  await rig.delete('web');
  const leftovers = (): readonly unknown[] => [
    ...['pods', 'logs'].flatMap((name) => readdirSync(path.join(rig.directory, name))),
    ...rig.kubelet.parts.cache.all(),
    ...rig.runtime.named('web'),
  ];
  await rig.until(
    `it is gone although call ${failedCall} failed`,
    () => rig.pod('web') === undefined && leftovers().length === 0,
  );
  await rig.end();
  return { ...(failed !== undefined && { failed }), outcome: { sandboxes, starts: rig.runtime.starts } };
}

test('a pod runs once in one sandbox and leaks nothing when any runtime call fails once', async () => {
  const failures = new Set<string>();
  for (let failedCall = 0; ; failedCall++) {
    const { failed, outcome } = await lifeOfPod(failedCall);
    expect({ failed, outcome }).toEqual({ failed, outcome: { sandboxes: 1, starts: ['web'] } });
    if (failed === undefined) break;
    failures.add(failed);
  }
  expect([...failures]).toEqual(
    expect.arrayContaining(['runPodSandbox', 'startContainer', 'stopPodSandbox', 'removePodSandbox']),
  );
});
