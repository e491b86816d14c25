/** The streams of `kubectl cp`, `exec` and `logs`. */
import { readdir, rm, stat } from 'node:fs/promises';
import { assert } from '../../../../pkg/base/assert.ts';
import { median } from '../../../support/median.ts';
import { repeat, run, upstreamKubectl, whileRunning } from '../programs.ts';
import { loadInPod, type Rig } from '../rig.ts';
import { fillDirectory } from '../sample-files.ts';

const logLineBytes = 100;

async function requireSize(file: string, bytes: number): Promise<void> {
  assert((await stat(file)).size === bytes, `${file} has ${bytes} bytes`);
}

export async function measureCopies(rig: Rig): Promise<void> {
  const megabytes = rig.recorder.sized(100);
  const files = rig.recorder.sized(5000);
  await fillDirectory('copies/large', megabytes, 0);
  await fillDirectory('copies/small', 0, files - 1);
  await rig.kubectl('cp', 'copies', 'client:/tools');
  const large = 'copies/large/large';

  await rig.withBothKubectls('copy/upload', `cp ${megabytes} MB to a pod`, (kubectl, tag) =>
    run([...kubectl, 'cp', large, `client:/tools/copies/large-${tag}`]),
  );
  await rig.withBothKubectls('copy/download', `cp ${megabytes} MB from a pod`, async (kubectl, tag) => {
    await run([...kubectl, 'cp', `client:/tools/${large}`, `copies/large-${tag}`]);
    await requireSize(`copies/large-${tag}`, megabytes * 2 ** 20);
  });
  await rig.withBothKubectls('copy/files-to', `cp ${files} files to a pod`, (kubectl, tag) =>
    run([...kubectl, 'cp', 'copies/small', `client:/tools/copies/small-${tag}`]),
  );
  await rig.withBothKubectls('copy/files-from', `cp ${files} files from a pod`, async (kubectl, tag) => {
    await run([...kubectl, 'cp', 'client:/tools/copies/small', `copies/small-${tag}`]);
    assert((await readdir(`copies/small-${tag}`)).length === files, 'all files arrive');
  });
  await rig.withBothKubectls('copy/stdin', `exec with ${megabytes} MB of input`, async (kubectl) => {
    const bytes = await run([...kubectl, 'exec', '-i', 'client', '--', 'wc', '-c'], { inputFile: large });
    assert(Number(bytes) === megabytes * 2 ** 20, 'the whole input arrives');
  });
  await rig.withBothKubectls('copy/stdout', `exec with ${megabytes} MB of output`, (kubectl) =>
    run([...kubectl, 'exec', 'client', '--', 'cat', `/tools/${large}`], { outputFile: '/dev/null' }),
  );
  await rm('copies', { recursive: true });
  await run(rig.inClientPod('rm', '-r', '/tools/copies'));
}

function medianDelaySeconds(): Promise<number> {
  return whileRunning([...upstreamKubectl, 'logs', '--follow', '--tail=0', 'ticks'], async (nextLine) => {
    const delaysMs: number[] = [];
    await repeat(40, async () => {
      const writtenMs = Number(await nextLine());
      delaysMs.push(performance.timeOrigin + performance.now() - writtenMs);
    });
    return median(delaysMs) / 1000;
  });
}

export async function measureLogs(rig: Rig): Promise<void> {
  const { recorder } = rig;
  const lines = recorder.sized(200_000);
  // The kubelet does not rotate the log of a container that has exited.
  await rig.runPod('exited', ['true'], { runsOnce: true });
  const logFile = `/logs/default_exited_${await rig.field('pod/exited', '.metadata.uid')}/main/0.log`;
  await run(rig.inClientPod(loadInPod, 'write-log', logFile, `${lines}`));

  await rig.withBothKubectls('logs/all', `logs with ${lines} lines`, async (kubectl) => {
    await run([...kubectl, 'logs', 'exited'], { outputFile: 'log' });
    await requireSize('log', lines * logLineBytes);
  });
  await recorder.row('logs/since', `logs --since, of ${lines} lines`, () =>
    rig.kubectl('logs', 'exited', '--since=1s'),
  );
  await recorder.row('logs/tail', `logs --tail, of ${lines} lines, 5 times`, () =>
    repeat(5, () => rig.kubectl('logs', 'exited', '--tail=10')),
  );
  await rig.runPod('ticks', [loadInPod, 'tick']);
  await recorder.row('logs/follow', 'the median delay of a line in logs -f', medianDelaySeconds);
  await rig.kubectl('delete', 'pods', 'exited', 'ticks');
}
