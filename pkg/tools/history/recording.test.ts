import type { ApiObject } from '../../client/resource.ts';
import type { ObjectId } from './change.ts';
import { History } from './history.ts';
import { readRecording, recordingText } from './recording.ts';
import { SecretValues, type KnownSecrets } from './secret-values.ts';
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

describe('the text that programs have written', () => {
  const exited = (message: string, reason = 'Error') => ({
    status: { containerStatuses: [{ state: { terminated: { exitCode: 1, reason, message } } }] },
  });

  function known(sinceRevision: number, ...secrets: readonly string[]): KnownSecrets {
    const values = new SecretValues();
    for (const secret of secrets) values.add(secret);
    return { values, sinceRevision };
  }

  /** Returns an object that was created at revision 5, as a recording has it. */
  function recorded(fields: object, secrets?: KnownSecrets, name = 'a'): ApiObject | undefined {
    const history = new History();
    history.add({ revision: 5, at: second, id: `pods/default/${name}`, after: pod(name, 5, fields) });
    const opened = new History();
    readRecording(recordingText(history, new Steps(), title, secrets), opened, new Steps());
    return opened.changes[0]?.after;
  }

  test.each([
    ['a termination message', exited],
    ["a probe's output", (text: string) => ({ reason: 'Unhealthy', message: `Liveness probe failed: ${text}` })],
    ["an operator's event", (message: string) => ({ reason: 'Failed', message })],
    ['an annotation', (note: string) => ({ template: { metadata: { annotations: { note } } } })],
    ['JSON in an annotation', (text: string) => ({ template: { annotations: { state: JSON.stringify({ text }) } } })],
    ['an argument', (text: string) => ({ spec: { containers: [{ args: [text] }] } })],
  ])("%s loses only a Secret's value", (_, fieldsWith) => {
    expect(recorded(fieldsWith('no login with hunter2'), known(1, 'hunter2'))).toMatchObject(
      fieldsWith('no login with ***1'),
    );
  });

  test('a termination message loses the values of variables', () => {
    const fields = {
      ...exited('cannot use hunter2'),
      spec: { containers: [{ env: [{ name: 'A', value: 'hunter2' }] }] },
    };
    expect(recorded(fields, known(1))).toMatchObject(exited('cannot use ***1'));
  });

  test.each([
    ['are unknown', undefined],
    ['are known only from a later revision', known(9)],
  ])('all output is hidden if the Secrets %s', (_, secrets) => {
    expect(recorded(exited('got hunter2'), secrets)).toMatchObject(exited('***1'));
    const probed = (output: string) => ({ message: `Readiness probe failed: ${output}` });
    expect(recorded(probed('got hunter2'), secrets)).toMatchObject(probed('***1'));
    for (const fields of [probed('HTTP probe failed with statuscode: 404'), exited('exec: not found', 'StartError')]) {
      expect(recorded(fields, secrets)).toMatchObject(fields);
    }
  });

  test('a label loses a distinctive value, but names, images and selectors stay', () => {
    const secrets = known(1, 'postgres', 'shop-database', 'd41d8cd98f00b204');
    const fields = (token: string) => ({ spec: { image: 'postgres:17', selector: { app: 'shop-database', token } } });
    expect(recorded(fields('d41d8cd98f00b204'), secrets, 'shop-database-0')).toEqual(
      pod('shop-database-0', 5, fields('***1')),
    );
  });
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
