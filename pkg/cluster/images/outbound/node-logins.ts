/** Which of the user's registry logins a cluster's nodes get. */
import { advice, type Advice, coxswain, formatAdvice } from '../../../base/advice.ts';
import type { NetworkSettings } from '../../model/config/cluster-settings.ts';
import { invokingUser, type Environment } from '../../host/host-user.ts';
import { hostLogins } from './host-credentials.ts';

type LoginSettings = Pick<NetworkSettings, 'offline' | 'mirrors' | 'registryLogins'>;

/** Where a kubelet looks for the result of `loginAdvice`, below /etc. */
export const loginAdviceFile = 'coxswain/logins.json';

/** Returns a config.json with the logins of the registries that the user has named, or with that of `only`. */
export async function nodeDockerConfig(
  { offline, mirrors, registryLogins = [] }: LoginSettings,
  env: Environment,
  only?: string,
): Promise<string> {
  const isPulled = (registry: string): boolean => !offline || mirrors.some((mirror) => mirror.registry === registry);
  const registries = registryLogins.filter((registry) => registry === (only ?? registry) && isPulled(registry));
  return JSON.stringify({ auths: await hostLogins(registries, invokingUser(env)) });
}

/** A flag replaces the whole list, so the command repeats it. */
function startAdvice(registries: readonly string[]): Advice {
  return advice`run ${coxswain('start', ...registries.flatMap((registry) => ['--registry-login', registry]))}`;
}

/** Returns the text from which a kubelet explains a denied pull. It replaces REGISTRY with that of the image. */
export function loginAdvice({ registryLogins: named = [] }: LoginSettings, howToName = startAdvice): string {
  return JSON.stringify({ named, howToName: formatAdvice(howToName([...named, 'REGISTRY'])) });
}
