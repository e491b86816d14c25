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
  // The watch of another resource delivers an earlier revision.
  history.add(written('c', 11, second + 10));
  return history;
}

describe('History', () => {
  test('reconstructs the cluster at any revision, in both directions', () => {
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

  test('a returned state is not modified by later changes', () => {
    const history = threeChanges();
    const first = history.stateAfter(1);
    history.stateAfter(3);
    expect([...first].map(([id]) => id)).toEqual(['pods/default/a', 'pods/default/c']);
  });

  test('ignores duplicate watch events', () => {
    const history = threeChanges();
    history.add(written('b', 12, second + 900));
    history.add({ revision: 14, at: second + 900, id: 'pods/default/a' });
    expect(history.changes).toHaveLength(3);
  });

  test('accepts the writer before or after the change', () => {
    const history = threeChanges();
    const writer = { user: 'anna', agent: 'kubectl' };
    history.addWriter({ ...writer, revision: 14, at: second + 25 });
    history.addWriter({ ...writer, revision: 20, at: second + 700 });
    history.add({ revision: 20, id: 'pods/default/b' });
    const [, , deleted, last] = history.changes;
    expect(deleted).toMatchObject({ author: { role: 'person', name: 'anna' }, at: second + 25 });
    expect(last).toMatchObject({ author: { role: 'person', name: 'anna' }, at: second + 700 });
  });

  test('spreads the changes of one second in revision order', () => {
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

  test('times never decrease and never precede the first known time', () => {
    const history = new History();
    history.addInitial([['pods/default/a', pod('a', 1)]]);
    const time = (seconds: number): string => new Date(second + seconds * 1000).toISOString();
    const known = (revision: number, seconds: number): NewChange => ({
      revision,
      id: `pods/default/p${revision}`,
      after: pod(`p${revision}`, revision, { managedFields: [{ manager: 'kubectl', time: time(seconds) }] }),
    });
    for (const change of [known(9, 4), { revision: 4, id: 'pods/default/a' }, known(7, 2), known(8, 1), known(6, 2)])
      history.add(change);
    history.add({ ...known(10, 4), at: second + 4900 });
    history.estimateTimes();
    const times = history.changes.map(({ at }) => at - second);
    expect(times).toEqual([...times].sort((a, b) => a - b));
    expect(times[0]).toBeGreaterThanOrEqual(2000);
    expect(times.at(-1)).toBe(4900);
  });
});

describe('a rollback, which writes below the API server', () => {
  const id = 'deployments.apps/default/web';
  const web = (revision: number, generation: number): ApiObject => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: {
      name: 'web',
      uid: 'web',
      generation,
      resourceVersion: String(revision),
      managedFields: [{ manager: 'kube-controller-manager', subresource: 'status', time: '2026-12-24T12:00:00Z' }],
    },
  });

  test('is the author of an object that returns, and of an update that is undone', () => {
    const history = new History();
    history.addInitial([[id, web(1, 2)]]);
    history.add({ revision: 2, at: 1000, id });
    history.add({ revision: 3, at: 2000, id, after: web(3, 2) });
    history.add({ revision: 4, at: 3000, id, after: web(4, 1) });
    expect(history.changes.map(({ author }) => author.name)).toEqual(['', 'Rollback', 'Rollback']);
  });

  test('does not make the last manager the creator if the deletion is not in the history', () => {
    const history = new History();
    history.add({ revision: 3, at: 2000, id, after: web(3, 2) });
    expect(history.changes[0]?.author).toEqual({ role: 'server', name: '' });
  });

  test('leaves the times in order if one watch is late', () => {
    const history = new History();
    history.add({ revision: 5, at: 1000, id, after: web(5, 1) });
    history.add({ revision: 3, at: 9000, id: `${id}-2`, after: web(3, 1) });
    expect(history.changes.map(({ at }) => at)).toEqual([1000, 1000]);
  });
});
