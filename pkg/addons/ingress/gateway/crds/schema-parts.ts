import type { JsonObject, JsonValue } from '../../../../base/json.ts';

/** A part of an OpenAPI schema. */
export type Schema = JsonObject;
export type Rule = readonly [rule: string, message: string];

const label = '[a-z0-9]([-a-z0-9]*[a-z0-9])?';
export const subdomain = `${label}(\\.${label})*`;
export const hostPattern = `^(\\*\\.)?${subdomain}$`;
const headerToken = "^[A-Za-z0-9!#$%&'*+\\-.^_\\x60|~]+$";
/** A controller name, in the form DOMAIN/PATH. */
export const domainPath = `${subdomain}\\/[A-Za-z0-9\\/\\-._~%!$&'()*+,;=:]+$`;
export const gatewayGroupName = 'gateway.networking.k8s.io';

/** `rules` are CEL validations: an expression, and the message for when it is false. The messages are upstream's. */
export function withRules(schema: Schema, ...rules: readonly Rule[]): Schema {
  return { ...schema, 'x-kubernetes-validations': rules.map(([rule, message]) => ({ message, rule })) };
}

/** Returns the two rules by which `field` is set if and only if the object has this type. */
export function unionMember(field: string, type: string, ifMissing: string, ifExtra: string): readonly Rule[] {
  return [
    [`self.type != '${type}' || has(self.${field})`, ifMissing],
    [`self.type == '${type}' || !has(self.${field})`, ifExtra],
  ];
}

export function object(properties: Readonly<Record<string, Schema>>, required: readonly string[] = []): Schema {
  return { type: 'object', properties, ...(required.length > 0 && { required: [...required].sort() }) };
}

export function text(maxLength: number, more: Schema = {}): Schema {
  return { type: 'string', maxLength, ...more };
}

export function oneOf(values: readonly string[], more: Schema = {}): Schema {
  return { type: 'string', enum: values, ...more };
}

export function integer(minimum: number, maximum?: number, more: Schema = {}): Schema {
  return { type: 'integer', format: 'int32', minimum, ...(maximum !== undefined && { maximum }), ...more };
}

export function list(items: Schema, maxItems: number, more: Schema = {}): Schema {
  return { type: 'array', items, maxItems, 'x-kubernetes-list-type': 'atomic', ...more };
}

/** A list map keyed by one field. */
export function listBy(key: string, items: Schema, maxItems: number, more: Schema = {}): Schema {
  return list(items, maxItems, { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': [key], ...more });
}

const nonEmpty = { minLength: 1 };
export const name = text(253, nonEmpty);
export const namespace = text(63, { ...nonEmpty, pattern: `^${label}$` });
export const kind = text(63, { ...nonEmpty, pattern: '^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$' });
export const group = text(253, { pattern: `^$|^${subdomain}$` });
export const sectionName = text(253, { ...nonEmpty, pattern: `^${subdomain}$` });
export const hostname = text(253, { ...nonEmpty, pattern: hostPattern });
export const preciseHostname = text(253, { ...nonEmpty, pattern: `^${subdomain}$` });
export const port = integer(1, 65535);
export const headerName = text(256, { ...nonEmpty, pattern: headerToken });
export const controllerName = text(253, { ...nonEmpty, pattern: `^${domainPath}` });
export const ownGroup = { ...group, default: gatewayGroupName };
export const localReference = object({ group, kind, name }, ['group', 'kind', 'name']);

const condition = object(
  {
    lastTransitionTime: { type: 'string', format: 'date-time' },
    message: text(32768),
    observedGeneration: { type: 'integer', format: 'int64', minimum: 0 },
    reason: text(1024, { ...nonEmpty, pattern: '^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$' }),
    status: oneOf(['True', 'False', 'Unknown']),
    type: text(316, { pattern: `^(${subdomain}/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$` }),
  },
  ['lastTransitionTime', 'message', 'reason', 'status', 'type'],
);

export function conditions(more: Schema = {}): Schema {
  return listBy('type', condition, 8, more);
}

/** The default conditions of an object that no controller has processed. */
export function pending(...types: readonly string[]): JsonValue {
  return types.map((type) => ({
    lastTransitionTime: '1970-01-01T00:00:00Z',
    message: 'Waiting for controller',
    reason: 'Pending',
    status: 'Unknown',
    type,
  }));
}

export const gatewayFields = { group: ownGroup, kind: { ...kind, default: 'Gateway' }, name, namespace };
export const parentReference = object({ ...gatewayFields, port, sectionName }, ['name']);

const sameField = (field: string): string =>
  `(has(p.${field}) ? p.${field} : '') == (has(q.${field}) ? q.${field} : '')`;

/** References to the same object must name different sections of it. */
export function distinctSections(references: Schema, noun: 'parent' | 'target'): Schema {
  const sameName = 'p.group == q.group && p.kind == q.kind && p.name == q.name';
  const sameObject = noun === 'parent' ? `${sameName} && ${sameField('__namespace__')}` : sameName;
  const when = `when ${noun}Refs includes 2 or more references to the same ${noun}`;
  return withRules(
    references,
    [
      `self.all(p, self.all(q, ${sameObject} ? has(p.sectionName) == has(q.sectionName) : true))`,
      `sectionName must be specified ${when}`,
    ],
    [
      `self.all(p, self.exists_one(q, ${sameObject} && ${sameField('sectionName')}))`,
      `sectionName must be unique ${when}`,
    ],
  );
}

export const parentRefs = distinctSections(list(parentReference, 32), 'parent');

export const routeStatus = object(
  {
    parents: list(
      object({ conditions: conditions({ minItems: 1 }), controllerName, parentRef: parentReference }, [
        'conditions',
        'controllerName',
        'parentRef',
      ]),
      32,
    ),
  },
  ['parents'],
);
