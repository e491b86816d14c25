import { YamlError } from '../../api/yaml/errors.ts';
import { readYamlDocuments } from '../../api/yaml/read-yaml.ts';
import type { JsonValue } from '../../base/json.ts';
import { Failure } from '../failure.ts';

/** Returns the documents of a file in YAML or JSON. Empty ones are left out. */
export function yamlDocuments(content: Uint8Array | string, file: string): readonly JsonValue[] {
  try {
    return [...readYamlDocuments(content)];
  } catch (err) {
    if (!(err instanceof YamlError)) throw err;
    throw new Failure(`error: error parsing ${file}: ${err.kubectlMessage}`);
  }
}
