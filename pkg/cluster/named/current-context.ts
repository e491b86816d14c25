import { readYaml } from '../../api/yaml/read-yaml.ts';
import { isJsonObject } from '../../base/json.ts';
import { readTextFile } from '../../base/files/text-file.ts';
import type { Environment } from '../host/host-user.ts';
import { entryNames } from './kubeconfig-text.ts';
import { kubeconfigFiles } from './user-kubeconfig.ts';

function currentContextOf(file: string): unknown {
  try {
    const config = readYaml(readTextFile(file));
    return isJsonObject(config) ? config['current-context'] : undefined;
  } catch {
    // A missing or damaged kubeconfig must not keep the user from managing clusters.
    return undefined;
  }
}

/** Returns the cluster among `names` that the current context selects. As in kubectl, the first file with one wins. */
export function clusterOfCurrentContext(names: readonly string[], env: Environment): string | undefined {
  const current = kubeconfigFiles(env)
    .map(currentContextOf)
    .find((context) => typeof context === 'string' && context !== '');
  return names.find((name) => entryNames(name).context === current);
}
