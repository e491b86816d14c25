import { jsonText } from '../../base/json-text.ts';
import { typedObject } from '../objects/manifests.ts';
import { sorted } from '../../api/jsonpath/template.ts';
import { asJson, type KubeObject } from '../server/object.ts';

/** Holds what the last `apply` sent, so that the next one knows what was taken out of the file. */
export const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** The object with itself in the annotation: on one line, with sorted keys and a line break at the end. */
export function withAppliedAnnotation(object: KubeObject): KubeObject {
  const { [lastApplied]: _, ...annotations } = object.metadata.annotations ?? {};
  const plain: KubeObject = { ...object, metadata: { ...object.metadata, annotations } };
  const text = `${jsonText(sorted(asJson(plain)))}\n`;
  return { ...plain, metadata: { ...plain.metadata, annotations: { ...annotations, [lastApplied]: text } } };
}

/** For --save-config; without it, an annotation that is there is renewed. */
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
