import type { ApiObject } from '../../../client/resource.ts';

export interface ChangedField {
  /** For example `spec.template.spec.containers[web].image`. */
  readonly path: string;
  /** The value as JSON, but strings are not quoted. Undefined if the field was absent. */
  readonly before: string | undefined;
  readonly after: string | undefined;
}

/** Fields that change with every write and are left out of diffs. */
const silent =
  /^(metadata\.(managedFields|resourceVersion|uid|creationTimestamp|selfLink)|apiVersion|kind)\b|lastTransitionTime|lastProbeTime|lastUpdateTime|observedGeneration/;

const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Keys that identify list items. The first one that is present and unique in all items is used. */
const names = ['name', 'type', 'ip', 'containerPort', 'port'];

function nameOf(items: readonly unknown[]): string | undefined {
  return names.find((name) => {
    const values = items.map((item) => (isMap(item) ? item[name] : undefined));
    return !values.includes(undefined) && new Set(values).size === values.length;
  });
}

function* leavesOf(value: unknown, path: string): Generator<readonly [string, unknown]> {
  if (silent.test(path)) return;
  const list = Array.isArray(value) ? (value as readonly unknown[]) : undefined;
  if (list !== undefined && list.some(isMap)) {
    const by = nameOf(list);
    for (const [index, item] of list.entries()) {
      const { [by ?? '']: name = index, ...rest } = isMap(item) ? item : {};
      yield* leavesOf(by === undefined ? item : rest, `${path}[${String(name)}]`);
    }
  } else if (isMap(value) && Object.keys(value).length > 0)
    for (const [key, member] of Object.entries(value)) yield* leavesOf(member, path === '' ? key : `${path}.${key}`);
  else yield [path, value];
}

const textOf = (value: unknown): string | undefined =>
  value === undefined ? undefined : typeof value === 'string' ? value : JSON.stringify(value);

/** Returns the fields that differ between two versions of an object. For a Secret, only the data size is compared. */
export function changedFields(before: ApiObject | undefined, after: ApiObject | undefined): readonly ChangedField[] {
  const fieldsOf = (object: ApiObject | undefined): ReadonlyMap<string, string | undefined> =>
    new Map(
      object === undefined
        ? []
        : [...leavesOf(hidden(object), '')].map(([path, value]) => [path, textOf(value)] as const),
    );
  const [old, now] = [fieldsOf(before), fieldsOf(after)];
  return [...new Set([...old.keys(), ...now.keys()])]
    .filter((path) => old.get(path) !== now.get(path))
    .map((path) => ({ path, before: old.get(path), after: now.get(path) }));
}

function hidden(object: ApiObject): unknown {
  if (object.kind !== 'Secret') return object;
  const data = (object as { readonly data?: Readonly<Record<string, string>> }).data ?? {};
  const bytes = Object.values(data).reduce((sum, text) => sum + Math.floor((text.length * 3) / 4), 0);
  return { metadata: { name: object.metadata.name }, data: `${bytes} bytes` };
}
