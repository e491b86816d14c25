import { jsonObjects, textOrEmpty, textsOf } from '../../../base/json.ts';
import { at, type KindBehavior, type TableColumn } from '../../behavior.ts';
import { defaultColumns, nameOf, stringAt } from '../../columns.ts';
import { versionsOf } from './definition-parts.ts';

const column = (name: string, description: string, priority: number, type = 'string'): TableColumn => ({
  name,
  type,
  format: '',
  description,
  priority,
});

/** The table of CRDs from 1.37 on. */
export const definitionTable: Pick<KindBehavior, 'columns' | 'row'> = {
  columns: [
    ...defaultColumns.slice(0, 1),
    column('Scope', 'Cluster/Namespaced', 0),
    column('Versions', 'Served versions', 0),
    ...defaultColumns.slice(1),
    column('Group', 'API group', 1),
    column('Kind', 'CustomResource kind', 1),
    column('ShortNames', 'Short names', 1),
    column('Established', 'Established status', 1, 'boolean'),
  ],
  row: (object) => ({
    cells: [
      nameOf(object),
      stringAt(object, 'spec', 'scope'),
      versionsOf(object)
        .filter(({ served }) => served === true)
        .map(({ name, storage }) => `${textOrEmpty(name)}${storage === true ? '(storage)' : ''}`)
        .sort()
        .join(','),
      stringAt(object, 'metadata', 'creationTimestamp'),
      stringAt(object, 'spec', 'group'),
      stringAt(object, 'spec', 'names', 'kind'),
      textsOf(at(object, 'spec', 'names', 'shortNames')).join(','),
      jsonObjects(at(object, 'status', 'conditions')).some(
        ({ type, status }) => type === 'Established' && status === 'True',
      ),
    ],
  }),
};
