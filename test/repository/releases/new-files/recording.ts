import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import type * as Library from '../../../../pkg/embedded/library.ts';
import type * as HistoryModule from '../../../../pkg/history/history.ts';
import type * as RecordingModule from '../../../../pkg/history/recording.ts';
import type * as StepsModule from '../../../../pkg/history/steps.ts';
import { deploySample, kubectl, loadSource, repository, type Outcome } from './checkouts.ts';

/** Reads a recording with the code of a release's dashboard, which must then write the same recording. */
export async function openRecording(release: string, file: string): Promise<Outcome> {
  const { History } = loadSource<typeof HistoryModule>(release, 'pkg/history/history.ts');
  const { Steps } = loadSource<typeof StepsModule>(release, 'pkg/history/steps.ts');
  const { readRecording, recordingText } = loadSource<typeof RecordingModule>(release, 'pkg/history/recording.ts');
  const text = gunzipSync(await readFile(file)).toString();
  const history = new History();
  const steps = new Steps();
  let title: RecordingModule.RecordingTitle;
  try {
    title = readRecording(text, history, steps);
  } catch (err) {
    assert.match(String(err), /has format version/);
    return 'rejected';
  }
  assert.notEqual(history.stateAfter(history.changes.length).of('nodes').size, 0);
  assert.deepEqual(JSON.parse(recordingText(history, steps, title)), JSON.parse(text));
  return 'opened whole';
}

/** Checks the file of `record()`. */
export async function checkRecording(release: string, directory: string): Promise<Outcome> {
  const file = path.join(directory, 'recording.json.gz');
  const kubeconfig = path.join(directory, 'kubeconfig');
  const { startControlPlane } = loadSource<typeof Library>(repository, 'pkg/embedded/library.ts');
  const controlPlane = await startControlPlane({ nodes: 2 });
  try {
    await writeFile(kubeconfig, controlPlane.kubeconfig);
    await deploySample(kubeconfig);
    await kubectl(kubeconfig, '--namespace=sample', 'delete', 'pods', '--all');
    await controlPlane.record(file);
  } finally {
    await controlPlane.stop();
  }
  return openRecording(release, file);
}
