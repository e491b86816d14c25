import { unifiedDiff } from '../../../api/line-diff.ts';
import { yamlText } from '../../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { ApiObject } from '../../../client/resource.ts';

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

function withoutMetadata(object: ApiObject, hidden: readonly string[]): JsonObject {
  const metadata = Object.fromEntries(Object.entries(object.metadata).filter(([key]) => !hidden.includes(key)));
  return { ...object, metadata } as JsonObject;
}

const yamlWithout = (object: ApiObject, hidden: readonly string[]): string => yamlText(withoutMetadata(object, hidden));

/** Formats an object as `kubectl get -o yaml` does. The values of a Secret are hidden unless `reveal` is set. */
export const objectYaml = (object: ApiObject, reveal = false): string =>
  yamlWithout(reveal ? object : masked(object), ['managedFields']);

/** Annotations in which a client keeps a copy of the object. They only repeat the change. */
const copyAnnotation = /(?:^|\/)last-(?:applied|handled)(?:-configuration)?$/;

function withoutBookkeeping(object: ApiObject): ApiObject {
  const { generation: _, annotations = {}, ...metadata } = object.metadata;
  const kept = Object.entries(annotations).filter(([key]) => !copyAnnotation.test(key));
  return { ...object, metadata: { ...metadata, ...(kept.length > 0 && { annotations: Object.fromEntries(kept) }) } };
}

/** Returns the path of the field on a line of YAML, such as `spec.template.spec.containers`, without the field itself. */
function parentPath(lines: readonly string[], index: number): string {
  const depthOf = (line = ''): number => /^[ -]*/.exec(line)?.[0].length ?? 0;
  const keys: string[] = [];
  for (let above = index - 1, depth = depthOf(lines[index]); above >= 0 && depth > 0; above--) {
    const key = /^[ -]*(\S+):(?: [|>][-+\d]*)?$/.exec(lines[above] ?? '')?.[1];
    if (key === undefined || depthOf(lines[above]) >= depth) continue;
    keys.unshift(key);
    depth = depthOf(lines[above]);
  }
  return keys.join('.');
}

/** Returns the lines of a unified diff, in which each hunk is headed by the path of its first change. */
function hunksOf(before: string, after: string): readonly string[] {
  const lines = unifiedDiff(before, after).split('\n').slice(0, -1);
  return lines.map((line, index) => {
    const [, oldStart, newStart] = /^@@ -(\d+)\S* \+(\d+)/.exec(line) ?? [];
    if (oldStart === undefined) return line;
    // A hunk starts with at most three unchanged lines.
    const offset = lines.slice(index + 1, index + 5).findIndex((one) => !one.startsWith(' '));
    const [text, start] = lines[index + 1 + offset]?.startsWith('-') ? [before, oldStart] : [after, newStart];
    return `@@ ${parentPath(text.split('\n'), Number(start) - 1 + offset)}`.trim();
  });
}

const fieldRank = (name: string): number => ['metadata', 'status'].indexOf(name);

function diffOf(before: ApiObject | undefined, after: ApiObject | undefined): readonly string[] {
  const hidden = ['managedFields', 'resourceVersion'];
  if (before === undefined || after === undefined)
    return hunksOf(before ? yamlWithout(before, hidden) : '', after ? yamlWithout(after, hidden) : '').slice(1);
  const fieldText = (object: ApiObject, name: string): string => {
    const value = withoutMetadata(object, hidden)[name];
    return value === undefined ? '' : yamlText({ [name]: value });
  };
  return Object.keys({ ...before, ...after })
    .sort((a, b) => fieldRank(a) - fieldRank(b))
    .flatMap((name) => hunksOf(fieldText(before, name), fieldText(after, name)));
}

/**
 * Returns the lines of a diff between two versions of an object, starting with the spec. Undefined stands for a missing
 * object. The generation and last-applied annotations are shown only if nothing else changed.
 */
export function objectDiff(before: ApiObject | undefined, after: ApiObject | undefined): readonly string[] {
  const [old, current] = [before && masked(before), after && masked(after, before)];
  const lines = diffOf(old && withoutBookkeeping(old), current && withoutBookkeeping(current));
  return lines.length > 0 ? lines : diffOf(old, current);
}
