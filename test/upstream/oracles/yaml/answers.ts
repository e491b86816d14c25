import { YamlError } from '../../../../pkg/api/yaml/errors.ts';
import { readYaml, readYamlDocuments, rejectRepeatedKeys } from '../../../../pkg/api/yaml/read-yaml.ts';
import { nullIfRejected, type Answers } from '../oracle.ts';

export { knownDifferences } from './known-differences.ts';

interface Input {
  readonly text: string;
}

const first = ({ text }: Input): unknown => nullIfRejected(YamlError, () => ({ value: readYaml(text) }));

export const answers: Answers = {
  scalar: first,
  document: first,
  mistyped: first,
  strict: ({ text }: Input) => nullIfRejected(YamlError, () => ({ value: readYaml(text, rejectRepeatedKeys) })),
  stream: ({ text }: Input) => nullIfRejected(YamlError, () => [...readYamlDocuments(text)]),
};
