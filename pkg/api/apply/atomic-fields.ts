/** Adapts stored field sets to a schema in which a list or a map has become atomic. */
import type { FieldSet } from './field-set.ts';
import type { MapShape, Shape } from './schema.ts';

/** Upstream leaves the fields below such a map alone, even if it is atomic. */
const isUntyped = ({ isFreeForm, element }: MapShape): boolean => isFreeForm === true && element?.scalar === 'any';

function shapeBelow({ map, list }: Shape, element: string): Shape | undefined {
  if (map === undefined) return list?.item();
  return (element.startsWith('f:') ? map.field(element.slice(2)) : undefined) ?? map.element;
}

/** A manager that owns a part of an atomic value owns all of it. Returns the same set if nothing changes. */
export function withAtomicFields(fields: FieldSet, parent: Shape): FieldSet {
  let changed: { members: Set<string>; children: Map<string, FieldSet> } | undefined;
  for (const [element, child] of fields.children) {
    const shape = shapeBelow(parent, element);
    if (shape === undefined || (shape.map !== undefined && isUntyped(shape.map))) continue;
    const next = (shape.map ?? shape.list)?.atomic === true ? undefined : withAtomicFields(child, shape);
    if (next === child) continue;
    changed ??= { members: new Set(fields.members), children: new Map(fields.children) };
    if (next !== undefined) changed.children.set(element, next);
    else {
      changed.children.delete(element);
      changed.members.add(element);
    }
  }
  return changed ?? fields;
}
