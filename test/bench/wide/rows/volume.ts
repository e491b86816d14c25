/** The commands that copy or remove a cluster's data, beside the plain tools on the same kind of files. */
import { mkdir } from 'node:fs/promises';
import { assert } from '../../../../pkg/base/assert.ts';
import type { CoxswainCommand } from '../coxswain-command.ts';
import { run, untilSuccess, upstreamKubectl, type Command } from '../programs.ts';
import { secondsOf, type Peer, type Work } from '../recorder.ts';
import { defaultNamespace, type Rig } from '../rig.ts';
import { fillDirectory, fillScript } from '../sample-files.ts';

const sync: Command = ['sync', '--file-system', '.'];

/** The disk first writes what earlier steps have left, which would otherwise count. */
function onIdleDisk(work: Work): Work {
  return async () => {
    await run(sync);
    return secondsOf(work);
  };
}

/** The peer runs only once, however many rows it has. */
function plainTool(name: string, command: Command, prepare?: Work): Peer {
  let seconds: Promise<unknown> | undefined;
  const measure = async (): Promise<unknown> => {
    await prepare?.();
    return onIdleDisk(() => run(command).then(() => run(sync)))();
  };
  return { name, work: () => (seconds ??= measure()) };
}

function plainTools(): Readonly<Record<'pack' | 'copy' | 'unpack' | 'remove', Peer>> {
  const pack = plainTool('tar -c', ['tar', '-cf', 'plain/files.tar', '-C', 'plain/files', '.']);
  const copy = plainTool('cp -a', ['cp', '-a', 'plain/files', 'plain/copy']);
  const unpack = plainTool('tar -x', ['tar', '-xf', 'plain/files.tar', '-C', 'plain/unpacked'], pack.work);
  return { pack, copy, unpack, remove: plainTool('rm -r', ['rm', '-r', 'plain/copy'], copy.work) };
}

/** Returns a check that the cluster of the current context has the whole volume. */
async function fillVolume(rig: Rig, megabytes: number, files: number): Promise<() => Promise<void>> {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '100Gi' } } };
  await rig.client.raw('POST', `${defaultNamespace}/persistentvolumeclaims`, { metadata: { name: 'data' }, spec });
  await rig.runPod('data', ['sleep', 'inf'], { claim: 'data' });
  const inPod = [...upstreamKubectl, 'exec', '-i', 'data', '--'];
  await run([...inPod, 'sh', '-s', '/data', `${megabytes}`, `${files}`], { inputFile: fillScript });
  const summary = (): Promise<string> =>
    run([...inPod, 'sh', '-c', 'ls /data | wc -l; tail -c 1000000 /data/large | md5sum']);
  const expected = await summary();
  return async () =>
    assert((await untilSuccess(summary)) === expected, 'the volume has its files, and the end of the large one');
}

export async function measureVolume(rig: Rig, coxswain: CoxswainCommand): Promise<void> {
  const { recorder } = rig;
  const megabytes = recorder.sized(500);
  const files = recorder.sized(20_000);
  const requireWholeVolume = await fillVolume(rig, megabytes, files);
  await fillDirectory('plain/files', megabytes, files);
  await mkdir('plain/unpacked');
  const { pack, copy, unpack, remove } = plainTools();
  const title = (command: string): string => `coxswain ${command}, with ${megabytes} MB in ${files} files`;
  const whole = (...words: readonly string[]): Work => onIdleDisk(() => coxswain.run(...words));
  const until = (phase: string, ...words: readonly string[]): Work =>
    onIdleDisk(() => coxswain.secondsUntil(phase, words));
  const selects = (...names: readonly string[]): boolean =>
    names.some((name) => recorder.selectsAnyOf(`volume/${name}`));

  if (selects('save', 'restore', 'reset')) {
    await recorder.step('volume/save', title('save'), whole('save', 'bench', 'saved.tar'), pack);
  }
  if (selects('fork', 'delete')) {
    const fork = until('saved cluster extracted', 'fork', 'bench', 'fork');
    await recorder.step('volume/fork', title('fork without its start'), fork, copy);
    await requireWholeVolume();
    await recorder.step('volume/delete', title('delete'), whole('delete', 'fork', '--force'), remove);
  }
  if (selects('checkpoint', 'rollback')) {
    await recorder.step('volume/checkpoint', title('checkpoint'), whole('checkpoint', 'bench'), copy);
    await recorder.row('volume/rollback', title('rollback'), whole('rollback', 'bench'));
  }
  await recorder.step('volume/stop', title('stop'), whole('stop', 'bench'));
  if (selects('restore', 'reset')) {
    const restore = until('saved cluster extracted', ...coxswain.creation('restored', '--from=saved.tar'));
    await recorder.step('volume/restore', title('create --from without its start'), restore, unpack);
    await requireWholeVolume();
    const reset = until('initial disks extracted', 'reset', 'restored', '--force');
    await recorder.row('volume/reset', title('reset without its start'), reset, unpack);
    await coxswain.run('delete', 'restored', '--force');
  }
  await recorder.row('volume/start', title('start'), whole('start', 'bench'));
}
