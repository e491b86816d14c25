import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { apiVersion, type ClusterConfiguration, type InitConfiguration, type JoinConfiguration } from './kinds.ts';

/** Formats one document as upstream does, with sorted keys and without undefined fields. */
export function documentText(kind: string, fields: object, version = apiVersion): string {
  return yamlText({ apiVersion: version, kind, ...(fields as JsonObject) });
}

export function joinYaml(texts: readonly string[]): string {
  return texts.join('---\n');
}

export function clusterText(cluster: ClusterConfiguration): string {
  return documentText('ClusterConfiguration', cluster);
}

export function initText(init: InitConfiguration): string {
  return documentText('InitConfiguration', withTaints(init));
}

export function joinText(join: JoinConfiguration): string {
  return documentText('JoinConfiguration', withTaints(join));
}

/** Prints `taints: null`, which selects the default taints, so that users can discover the field. */
function withTaints<T extends { readonly nodeRegistration: { readonly taints?: unknown } }>(run: T): T {
  return { ...run, nodeRegistration: { ...run.nodeRegistration, taints: run.nodeRegistration.taints ?? null } };
}
