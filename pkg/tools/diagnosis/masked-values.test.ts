import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Recording } from '../../../test/integration/diagnosis/recorded-server.ts';
import { ClusterState } from '../history/cluster-state.ts';
import { isMasked, ValueMask } from '../history/value-mask.ts';
import { modelOf } from './model/model.ts';
import { problemsOf, type Problem } from './problems.ts';

const fixesOf = ({ command, suggestion }: Problem): readonly string[] => [command ?? [], suggestion ?? []].flat();

test.each(['cases', 'joins', 'public-1', 'public-2', 'public-3'])(
  'hiding the values of %s, as a recording does, leads to no other fix, and to no claim about a placeholder',
  (name) => {
    const file = path.join(__dirname, 'testdata', `${name}.json.gz`);
    const { objects, now } = JSON.parse(gunzipSync(readFileSync(file)).toString()) as Recording;
    const plain = new ClusterState(Object.entries(objects));
    const mask = new ValueMask();
    const masked = new ClusterState([...plain].map(([id, object]) => [id, mask.apply(object)]));
    const knownFixes = new Set(problemsOf(modelOf(plain), { now }).flatMap(fixesOf));
    const problems = problemsOf(modelOf(masked), { now });
    expect(problems.length).toBeGreaterThan(0);
    expect(problems.flatMap(fixesOf).filter((fix) => !knownFixes.has(fix))).toEqual([]);
    expect(problems.map(({ sentence, reasoning }) => sentence.en + reasoning.en).filter(isMasked)).toEqual([]);
  },
);
