import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Node } from '../../generated/types/core-v1.ts';
import { splitWords } from '../view/terminal/split-words.ts';
import { beginLesson, resumeLesson, type Begun } from './start-lesson.ts';
import { leaveLesson } from './clean-up-lesson.ts';
import type { Kubectl } from './lesson-kubectl.ts';
import { namespaceOf, withNode } from './lesson.ts';
import { lessons } from './lessons.ts';
import { Classroom } from './testing/lesson-cluster.ts';
import { roads, type Step } from './testing/solutions.ts';

const minuteMs = 60_000;
const everything = 'all,pvc,configmaps,resourcequotas,pdb,hpa,roles,rolebindings';

/** What a lesson may change about nodes. */
async function nodesOf({ learner }: Classroom): Promise<readonly object[]> {
  const { out } = await learner.kubectl('get nodes -o json');
  const { items } = JSON.parse(out) as { readonly items: readonly Node[] };
  return items.map(({ metadata, spec }) => ({ labels: metadata?.labels, spec }));
}

let room: Classroom;
let nodes: readonly object[];
beforeAll(async () => {
  room = await Classroom.open();
  nodes = await nodesOf(room);
});
afterAll(() => room.learner.plane.stop());

test('each lesson has a road', () => {
  expect(Object.keys(roads)).toEqual(lessons.map(({ id }) => id));
});

const lineOf = (step: Step): string => (typeof step === 'string' ? step : step.line);

describe.each(lessons)('$id', (lesson) => {
  const kubectl: Kubectl = (words, input) => room.kubectl(lesson)(words, input);
  const type = async (step: Step, node: string): Promise<void> => {
    const line = lineOf(step);
    const input = typeof step === 'string' ? '' : step.input;
    const { code, err } = await kubectl(splitWords(withNode(line, node)).words?.slice(1) ?? [], input);
    if (code !== 0) throw new Error(`${line}: ${err}`);
  };

  const ways = (roads[lesson.id] ?? []).map((road) => ({ typed: road.map(lineOf).join('; '), road }));
  test.each(ways)('is solved by $typed, not by waiting', async ({ road }) => {
    const begun = await beginLesson(lesson, kubectl);
    await room.learner.plane.advance(minuteMs);
    expect(await room.isSolved(lesson, begun)).toBe(false);
    for (const step of road) await type(step, begun.node);
    expect(await room.becomesSolved(lesson, begun, 5 * minuteMs)).toBe(true);
  });

  test('is not solved by deleting everything, and leaves nothing behind', async () => {
    const begun = await resumeLesson(lesson, kubectl);
    expect(await room.isSolved(lesson, begun as Begun)).toBe(true);
    await kubectl(['delete', everything, '--all', '--grace-period=1', '--wait=false']);
    await room.learner.plane.advance(minuteMs);
    expect(await room.isSolved(lesson, begun as Begun)).toBe(false);
    await leaveLesson(lesson, kubectl);
    expect((await kubectl(['get', 'namespace', namespaceOf(lesson)])).err).toMatch(/not found/);
    expect((await kubectl(['get', 'persistentvolumes'])).err).toMatch(/No resources found/);
    expect(await nodesOf(room)).toEqual(nodes);
  });
});
