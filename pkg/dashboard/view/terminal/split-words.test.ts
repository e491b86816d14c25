import { execFileSync } from 'node:child_process';
import { splitWords } from './split-words.ts';

test.each([
  String.raw`get pods -o jsonpath="{.metadata.labels.app\.kubernetes\.io/name}"`,
  String.raw`a "b\"c\\d\$e\n" 'f\g' h\ i ""`,
  `exec web -- sh -c 'ls | wc -l; echo >x' "|" \\;`,
  'delete pod a # but not b',
  'label pod a b=c#d',
])('splits %s as sh does', (line) => {
  const words = execFileSync('sh', ['-c', `printf '%s\\0' ${line}`], { encoding: 'utf8' });
  expect(splitWords(line)).toEqual({ words: words.split('\0').slice(0, -1) });
});

test.each([
  'delete deploy a; kubectl get deploy b',
  'delete pod a && kubectl get pod b',
  'get pods|wc',
  'get pods >>x',
])('rejects %s, whose second part would become arguments', (line) =>
  expect(splitWords(line)).toEqual({ problem: 'operator' }),
);

test('rejects an open quote', () => expect(splitWords('get "pods')).toEqual({ problem: 'open-quote' }));
