import { aboutCluster, advice, type Advice, coxswain, formatAdvice, joinAdvice, setting } from './advice.ts';

const dev = { cluster: { name: 'dev' } };

test('a command gets the flag that selects the cluster, before its arguments', () => {
  const text = advice`run ${coxswain('image list')} or ${coxswain('shell', 'w1', '--', 'ls')}`;
  expect(formatAdvice(text)).toBe('run "coxswain image list" or "coxswain shell w1 -- ls"');
  expect(formatAdvice(text, dev)).toBe('run "coxswain image list --name=dev" or "coxswain shell --name=dev w1 -- ls"');
});

test('a command that takes no cluster gets none', () => {
  expect(formatAdvice(coxswain('doctor'), dev)).toBe('"coxswain doctor"');
});

test('advice about another cluster keeps that cluster', () => {
  const text = aboutCluster({ name: 'third' }, aboutCluster({ name: 'other' }, coxswain('delete')));
  expect(formatAdvice(text, dev)).toBe('"coxswain delete --name=other"');
});

test('the program, the directory and the arguments are quoted', () => {
  const style = { cluster: { stateDirectory: "/it's $here" }, program: ['node', 'my dist/coxswain.cjs'] };
  expect(formatAdvice(coxswain('save', 'a b'), style)).toBe(
    String.raw`"node 'my dist/coxswain.cjs' save --state-dir='/it'\''s $here' 'a b'"`,
  );
});

test('text that looks like a command stays text', () => {
  const podLog = 'run "coxswain delete"';
  expect(formatAdvice(advice`the pod printed: ${podLog}`, dev)).toBe(`the pod printed: ${podLog}`);
});

test('a setting is a flag, or the option of a library', () => {
  const text = advice`omit ${setting('api-port')}, or use ${setting('driver', 'docker')} without --driver`;
  const optionsByFlag = new Map(Object.entries({ 'api-port': 'apiPort', driver: 'driver' }));
  expect(formatAdvice(text)).toBe('omit --api-port, or use --driver=docker without --driver');
  expect(formatAdvice(text, { optionsByFlag })).toBe('omit apiPort, or use driver: docker without --driver');
});

test('advice can be nested and joined, and survives JSON', () => {
  const text = joinAdvice([advice`${0} are up`, advice`run ${coxswain('start')}`], '; ');
  const received = JSON.parse(JSON.stringify(text)) as Advice;
  expect(formatAdvice(received, dev)).toBe('0 are up; run "coxswain start --name=dev"');
});
