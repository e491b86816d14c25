import type { ClusterNode } from '../node.ts';
import { Progress } from '../progress.ts';
import { removeWorkers } from './remove-workers.ts';

const node = (name: string): ClusterNode => ({ name }) as ClusterNode;

async function removal(answers: Readonly<Record<string, string>>, left = 1): Promise<readonly string[]> {
  const done: string[] = [];
  const exec: ClusterNode['exec'] = (command) => {
    const text = command[0] === 'sh' ? `claims of ${command[3]}` : command.slice(1).join(' ');
    done.push(text.replace(/ --.*/, ''));
    const failure = answers[text.split(' ')[0] ?? ''];
    return Promise.resolve({ code: failure === undefined ? 0 : 1, stdout: answers[text] ?? '', stderr: failure ?? '' });
  };
  const remove = ({ name }: ClusterNode): Promise<void> => {
    done.push(`off ${name}`);
    return Promise.resolve();
  };
  const progress = new Progress(
    () => undefined,
    () => 0,
    false,
  );
  const control = { name: 'm-k8s', exec } as ClusterNode;
  await removeWorkers({ control, workers: [node('w2-k8s')], left, remove, progress }).catch((err: unknown) =>
    done.push((err as Error).message),
  );
  return done;
}

test('a worker leaves once its pods have moved', async () => {
  expect(await removal({})).toEqual(['claims of w2-k8s', 'drain w2-k8s', 'off w2-k8s', 'delete node w2-k8s']);
});

test('before the last one leaves, the control plane may have its pods', async () => {
  expect((await removal({}, 0))[0]).toBe('taint nodes');
});

test('a worker stays while something would be lost', async () => {
  expect(await removal({ 'claims of w2-k8s': 'default/data\ndefault/log\n' })).toEqual([
    'claims of w2-k8s',
    'w2-k8s stays: it has the data of default/data, default/log',
  ]);
  expect(await removal({ drain: 'cannot delete Pods that declare no controller: default/bare' })).toEqual([
    'claims of w2-k8s',
    'drain w2-k8s',
    'w2-k8s stays: cannot delete Pods that declare no controller: default/bare',
  ]);
});
