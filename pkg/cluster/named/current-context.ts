import { readYaml } from '../../api/yaml/read-yaml.ts';
import { isJsonObject } from '../../base/json.ts';
import { readTextFile } from '../../base/files/text-file.ts';
import type { Environment } from '../host/host-user.ts';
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

/** As in kubectl, the first file that has a current context wins. */
export function currentContext(env: Environment): unknown {
  return kubeconfigFiles(env)
    .map(currentContextOf)
    .find((context) => typeof context === 'string' && context !== '');
}
