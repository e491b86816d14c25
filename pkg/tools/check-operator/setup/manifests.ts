import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { readYamlDocuments } from '../../../api/yaml/read-yaml.ts';
import { errorMessage } from '../../../base/errors.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../base/json.ts';
import type { CoreControlPlane } from '../../../libraries/embedded/core-types.ts';
import type { ExecRule } from '../../../libraries/embedded/fake-nodes/fake-exec.ts';
import type { ObjectMeta } from '../../../generated/types/meta-v1.ts';
import { CheckError } from '../check-options.ts';
import { kubectl } from './kubectl.ts';

/** The fields of an object that the check reads. */
export interface Manifest extends JsonObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: JsonObject & ObjectMeta;
}

/** Returns true if a manifest, whose namespace may be implied, describes this object. */
export const describes = (manifest: Manifest, { kind, metadata }: Manifest): boolean =>
  manifest.kind === kind &&
  manifest.metadata.name === metadata.name &&
  (metadata.namespace === undefined || metadata.namespace === (manifest.metadata.namespace ?? 'default'));

export const manifestExtension = /\.(?:ya?ml|json)$/;

function readDocuments(file: string, text?: string): readonly JsonValue[] {
  try {
    return [...readYamlDocuments(text ?? readFileSync(file))].filter((document) => document !== null);
  } catch (err) {
    throw new CheckError(`cannot read ${file}: ${errorMessage(err)}`);
  }
}

/** Reads the objects of a file, or of `text` if it is given. Lists are flattened. */
export function readManifests(file: string, text?: string): readonly Manifest[] {
  return readDocuments(file, text)
    .flatMap((one): readonly JsonValue[] =>
      isJsonObject(one) && Array.isArray(one['items']) ? jsonObjects(one['items']) : [one],
    )
    .map((one) => {
      if (isJsonObject(one) && one['apiVersion'] && one['kind'] && isJsonObject(one['metadata']))
        return one as Manifest;
      throw new CheckError(`${file}: every document must have apiVersion, kind and metadata`);
    });
}

/** Reads a file, a directory with a kustomization, or all manifests below any other directory. */
export async function readInstallPath(controlPlane: CoreControlPlane, target: string): Promise<readonly Manifest[]> {
  if (statSync(target, { throwIfNoEntry: false })?.isDirectory() !== true) return readManifests(target);
  if (
    ['kustomization.yaml', 'kustomization.yml', 'Kustomization'].some((name) => existsSync(path.join(target, name)))
  ) {
    const { ok, stdout, stderr } = await kubectl(controlPlane, ['kustomize', path.resolve(target)]);
    if (!ok) throw new CheckError(`cannot build the kustomization in ${target}: ${stderr}`);
    return readManifests(target, stdout);
  }
  if (existsSync(path.join(target, 'Chart.yaml')))
    throw new CheckError(`${target} is a Helm chart; install the output of "helm template --include-crds" instead`);
  const objects: Manifest[] = [];
  for (const entry of readdirSync(target, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1)))
    if (entry.isDirectory() || manifestExtension.test(entry.name))
      objects.push(...(await readInstallPath(controlPlane, path.join(target, entry.name))));
  return objects;
}

const ruleTypes: Readonly<Record<string, string>> = {
  ...{ namespace: 'string', pod: 'string', container: 'string', command: 'string' },
  ...{ stdout: 'string', stderr: 'string', exitCode: 'number' },
};

/** Reads a list of exec rules. */
export function readExecRules(file: string): readonly ExecRule[] {
  return readDocuments(file)
    .flat()
    .map((rule) => {
      if (isJsonObject(rule) && Object.entries(rule).every(([name, value]) => typeof value === ruleTypes[name]))
        return rule;
      throw new CheckError(`${file}: expected a list of rules with the fields ${Object.keys(ruleTypes).join(', ')}`);
    });
}
