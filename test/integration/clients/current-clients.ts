import { existsSync } from 'node:fs';
import { type KubernetesVersion, kubernetesVersions } from '../../../pkg/base/kubernetes-version.ts';
import { commandFile } from '../../upstream/oracles/api/programs.ts';

/** Returns the program that was built from each version's library. There is none if Go is not installed. */
export function currentClients(
  name: 'client-go' | 'kubectl',
): readonly { version: KubernetesVersion; program: string }[] {
  return kubernetesVersions
    .map((version) => ({ version, program: commandFile(name, version) }))
    .filter(({ program }) => existsSync(program));
}
