import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import type { Node } from '../../../pkg/generated/types/core-v1.ts';
import { startLesson, type StartedLesson } from '../../../pkg/tools/dashboard/lessons/start-lesson.ts';
import { cleanUpLesson } from '../../../pkg/tools/dashboard/lessons/clean-up-lesson.ts';
import type { Kubectl } from '../../../pkg/tools/dashboard/lessons/lesson-kubectl.ts';
import { namespaceOf, withNode } from '../../../pkg/tools/dashboard/lessons/lesson.ts';
import { lessons } from '../../../pkg/tools/dashboard/lessons/lessons.ts';
import { LessonCluster } from '../../../pkg/tools/dashboard/lessons/testing/lesson-cluster.ts';
import {
  genericAttempts,
  solutions,
  type Step,
  wrongSolutions,
} from '../../../pkg/tools/dashboard/lessons/testing/solutions.ts';

const minuteMs = 60_000;
const everything = 'all,pvc,configmaps,resourcequotas,pdb,hpa,roles,rolebindings';

/** Returns the parts of the nodes that a lesson may change. */
async function nodesOf({ cluster }: LessonCluster): Promise<readonly object[]> {
  const { out } = await cluster.kubectl('get nodes -o json');
  const { items } = JSON.parse(out) as { readonly items: readonly Node[] };
  return items.map(({ metadata, spec }) => ({ labels: metadata?.labels, spec }));
}

let fixture: LessonCluster;
let nodes: readonly object[];
beforeAll(async () => {
  fixture = await LessonCluster.open();
  nodes = await nodesOf(fixture);
});
afterAll(() => fixture.cluster.plane.stop());

test('every lesson has a correct and a wrong solution', () => {
  for (const table of [solutions, wrongSolutions])
    expect(Object.keys(table).sort()).toEqual(lessons.map(({ id }) => id).sort());
});

const lineOf = (step: Step): string => (typeof step === 'string' ? step : step.line);
const argumentsOf = (line: string): readonly string[] =>
  (line.match(/(?:'[^']*'|[^\s'])+/g) ?? []).slice(1).map((word) => word.replaceAll("'", ''));
const cases = (attempts: readonly (readonly Step[])[] = []) =>
  attempts.map((steps) => ({ commands: steps.map(lineOf).join('; '), steps }));

describe.each(lessons)('$id', (lesson) => {
  const kubectl: Kubectl = (args, input) => fixture.kubectl(lesson)(args, input);
  /** Starts the lesson, verifies that waiting does not solve it, and runs the steps. */
  const attempt = async (steps: readonly Step[]): Promise<StartedLesson & { readonly since: number }> => {
    const started = await startLesson(lesson, kubectl);
    await fixture.cluster.plane.advance(minuteMs);
    expect(await fixture.isSolved(lesson, started)).toBe(false);
    const since = await fixture.revision();
    for (const step of steps) {
      const input = typeof step === 'string' ? '' : step.input;
      const { code, err } = await kubectl(argumentsOf(withNode(lineOf(step), started.node)), input);
      if (code !== 0) throw new Error(`${lineOf(step)}: ${err}`);
      await fixture.cluster.plane.advance(2000);
    }
    return { ...started, since };
  };
  afterEach(() => cleanUpLesson(lesson, kubectl));

  test.each(cases(solutions[lesson.id]))('is solved by $commands', async ({ steps }) => {
    expect(await fixture.becomesSolved(lesson, await attempt(steps), 5 * minuteMs)).toBe(true);
  });

  const wrongAttempts = [...(wrongSolutions[lesson.id] ?? []), ...genericAttempts(lesson)];
  test.each(cases(wrongAttempts))('is at no moment solved by $commands', async ({ steps }) => {
    const started = await attempt(steps);
    await fixture.cluster.plane.advance(minuteMs);
    expect(await fixture.isSolved(lesson, started)).toBe(false);
    expect(await fixture.wasEverSolved(lesson, started, started.since)).toBe(false);
  });

  test('is not solved by deleting everything, and leaves nothing behind', async () => {
    const started = await attempt(solutions[lesson.id]?.[0] ?? []);
    expect(await fixture.becomesSolved(lesson, started, 5 * minuteMs)).toBe(true);
    await kubectl(['delete', everything, '--all', '--grace-period=1', '--wait=false']);
    await fixture.cluster.plane.advance(minuteMs);
    expect(await fixture.isSolved(lesson, started)).toBe(false);
    await cleanUpLesson(lesson, kubectl);
    expect((await kubectl(['get', 'namespace', namespaceOf(lesson)])).err).toMatch(/not found/);
    expect((await kubectl(['get', 'persistentvolumes'])).err).toMatch(/No resources found/);
    expect(await nodesOf(fixture)).toEqual(nodes);
  });
});
