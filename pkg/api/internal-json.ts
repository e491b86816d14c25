import { existsIn } from '../generated/versioned-schema.ts';
import { jsonPlanOf } from './decode/json-plan.ts';

/** Types that exist in one form only in upstream keep their JSON names. */
const sharedTypes = 'io.k8s.apimachinery.';

/** Fields whose Go name is not the JSON name with a capital letter. */
const spellings: Readonly<Record<string, string>> = {
  seLinuxOptions: 'SELinuxOptions',
  ip: 'IP',
  hostIP: 'HostIP',
  clusterIP: 'ClusterIP',
  clusterIPs: 'ClusterIPs',
  uid: 'UID',
  apiGroup: 'APIGroup',
  cidr: 'CIDR',
  fsType: 'FSType',
};

/**
 * Returns a struct as upstream's messages print its internal form: every field of 1.36, capitalized, null for what is
 * absent. The result is ready for JSON.stringify; nested structs of the schema have the same form.
 */
export function internalJson(typeName: string, value: object | undefined): object | null {
  if (value === undefined) return null;
  const source = value as Readonly<Record<string, unknown>>;
  return Object.fromEntries(
    jsonPlanOf(typeName)
      .fields.filter(({ row }) => existsIn(row, '1.36'))
      .map((field) => {
        const name = spellings[field.name] ?? field.name.charAt(0).toUpperCase() + field.name.slice(1);
        const member = Object.hasOwn(source, field.name) ? source[field.name] : undefined;
        if (member === undefined || member === null) {
          const zero = field.shape === 'single' && field.row.pointer !== true && field.scalar !== undefined;
          return [name, zero ? (field.scalar === 'string' ? '' : field.scalar === 'bool' ? false : 0) : null];
        }
        const nested =
          field.shape === 'single' &&
          field.scalar === undefined &&
          field.form === undefined &&
          typeof member === 'object' &&
          !field.row.type.startsWith(sharedTypes);
        return [name, nested ? internalJson(field.row.type, member) : member];
      }),
  );
}
