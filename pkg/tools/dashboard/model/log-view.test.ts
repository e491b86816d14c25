import type { ApiObject } from '../../../client/resource.ts';
import type { Change } from '../../history/change.ts';
import type { LogLine } from './log-buffer.ts';
import { splitAtMatches, filterLines, linesUntil, stripAnsi, deletedPods } from './log-view.ts';
import type { Workload } from '../../diagnosis/model/workloads.ts';

const line = (at: number, pod: string, text: string): LogLine => ({
  at,
  source: { id: pod, pod: `pods/default/${pod}`, container: 'app' },
  text,
});

test('returns the last matching lines up to the cursor', () => {
  const lines = [line(1, 'a', 'GET /'), line(2, 'b', 'get /x'), line(3, 'a', 'POST /'), line(4, 'a', 'GET /y')];
  const all = { text: '', pod: undefined, container: undefined };
  const texts = (filter: object, linesMax = 9, until = 9) => {
    const { lines: shown, count } = linesUntil(filterLines(lines, { ...all, ...filter }), until, linesMax);
    return [count, ...shown.map(({ text }) => text)];
  };
  expect(texts({ text: 'get' })).toEqual([3, 'GET /', 'get /x', 'GET /y']);
  expect(texts({ text: 'get' }, 1)).toEqual([3, 'GET /y']);
  expect(texts({}, 9, 2)).toEqual([2, 'GET /', 'get /x']);
  expect(texts({ pod: 'pods/default/b' })).toEqual([1, 'get /x']);
  expect(texts({ container: 'other' })).toEqual([0]);
});

test('splits a line at the search matches', () => {
  expect(splitAtMatches('an Error, error', 'error')).toEqual(['an ', 'Error', ', ', 'error', '']);
  expect(splitAtMatches('text', '')).toEqual(['text']);
  expect(splitAtMatches('İstanbul', 'stan')).toEqual(['İstanbul']);
});

test('strips ANSI escape codes', () => {
  expect(stripAnsi('\u001b[1;32mINFO\u001b[0m ready \u001b]0;title\u0007[x]')).toBe('INFO ready [x]');
});

test('finds deleted pods by their labels', () => {
  const gone = (name: string, namespace: string, app: string): Change =>
    ({
      id: `pods/${namespace}/${name}`,
      verb: 'delete',
      before: { metadata: { labels: { app, 'pod-template-hash': '1' } } } as unknown as ApiObject,
    }) as unknown as Change;
  const changes = [gone('a', 'default', 'web'), gone('b', 'shop', 'web'), gone('c', 'default', 'api')];
  const workload = { namespace: 'default', labels: { app: 'web', 'pod-template-hash': '2' } } as unknown as Workload;
  expect(deletedPods(workload, changes)).toEqual([changes[0]]);
  expect(deletedPods({ ...workload, labels: {} }, changes)).toEqual([]);
});
