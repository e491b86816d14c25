/** The annotation `custom-headers`, which names a ConfigMap of response headers. */
import { annotationPrefix } from '../../../api/ingress-auth.ts';
import type { Ingress } from '../../../generated/types/networking-v1.ts';
import type { Resolved } from '../cluster/certificates.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { Action } from '../model.ts';
import { readAnnotations } from './annotations.ts';
import { isChangeableHeader } from './snippets.ts';

/** Returns the `NAMESPACE/NAME` of the ConfigMap, if there is one. */
export function headerConfigMapsOf(ingress: Ingress): readonly string[] {
  const name = readAnnotations(ingress).headerConfigMap;
  return name === undefined ? [] : [`${ingress.metadata.namespace}/${name}`];
}

export function customHeaders(ingress: Ingress, view: ClusterView): Resolved<readonly Action[]> {
  const { namespace = '' } = ingress.metadata;
  const { headerConfigMap } = readAnnotations(ingress);
  if (headerConfigMap === undefined) return { value: [] };
  const subject = `annotation ${annotationPrefix}custom-headers: ConfigMap ${namespace}/${headerConfigMap}`;
  const configMap = view.namedConfigMap(namespace, headerConfigMap);
  if (configMap === undefined) return { fault: `${subject} does not exist` };
  const headers = Object.entries(configMap.data ?? {});
  const invalid = headers.find(([name, text]) => !isChangeableHeader(name) || !/^[ -~]{1,4096}$/.test(text));
  if (invalid !== undefined) return { fault: `${subject} has the invalid header ${invalid[0]}` };
  return { value: headers.map(([name, text]) => ({ kind: 'format-header', on: 'response', name, value: [text] })) };
}
