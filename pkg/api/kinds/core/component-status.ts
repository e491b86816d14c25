import type { ComponentStatus } from '../../../generated/types/core-v1.ts';
import { behaviorFor } from '../../behavior.ts';
import { columnsOf, nameOf } from '../../columns.ts';

export const componentStatus = behaviorFor<ComponentStatus>({
  columns: columnsOf('Name', 'Status', 'Message', 'Error'),
  row: (object) => {
    const healthy = object.conditions?.find((condition) => condition.type === 'Healthy');
    return {
      cells: [
        nameOf(object),
        healthy?.status === 'True' ? 'Healthy' : 'Unhealthy',
        healthy?.message ?? '',
        healthy?.error ?? '',
      ],
    };
  },
  warnings: () => ['v1 ComponentStatus is deprecated in v1.19+'],
});
