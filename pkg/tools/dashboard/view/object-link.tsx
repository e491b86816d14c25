import type { ComponentChildren } from 'preact';
import { partsOf, type ObjectId } from '../../history/change.ts';
import type { Store } from './store.ts';

interface ObjectLinkProps {
  readonly store: Store;
  readonly id: ObjectId;
  /** Defaults to the object's name. */
  readonly children?: ComponentChildren;
}

/** Opens an object in the drawer. */
export function ObjectLink({ store, id, children }: ObjectLinkProps) {
  const { name } = partsOf(id);
  return (
    <button class="link" title={name} onClick={() => store.showObject(id)}>
      {children ?? name}
    </button>
  );
}
