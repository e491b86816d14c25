import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isPodReady } from '../../api/pod.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { History } from '../history/history.ts';
import { readRecording } from '../history/recording.ts';
import { Steps } from '../history/steps.ts';
import { decompressRecording } from './compression.ts';

test('opens a recording from release 29933703 without loss', async () => {
  const file = path.resolve(__dirname, '../../../test/repository/releases/stores/29933703/recording.json.gz');
  const history = new History();
  readRecording(await decompressRecording(new Uint8Array(readFileSync(file))), history, new Steps());
  const readyAfter = (changes: number): number =>
    [...history.stateAfter(changes).of('pods').values()].filter((pod) => isPodReady(pod as Pod)).length;
  const counts = history.changes.map((_change, index) => readyAfter(index + 1));
  expect([...new Set(counts)]).toEqual([0, 1, 2, 3]);
  expect(history.stateAfter(history.changes.length).of('nodes').size).toBe(2);
});

test.each(['b1412221', 'e91122d6', 'dfcad222'])("opens check-operator's recording from release %s", async (release) => {
  const name = `${release}/check-operator/crash-01-create-create-configmaps-first.json.gz`;
  const bytes = readFileSync(path.resolve(__dirname, '../../../test/repository/releases/stores', name));
  const history = new History();
  readRecording(await decompressRecording(new Uint8Array(bytes)), history, new Steps());
  const state = history.stateAfter(0);
  expect(['nodes', 'namespaces', 'services', 'events'].map((resource) => state.of(resource).size)).toEqual([
    3, 4, 1, 3,
  ]);
});
