import type { IPAddress, ServiceCIDR } from '../../../generated/types/networking-v1.ts';
import { checkCidrStrict, parseCidr } from '../../addresses.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, nameOf, tableOf } from '../../columns.ts';
import { invalid, invalidAll, required } from '../../field-errors.ts';
import { checkDns1123Subdomain, checkPathSegment } from '../../names.ts';
import { structValue } from '../../struct-text.ts';
import { strategy } from '../../strategy.ts';
import { sameTyped } from '../../../base/same-json.ts';

function validateAddress(object: IPAddress): readonly FieldError[] {
  const { spec } = object;
  const errors: FieldError[] = [];
  const parent = spec?.parentRef;
  if (parent === undefined) return [required('spec.parentRef')];
  if ((parent.group ?? '') !== '')
    errors.push(...invalidAll('spec.parentRef.group', parent.group, checkDns1123Subdomain(parent.group ?? '')));
  for (const name of ['resource', 'name'] as const) {
    const value = parent[name] ?? '';
    errors.push(
      ...(value === ''
        ? [required(`spec.parentRef.${name}`)]
        : invalidAll(`spec.parentRef.${name}`, value, checkPathSegment(value))),
    );
  }
  const namespace = parent.namespace ?? '';
  return namespace === ''
    ? errors
    : [...errors, ...invalidAll('spec.parentRef.namespace', namespace, checkPathSegment(namespace))];
}

export const ipAddress = behaviorFor<IPAddress>({
  allowUnconditionalUpdate: true,
  validate: validateAddress,
  // parentRef is the only field, and it is immutable.
  validateUpdate: (object, old) => {
    const [next, before] = [object.spec?.parentRef, old.spec?.parentRef];
    return sameTyped(next, before)
      ? []
      : [
          invalid(
            'spec.parentRef',
            next && structValue('io.k8s.api.networking.v1.ParentReference', next),
            'field is immutable',
          ),
        ];
  },
  columns: columnsOf('Name', 'ParentRef'),
  // Upstream's row has a cell for the age, but no column.
  row: (object, nowMs) => {
    const parent = object.spec?.parentRef;
    const group = (parent?.group ?? '') === '' ? '' : `.${parent?.group ?? ''}`;
    const namespace = (parent?.namespace ?? '') === '' ? '' : `${parent?.namespace ?? ''}/`;
    return {
      cells: [
        nameOf(object),
        parent === undefined ? '<none>' : `${parent.resource ?? ''}${group}/${namespace}${parent.name ?? ''}`,
        age(object, nowMs),
      ],
    };
  },
  selectableFields: (object) => {
    const parent = object.spec?.parentRef;
    return {
      'parentRef.group': parent?.group ?? '',
      'parentRef.resource': parent?.resource ?? '',
      'parentRef.namespace': parent?.namespace ?? '',
      'parentRef.name': parent?.name ?? '',
    };
  },
});

function validateCidrs(object: ServiceCIDR): readonly FieldError[] {
  const cidrs = object.spec?.cidrs ?? [];
  const field = 'spec.cidrs';
  if (cidrs.length === 0) return [required(field, 'at least one CIDR required')];
  if (cidrs.length > 2) return [invalid(field, { CIDRs: cidrs }, 'may only hold up to 2 values')];
  const errors = cidrs.flatMap((cidr, index) => invalidAll(`${field}[${String(index)}]`, cidr, checkCidrStrict(cidr)));
  const [first, second] = cidrs.map((cidr) => parseCidr(cidr)?.family);
  if (first === undefined || first !== second) return errors;
  return [
    ...errors,
    invalid(field, cidrs, 'may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64'),
  ];
}

/** The only allowed update adds a range of the other IP family. */
function validateCidrUpdate(object: ServiceCIDR, old: ServiceCIDR): readonly FieldError[] {
  const next = object.spec?.cidrs ?? [];
  const before = old.spec?.cidrs ?? [];
  const kept = before.flatMap((cidr, index) =>
    cidr === next[index] ? [] : [invalid(`spec.cidrs[${String(index)}]`, next[index], 'field is immutable')],
  );
  if (before.length === next.length) return kept;
  if (before.length !== 1 || next.length !== 2)
    return [invalid('spec.cidrs', object.spec?.cidrs ?? null, 'field is immutable')];
  return [...kept, ...validateCidrs(object)];
}

export const serviceCidr = behaviorFor<ServiceCIDR>({
  ...strategy({ status: true, keepMetadata: true, initialStatus: {} }),
  allowUnconditionalUpdate: true,
  validate: validateCidrs,
  validateUpdate: validateCidrUpdate,
  ...tableOf(['CIDRs'], (object) => [((object as ServiceCIDR).spec?.cidrs ?? []).join(',')]),
});
