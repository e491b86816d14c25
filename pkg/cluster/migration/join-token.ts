import { SystemRandom } from '../../base/random.ts';
import { randomToken } from '../../kubeadm/cluster/tokens.ts';

/** Every kubeadm cluster of release 2.0.0 or older has this token, without an expiration. */
export const fixedToken = '123456.1234567890123456';

/** Gives the kubeadm configuration of release 2.0.0 a random token that expires. */
export function withoutFixedToken(config: string, ttl: string): string {
  if (!config.includes(fixedToken)) return config;
  return config.replaceAll(fixedToken, randomToken(new SystemRandom())).replace(/^( +ttl:) "?0s"?$/m, `$1 ${ttl}`);
}
