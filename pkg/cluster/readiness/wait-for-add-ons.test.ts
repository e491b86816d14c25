import { VirtualClock } from '../../base/clock.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { waitForAddOnRollouts } from './wait-for-add-ons.ts';

jest.mock('../../kubeadm/config/constants.ts', () => ({ buildSuffix: '-bbbbbbbbbb' }));

const formerImage = 'docker.io/library/coxswain:v1.38.0-aaaaaaaaaa';
const currentImage = 'docker.io/library/coxswain:v1.38.0-bbbbbbbbbb';

function pod(name: string, image: string, { phase = 'Running', ready = 'True', kind = 'ReplicaSet' } = {}): object {
  const status = { phase, conditions: [{ type: 'Ready', status: ready }] };
  return { metadata: { name, ownerReferences: [{ kind }] }, spec: { containers: [{ image }] }, status };
}

function daemonSet(name: string, image: string): object {
  const status = { numberReady: 1, desiredNumberScheduled: 2 };
  return { metadata: { name }, spec: { template: { spec: { containers: [{ image }] } } }, status };
}

test("it waits for former and unready pods of the add-ons, and for no user's", async () => {
  const objects: Record<string, readonly object[]> = {
    pods: [
      pod('former', formerImage),
      pod('starting', currentImage, { ready: 'False' }),
      pod('ready', currentImage),
      pod('without-network', formerImage, { phase: 'Pending' }),
      pod('job', formerImage, { kind: 'Job' }),
      pod('users', 'nginx', { ready: 'False' }),
    ],
    daemonsets: [daemonSet('kube-proxy', currentImage), daemonSet('users', 'nginx')],
  };
  const list = async ({ plural }: { plural: string }, { namespace }: { namespace: string }) => ({
    items: namespace === 'kube-system' ? objects[plural] : [],
  });
  const clock = new VirtualClock();
  const waiting = waitForAddOnRollouts({ list } as unknown as ApiClient, clock);
  await clock.advanceAsync(200_000);
  expect(await waiting).toEqual([
    'pod kube-system/former',
    'pod kube-system/starting',
    'daemonset kube-system/kube-proxy',
  ]);
});
