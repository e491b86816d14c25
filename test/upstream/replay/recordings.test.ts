import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import type { Scenario } from './recording.ts';
import { isChosen, readRecordings, recordScenario, writeRecordings } from './recordings.ts';

let folder: string;
beforeEach(() => {
  folder = temporaryDirectory('recordings-');
});

const scenario = (name: string, area = 'x'): Scenario => ({ name, area, steps: [] });

test('the recordings of the repository are read', () => {
  const { scenarios, transcripts, verdicts } = readRecordings([path.join(__dirname, '../recorded/conversations')]);
  expect(scenarios.length).toBeGreaterThan(200);
  expect(transcripts.length).toBeGreaterThan(20);
  expect(Object.keys(verdicts).length).toBeGreaterThan(50);
});

test('new recordings replace those of the same name, in packed and in plain directories', () => {
  const write = (...scenarios: readonly Scenario[]) =>
    writeRecordings(folder, { scenarios, transcripts: [], verdicts: {} });
  const areas = () => readRecordings([folder]).scenarios.map(({ name, area }) => `${name} ${area}`);
  write(scenario('a'), scenario('b'));
  write(scenario('a', 'new'), scenario('c'));
  expect(areas()).toEqual(['a new', 'b x', 'c x']);
  rmSync(path.join(folder, 'scenarios.jsonl.gz'));
  mkdirSync(path.join(folder, 'scenarios'));
  writeFileSync(path.join(folder, 'scenarios/b.json'), JSON.stringify(scenario('b')));
  write(scenario('a'), scenario('b', 'new'));
  expect(areas()).toEqual(['a x', 'b new']);
  expect(readdirSync(folder)).toEqual(['scenarios']);
  expect(readFileSync(path.join(folder, 'scenarios/a.json'), 'utf8')).toMatch(/^{\n "name": "a",\n/);
});

test('a directory without recordings is an error', () => {
  expect(() => readRecordings([folder])).toThrow(`there are no recordings in ${folder}`);
});

test('recordings are chosen by patterns', () => {
  expect(['patch-a', 'ssa', 'ssa-b', 'xssa'].filter((name) => isChosen(name, 'patch-*,ssa'))).toEqual([
    'patch-a',
    'ssa',
  ]);
});

test('a scenario is recorded only if all its steps have responses', () => {
  const inner = { method: 'POST', path: '/b' };
  const watched = { watch: { path: '/a' }, steps: [inner, { sleepMs: 1 }] };
  const whole = { ...scenario('a'), steps: [watched] };
  const answers = new Map<(typeof whole.steps)[number] | typeof inner, object>([[watched, { status: 200 }]]);
  expect(recordScenario(whole, answers)).toBeUndefined();
  answers.set(inner, { status: 201 });
  expect(recordScenario(whole, answers)?.steps).toEqual([
    {
      watch: { path: '/a' },
      steps: [{ method: 'POST', path: '/b', expect: { status: 201 } }, { sleepMs: 1 }],
      expect: { status: 200 },
    },
  ]);
});
