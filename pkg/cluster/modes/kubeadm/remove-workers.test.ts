import type { CommandResult } from '../../model/contracts/node.ts';
import { Progress } from '../../model/contracts/progress.ts';
import { FakeNode, listResult } from '../../testing/fake-node.ts';
import { removeWorkers } from './remove-workers.ts';

function volume(node: string, claim?: string): object {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] }];
  const claimRef = claim === undefined ? undefined : { namespace: 'default', name: claim };
  return { spec: { claimRef, nodeAffinity: { required: { nodeSelectorTerms } } } };
}

/** Removes w2-k8s. Returns the kubectl commands without their flags, and the error, if any. */
async function removal(given: Readonly<Record<string, Partial<CommandResult>>>, left = 1): Promise<readonly string[]> {
  const results: typeof given = {
    'get pv': listResult(volume('w1-k8s', 'other'), volume('w2-k8s'), { spec: {} }),
    ...given,
  };
  const steps: string[] = [];
  const control = new FakeNode('m-k8s', (command) => {
    const step = command.replace(/^kubectl | --.*/g, '');
    steps.push(step);
    return results[step];
  });
  await control.writeFile('/etc/kubernetes/admin.conf', 'clusters: []');
  const powerOff = async ({ name }: { readonly name: string }): Promise<void> => void steps.push(`off ${name}`);
  const untaint = async (): Promise<void> => void steps.push('untaint');
  const remove = async (): Promise<void> => void steps.push('remove disk');
  const progress = new Progress(
    () => undefined,
    () => 0,
    false,
  );
  await removeWorkers({ control, workers: [new FakeNode('w2-k8s')], left, untaint, powerOff, remove, progress }).catch(
    (err: Error) => steps.push(err.message),
  );
  return steps;
}

test('a worker is drained before it is removed', async () => {
  expect(await removal({})).toEqual(['get pv', 'drain w2-k8s', 'off w2-k8s', 'delete node w2-k8s', 'remove disk']);
});

test('the control plane is untainted before the last worker is drained', async () => {
  expect((await removal({}, 0)).slice(0, 3)).toEqual(['untaint', 'get pv', 'drain w2-k8s']);
});

test('a worker is kept if removing it would lose data or a pod', async () => {
  expect(await removal({ 'get pv': listResult(volume('w2-k8s', 'log'), volume('w2-k8s', 'data')) })).toEqual([
    'get pv',
    'cannot remove w2-k8s: it stores the data of PersistentVolumeClaims default/data, default/log',
  ]);
  const stderr = 'cannot delete Pods that declare no controller: default/bare';
  expect(await removal({ 'drain w2-k8s': { code: 1, stderr } })).toEqual([
    'get pv',
    'drain w2-k8s',
    expect.stringContaining(stderr),
  ]);
});

test('a worker is kept if its volumes cannot be listed', async () => {
  expect(await removal({ 'get pv': { code: 1, stderr: 'timeout' } })).toEqual([
    'get pv',
    expect.stringContaining('timeout'),
  ]);
});
