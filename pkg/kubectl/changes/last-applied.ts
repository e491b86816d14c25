import { jsonText } from '../../base/json-text.ts';
import { typedObject } from '../objects/manifests.ts';
import { asJson, type KubeObject } from '../server/object.ts';
import { withSortedKeys } from '../../base/sort-keys.ts';

/** Stores the last applied configuration, so that the next `apply` can detect removed fields. */
export const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** Stores the object in its own annotation, as one line of JSON with sorted keys and a trailing newline. */
export function withAppliedAnnotation(object: KubeObject): KubeObject {
  const { [lastApplied]: _, ...annotations } = object.metadata.annotations ?? {};
  const plain: KubeObject = { ...object, metadata: { ...object.metadata, annotations } };
  const text = `${jsonText(withSortedKeys(asJson(plain)))}\n`;
  return { ...plain, metadata: { ...plain.metadata, annotations: { ...annotations, [lastApplied]: text } } };
}

/** Implements --save-config. Without the flag, only an existing annotation is updated. */
export function withSavedConfig(object: KubeObject, wanted: boolean): KubeObject {
  return wanted || object.metadata.annotations?.[lastApplied] !== undefined ? withAppliedAnnotation(object) : object;
}

/** For --save-config of objects that a command generates. Their fields keep the order of upstream's Go types. */
export function withSavedTypedConfig(object: KubeObject, wanted: boolean): KubeObject {
  if (!wanted) return object;
  const text = `${jsonText(asJson(typedObject(object) ?? object))}\n`;
  return {
    ...object,
    metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, [lastApplied]: text } },
  };
}
