import { unifiedDiff } from '../../api/line-diff.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ApiObject } from '../../client/resource.ts';

/** `kubectl apply` stores a copy of the whole manifest in this annotation, including a Secret's data. */
export const lastAppliedAnnotation = 'kubectl.kubernetes.io/last-applied-configuration';

type Strings = Readonly<Record<string, string>>;

export const isSecret = ({ apiVersion, kind }: ApiObject): boolean => kind === 'Secret' && apiVersion === 'v1';

const dataOf = (object: (ApiObject & { readonly data?: Strings }) | undefined): Strings => object?.data ?? {};

/** Replaces the values of a Secret. Those that differ from `before` are marked, so that a diff still shows them. */
function masked(object: ApiObject, before?: ApiObject): ApiObject {
  if (!isSecret(object)) return object;
  const { annotations } = object.metadata;
  const isChanged = (key: string, value: string): boolean => before !== undefined && dataOf(before)[key] !== value;
  const data = Object.entries(dataOf(object)).map(([key, value]) => [key, isChanged(key, value) ? '*** (new)' : '***']);
  const metadata = annotations?.[lastAppliedAnnotation]
    ? { ...object.metadata, annotations: { ...annotations, [lastAppliedAnnotation]: '***' } }
    : object.metadata;
  return { ...object, metadata, ...(data.length > 0 && { data: Object.fromEntries(data) }) };
}

function yamlWithout(object: ApiObject, hidden: readonly string[]): string {
  const metadata = Object.fromEntries(Object.entries(object.metadata).filter(([key]) => !hidden.includes(key)));
  return yamlText({ ...object, metadata } as JsonObject);
}

/** Formats an object as `kubectl get -o yaml` does. The values of a Secret are hidden unless `reveal` is set. */
export const objectYaml = (object: ApiObject, reveal = false): string =>
  yamlWithout(reveal ? object : masked(object), ['managedFields']);

/** Returns the lines of a unified diff between two versions of an object. Undefined stands for a missing object. */
export function objectDiff(before: ApiObject | undefined, after: ApiObject | undefined): readonly string[] {
  const text = (object: ApiObject | undefined): string =>
    object === undefined ? '' : yamlWithout(object, ['managedFields', 'resourceVersion']);
  const diff = unifiedDiff(text(before && masked(before)), text(after && masked(after, before)));
  return diff.split('\n').filter((line) => line.trim() !== '');
}
