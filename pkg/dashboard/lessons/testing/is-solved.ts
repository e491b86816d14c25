import type { ApiObject } from '../../../client/resource.ts';
import { idOf } from '../../../recording/history/change.ts';
import { ClusterState } from '../../../recording/history/cluster-state.ts';
import { watchedResources } from '../../../recording/history/watched-resources.ts';
import { modelOf } from '../../../diagnosis/model/model.ts';
import { ask, type Kubectl } from '../lesson-kubectl.ts';
import type { Lesson } from '../lesson.ts';
import type { Place } from '../lesson-namespace.ts';
import { lookAt } from '../lesson-state.ts';

/** Whether the lesson's task is done now, as the page finds it. `kubectl` works in the lesson's namespace. */
export async function isSolved(lesson: Lesson, place: Place, kubectl: Kubectl): Promise<boolean> {
  const names = watchedResources.map(({ plural, group }) => (group === '' ? plural : `${plural}.${group}`));
  const { items } = JSON.parse(await ask(kubectl, ['get', names.join(), '-A', '-o', 'json'])) as {
    readonly items: readonly ApiObject[];
  };
  const said = lesson.look === undefined ? '' : (await kubectl(lookAt(lesson.look, place))).out;
  return lesson.check({ ...place, model: modelOf(worldOf(items)), said });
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
