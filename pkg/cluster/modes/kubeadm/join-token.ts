import { advice, coxswain } from '../../../base/advice.ts';
import { sleep, type Clock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import { SystemRandom } from '../../../base/random.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { ignoreCodes } from '../../../client/client-error.ts';
import type { SecretList } from '../../../generated/types/core-v1.ts';
import { randomToken, tokenFrom } from '../../../kubeadm/cluster/tokens.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { mustExec } from '../../readiness/node-commands.ts';

export const kubeadmConfigFile = '/etc/kubernetes/kubeadm-config.yaml';

/** Tutorials and Vagrantfiles have published this token, so no cluster may keep it. */
export const publicToken = '123456.1234567890123456';

/** The description tells these tokens from those of the user. */
export const joinTokenFields = { ttl: '1h', description: 'Created by Coxswain to join nodes.' } as const;

const kubeSystemSecrets = '/api/v1/namespaces/kube-system/secrets';
const clusterInfo = '/api/v1/namespaces/kube-public/configmaps/cluster-info';
/** etcd may still be electing a leader, and the virtual IP may still move. */
const attemptsMax = 15;

/** The bootstrap token of one start. A start that joins no node creates none. */
export class JoinToken {
  readonly #control: ClusterNode;
  #token: Promise<string> | undefined;
  constructor(control: ClusterNode) {
    this.#control = control;
  }

  /** Generates the token for `kubeadm init` to create. Workers can wait with it while the control plane starts. */
  forInit(): string {
    const token = randomToken(new SystemRandom());
    this.#token = Promise.resolve(token);
    return token;
  }

  /** Returns the token of `kubeadm init`, or else creates one in the running cluster. */
  forJoin(): Promise<string> {
    const { ttl, description } = joinTokenFields;
    const command = ['kubeadm', 'token', 'create', `--ttl=${ttl}`, `--description=${description}`];
    this.#token ??= mustExec(this.#control, command, { fix: advice`run ${coxswain('start')} again` }).then((text) =>
      text.trim(),
    );
    return this.#token;
  }

  /**
   * Deletes the public token and those of earlier starts, with their signatures of cluster-info. A restored cluster
   * would otherwise share them with its source.
   */
  async revokeEarlier(client: Pick<ApiClient, 'raw'>, clock: Clock): Promise<void> {
    for (let attempt = 1; ; attempt++)
      try {
        return await this.#revokeEarlier(client);
      } catch (cause) {
        if (attempt === attemptsMax)
          throw new ClusterError(
            'command-failed',
            `cannot delete old bootstrap tokens: ${errorMessage(cause)}`,
            advice`fix the error above, and run ${coxswain('start')} again`,
            { cause },
          );
        await sleep(clock, 1_000);
      }
  }

  async #revokeEarlier(client: Pick<ApiClient, 'raw'>): Promise<void> {
    const own = await this.#token;
    const { items } = await client.raw<SecretList>(
      'GET',
      `${kubeSystemSecrets}?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken`,
    );
    for (const secret of items) {
      const { token = '', description } = tokenFrom(secret) ?? {};
      if (token === own || (token !== publicToken && description !== joinTokenFields.description)) continue;
      await client.raw('DELETE', `${kubeSystemSecrets}/${secret.metadata.name}`).catch(ignoreCodes('notFound'));
      const patch = { data: { [`jws-kubeconfig-${token.slice(0, 6)}`]: null } };
      await client
        .raw('PATCH', clusterInfo, patch, { contentType: 'application/merge-patch+json' })
        .catch(ignoreCodes('notFound'));
    }
  }
}
