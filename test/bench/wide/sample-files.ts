import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { yamlText } from '../../../pkg/api/yaml/yaml-text.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { numbers, run } from './programs.ts';

export const fillScript = path.join(import.meta.dirname, 'fill-volume.sh');
export const crdGroup = 'bench.example.com';

/** Writes the file `large`, and `files` more of 1 KiB each. */
export async function fillDirectory(directory: string, megabytes: number, files: number): Promise<void> {
  await run([fillScript, directory, `${megabytes}`, `${files}`]);
}

export function sampleConfigMap(name: string): JsonObject {
  const metadata = { name, labels: { app: 'shop' } };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { text: name.repeat(30) } };
}

function objectSchema(prefix: string, count: number, property: (name: string) => JsonObject): JsonObject {
  const names = numbers(count).map((index) => `${prefix}${index}`);
  return { type: 'object', properties: Object.fromEntries(names.map((name) => [name, property(name)])) };
}

/** Its schema has 120 described fields and two CEL rules, like that of a cloud provider's resource. */
function sampleCrd(index: number): JsonObject {
  const kind = `Kind${index}`;
  const plural = `kind${index}s`;
  const field = (name: string): JsonObject => ({
    type: 'string',
    description: `The ${name} of this ${kind}. A change of this field replaces the resource and all that depends on it.`,
  });
  const spec = {
    ...objectSchema('section', 10, () => objectSchema('field', 12, field)),
    'x-kubernetes-validations': [{ rule: 'has(self.section0)' }, { rule: '!has(self.section2) || has(self.section1)' }],
  };
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${crdGroup}` },
    spec: {
      group: crdGroup,
      scope: 'Namespaced',
      names: { kind, plural },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };
}

export async function writeCrds(directory: string, count: number): Promise<void> {
  await mkdir(directory, { recursive: true });
  for (const index of numbers(count))
    await writeFile(path.join(directory, `${index}.yaml`), yamlText(sampleCrd(index)));
}
