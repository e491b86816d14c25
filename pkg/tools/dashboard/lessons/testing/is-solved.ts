import type { ApiObject } from '../../../../client/resource.ts';
import { idOf } from '../../../history/change.ts';
import { ClusterState } from '../../../history/cluster-state.ts';
import { watchedResources } from '../../../history/watched-resources.ts';
import { modelOf } from '../../../diagnosis/model/model.ts';
import { runOrThrow, type Kubectl } from '../lesson-kubectl.ts';
import type { Lesson } from '../lesson.ts';
import type { LessonLocation } from '../lesson-namespace.ts';
import { queryArguments } from '../lesson-state.ts';

/** Evaluates a lesson's check as the dashboard does. `kubectl` must default to the lesson's namespace. */
export async function isSolved(lesson: Lesson, location: LessonLocation, kubectl: Kubectl): Promise<boolean> {
  const names = watchedResources.map(({ plural, group }) => (group === '' ? plural : `${plural}.${group}`));
  const { items } = JSON.parse(await runOrThrow(kubectl, ['get', names.join(), '-A', '-o', 'json'])) as {
    readonly items: readonly ApiObject[];
  };
  const outputs = await queryOutputs(lesson, location, kubectl);
  return lesson.check({ ...location, model: modelOf(worldOf(items)), outputs });
}

export async function queryOutputs(lesson: Lesson, location: LessonLocation, kubectl: Kubectl): Promise<string[]> {
  const outputs: string[] = [];
  for (const args of queryArguments(lesson.queries, location)) outputs.push((await kubectl(args)).out);
  return outputs;
}

function worldOf(items: readonly ApiObject[]): ClusterState {
  const resources = new Map(watchedResources.map((resource) => [resource.kind, resource]));
  return new ClusterState(
    items.map((item) => {
      const { plural = '', group = '' } = resources.get(item.kind ?? '') ?? {};
      return [idOf(plural, group, item), item];
    }),
  );
}
