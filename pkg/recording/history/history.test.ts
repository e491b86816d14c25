import type { ApiObject } from '../../client/resource.ts';
import { History, type NewChange } from './history.ts';

const second = Date.parse('2026-12-24T12:01:03Z');

const pod = (name: string, revision: number, more: object = {}): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', resourceVersion: String(revision), ...more },
});

const written = (name: string, revision: number, at?: number): NewChange => ({
  revision,
  at,
  id: `pods/default/${name}`,
  after: pod(name, revision),
});

const namesAfter = (history: History, count: number): readonly string[] =>
  [...history.stateAfter(count)].map(([id, { metadata }]) => `${id.split('/')[2]}@${metadata.resourceVersion}`).sort();

function threeChanges(): History {
  const history = new History();
  history.addInitial([['pods/default/a', pod('a', 5)]]);
  history.add(written('b', 12, second + 20));
  history.add({ revision: 14, at: second + 30, id: 'pods/default/a' });
  // Another resource's watch brings what was written before.
  history.add(written('c', 11, second + 10));
  return history;
}

describe('History', () => {
  test('the cluster stands at any revision, forwards and backwards', () => {
    const history = threeChanges();
    expect(history.changes.map(({ revision, verb }) => `${revision} ${verb}`)).toEqual([
      '11 create',
      '12 create',
      '14 delete',
    ]);
    expect(namesAfter(history, 3)).toEqual(['b@12', 'c@11']);
    expect(namesAfter(history, 1)).toEqual(['a@5', 'c@11']);
    expect(namesAfter(history, 0)).toEqual(['a@5']);
    expect(namesAfter(history, 2)).toEqual(['a@5', 'b@12', 'c@11']);
  });

  test('a world that was given away stays as it is', () => {
    const history = threeChanges();
    const first = history.stateAfter(1);
    history.stateAfter(3);
    expect([...first].map(([id]) => id)).toEqual(['pods/default/a', 'pods/default/c']);
  });

  test('what a watch brings twice counts once', () => {
    const history = threeChanges();
    history.add(written('b', 12, second + 900));
    history.add({ revision: 14, at: second + 900, id: 'pods/default/a' });
    expect(history.changes).toHaveLength(3);
  });

  test('who made a change may be told before it or after it', () => {
    const history = threeChanges();
    const writer = { user: 'anna', agent: 'kubectl' };
    history.addWriter({ ...writer, revision: 14, at: second + 25 });
    history.addWriter({ ...writer, revision: 20, at: second + 700 });
    history.add({ revision: 20, id: 'pods/default/b' });
    const [, , deleted, last] = history.changes;
    expect(deleted).toMatchObject({ author: { role: 'person', name: 'anna' }, at: second + 25 });
    expect(last).toMatchObject({ author: { role: 'person', name: 'anna' }, at: second + 700 });
  });

  test('changes of one second are spread over it in their order', () => {
    const history = new History();
    const time = new Date(second).toISOString();
    for (const revision of [1, 2, 3])
      history.add({
        revision,
        id: `pods/default/p${revision}`,
        after: pod(`p${revision}`, revision, { managedFields: [{ manager: 'kubectl', time }] }),
      });
    history.add({ revision: 4, id: 'pods/default/p1' });
    history.estimateTimes();
    expect(history.changes.map(({ at }) => at - second)).toEqual([200, 400, 600, 800]);
    expect(history.countAt(second + 500)).toBe(2);
  });

  test('times never run backwards, and nothing is older than the first that is known', () => {
    const history = new History();
    history.addInitial([['pods/default/a', pod('a', 1)]]);
    const time = (seconds: number): string => new Date(second + seconds * 1000).toISOString();
    const told = (revision: number, seconds: number): NewChange => ({
      revision,
      id: `pods/default/p${revision}`,
      after: pod(`p${revision}`, revision, { managedFields: [{ manager: 'kubectl', time: time(seconds) }] }),
    });
    for (const change of [told(9, 4), { revision: 4, id: 'pods/default/a' }, told(7, 2), told(8, 1), told(6, 2)])
      history.add(change);
    history.add({ ...told(10, 4), at: second + 4900 });
    history.estimateTimes();
    const times = history.changes.map(({ at }) => at - second);
    expect(times).toEqual([...times].sort((a, b) => a - b));
    expect(times[0]).toBeGreaterThanOrEqual(2000);
    expect(times.at(-1)).toBe(4900);
  });
});
