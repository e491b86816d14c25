import { lazyView } from '../lazy-view.tsx';
import { LessonsPart } from '../lessons/lessons-part.tsx';
import type { Store } from '../store.ts';
import { Activity } from './activity.tsx';
import { RangeChanges } from './range-changes.tsx';

const ObjectDrawer = lazyView(async () => (await import('../drawer/object-drawer.tsx')).ObjectDrawer);

type Panel = 'range' | 'object' | 'lesson' | 'activity';

/** Returns the panel that is shown next to the view, if any. */
export function sidebarOf({ state }: Store): Panel | undefined {
  if (state.range !== undefined) return 'range';
  if (state.object !== undefined) return 'object';
  if (state.lesson !== undefined) return 'lesson';
  return state.view === 'overview' ? 'activity' : undefined;
}

export function Sidebar({ store }: { readonly store: Store }) {
  const panel = sidebarOf(store);
  return (
    <aside id="side">
      {panel === 'range' && <RangeChanges store={store} />}
      {panel === 'object' && <ObjectDrawer store={store} />}
      {panel === 'activity' && <Activity store={store} />}
      {/* A lesson stays mounted behind the other panels, so that it keeps its namespace and its checks. */}
      {store.state.lesson !== undefined && (
        <div hidden={panel !== 'lesson'}>
          <LessonsPart store={store} />
        </div>
      )}
    </aside>
  );
}
