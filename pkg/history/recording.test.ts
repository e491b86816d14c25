import type { ApiObject } from '../client/resource.ts';
import type { ObjectId } from './change.ts';
import { History } from './history.ts';
import { readRecording, recordingText } from './recording.ts';
import { Steps } from './steps.ts';

const second = Date.parse('2026-12-24T12:01:03Z');
const title = { title: 'a pod gets a node', savedAt: second + 9000 };

function pod(name: string, revision: number, more: object = {}): ApiObject {
  const metadata = { name, namespace: 'default', uid: name, resourceVersion: String(revision) };
  return { apiVersion: 'v1', kind: 'Pod', metadata, ...more };
}

function sampleHistory(): { readonly history: History; readonly steps: Steps } {
  const [history, steps] = [new History(), new Steps()];
  history.addInitial([
    ['pods/default/a', pod('a', 1)],
    ['secrets/default/key', pod('key', 1, { data: { password: 'aHVudGVyMg==' } })],
  ]);
  const write = (revision: number, id: ObjectId, after?: ApiObject): void =>
    history.add({ revision, at: second + revision * 100.25, id, ...(after && { after }) });
  write(4, 'pods/default/b', pod('b', 4));
  write(5, 'pods/default/b', pod('b', 5, { spec: { nodeName: 'worker-1', containers: [] } }));
  write(6, 'pods/default/a');
  write(7, 'secrets/default/key', pod('key', 7, { data: { password: 'bmV3' } }));
  history.addWriter({ revision: 6, at: second + 650, user: 'alice', agent: 'kubectl' });
  steps.add({ at: second, tookMs: 2, process: 'kube-scheduler', source: 'a#b', name: 'Scheduling', revision: 5 });
  return { history, steps };
}

test('a recording shows that a variable changed, but none of its values', () => {
  const withPassword = (revision: number, value: string) =>
    pod('a', revision, { spec: { containers: [{ env: [{ name: 'DB_PASSWORD', value }] }] } });
  const history = new History();
  history.addInitial([['pods/default/a', withPassword(1, 'hunter2')]]);
  history.add({ revision: 2, at: second, id: 'pods/default/a', after: withPassword(2, 'hunter3') });
  const text = recordingText(history, new Steps(), title);
  expect(text).not.toContain('hunter');
  const opened = new History();
  readRecording(text, opened, new Steps());
  expect(opened.changes[0]).toMatchObject({ before: withPassword(1, '***1'), after: withPassword(2, '***2') });
});

test('a recording round-trips the history', () => {
  const { history, steps } = sampleHistory();
  const [again, stepsAgain] = [new History(), new Steps()];
  expect(readRecording(recordingText(history, steps, title), again, stepsAgain)).toEqual(title);
  expect(again.changes).toEqual(history.changes.slice(0, 3));
  expect(again.changes.at(-1)?.author).toEqual({ role: 'person', name: 'alice' });
  for (const count of [0, 1, 2, 3]) {
    const cluster = new Map(history.stateAfter(count));
    cluster.delete('secrets/default/key');
    expect(new Map(again.stateAfter(count))).toEqual(cluster);
  }
  expect(stepsAgain.ofRevision(5)).toEqual(steps.ofRevision(5));
});

test('Secrets are never recorded', () => {
  const { history, steps } = sampleHistory();
  expect(recordingText(history, steps, title)).not.toMatch(/secrets|password|aHVudGVyMg|bmV3/);
});

test('rejects foreign, corrupt and newer files with a reason', () => {
  const read = (text: string) => () => readRecording(text, new History(), new Steps());
  for (const text of ['', 'PNG', '{}', 'null', '[]']) expect(read(text)).toThrow('not a cluster recording');
  const { history, steps } = sampleHistory();
  const text = recordingText(history, steps, title);
  expect(read(text.replace('"version":1', '"version":2'))).toThrow('upgrade Coxswain to open it');
  expect(read(text.replace(/"changes":.*"steps"/, '"changes":[[5,1,"pods//x",{"a":{"b":[1]}}]],"steps"'))).toThrow(
    'corrupt',
  );
});
