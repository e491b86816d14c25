import { readYaml } from '../../pkg/api/yaml/read-yaml.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import { OptionError, type Options } from '../../pkg/base/options.ts';
import type { RecyclerTemplate } from '../../pkg/controller/tuning.ts';
import { read } from './read-file.ts';

/** Reads the pod manifest that a flag names, if any. The API server validates the rest when a pod is created. */
export function readRecyclerTemplate(options: Options, flag: string): RecyclerTemplate | undefined {
  const file = options.optional(flag);
  if (file === undefined || file === '') return undefined;
  const text = read(file, flag);
  let pod: Partial<RecyclerTemplate> | null;
  try {
    pod = readYaml(text) as Partial<RecyclerTemplate> | null;
  } catch (err) {
    throw new OptionError(`--${flag}: ${file} is not valid YAML or JSON: ${errorMessage(err)}`);
  }
  if (pod?.spec?.volumes?.[0]?.name === undefined) {
    throw new OptionError(`--${flag}: the pod in ${file} does not contain any volume(s); add one to spec.volumes`);
  }
  return { metadata: pod.metadata, spec: pod.spec };
}
