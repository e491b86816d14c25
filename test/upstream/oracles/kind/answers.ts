import { YamlError } from '../../../../pkg/api/yaml/errors.ts';
import { isJsonObject } from '../../../../pkg/base/json.ts';
import { decodeKindFile, isKindFile, patchDocuments } from '../../../../pkg/cluster/model/settings/kind-file.ts';
import { nullIfRejected, type Answers } from '../oracle.ts';

export { knownDifferences } from '../yaml/known-differences.ts';

/** In Go, an empty struct equals a missing one. */
function decoded(text: string): unknown {
  const file = decodeKindFile(text);
  if (!isJsonObject(file)) return file;
  const { networking, ...rest } = file;
  return Object.keys(networking ?? {}).length === 0 ? rest : file;
}

export const answers: Answers = {
  file: ({ text }: { text: string }) => (isKindFile(text) ? nullIfRejected(YamlError, () => decoded(text)) : null),
  patch: ({ text }: { text: string }) => nullIfRejected(YamlError, () => patchDocuments(text)),
};
