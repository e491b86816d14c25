import type { ClusterRole, Role } from '../../../generated/types/rbac-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { defaultColumns, defaultRow } from '../../columns.ts';
import { invalid, required, toleratingOld } from '../../field-errors.ts';
import { validateLabelSelector } from '../../selectors/validate-selector.ts';
import { requirementsOfSelector, SelectorError } from '../../selectors/label-selector.ts';
import { policyRuleErrors } from './rules.ts';

export const role = behaviorFor<Role>({
  allowUnconditionalUpdate: true,
  allowCreateOnUpdate: true,
  validate: (object) => policyRuleErrors(object.rules, true),
  validateUpdate: (object) => policyRuleErrors(object.rules, true),
  columns: defaultColumns,
  row: defaultRow,
});

function validateClusterRole(object: ClusterRole): readonly FieldError[] {
  const { rules, aggregationRule } = object;
  const errors: FieldError[] = [...policyRuleErrors(rules, false)];
  if (aggregationRule === undefined) return errors;
  const selectors = aggregationRule.clusterRoleSelectors ?? [];
  const field = 'aggregationRule.clusterRoleSelectors';
  if (selectors.length === 0)
    errors.push(required(field, 'at least one clusterRoleSelector required if aggregationRule is non-nil'));
  selectors.forEach((selector, index) => {
    const path = `${field}[${String(index)}]`;
    errors.push(...validateLabelSelector(selector, path));
    try {
      requirementsOfSelector(selector);
    } catch (error) {
      if (!(error instanceof SelectorError)) throw error;
      errors.push(invalid(path, null, 'invalid label selector.'));
    }
  });
  return errors;
}

export const clusterRole = behaviorFor<ClusterRole>({
  allowUnconditionalUpdate: true,
  allowCreateOnUpdate: true,
  validate: validateClusterRole,
  validateUpdate: toleratingOld(validateClusterRole, /^aggregationRule\.clusterRoleSelectors\[/),
  columns: defaultColumns,
  row: defaultRow,
});
