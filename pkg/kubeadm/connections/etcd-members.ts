import { KubeadmError } from '../config/kubeadm-error.ts';
import { ask } from './http-get.ts';

/** PEM texts of a client of etcd. */
export interface EtcdCredentials {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface EtcdClusterMember {
  /** 64 bits, in decimal digits. */
  readonly id: string;
  /** Empty until the member has started for the first time. */
  readonly name: string;
  readonly peerURLs: readonly string[];
  readonly clientURLs: readonly string[];
  readonly isLearner: boolean;
}

interface MemberAnswer {
  readonly ID?: string;
  readonly name?: string;
  readonly peerURLs?: readonly string[];
  readonly clientURLs?: readonly string[];
  readonly isLearner?: boolean;
}

const answerMsMax = 5000;

/** The members of an etcd cluster, and changes of them. */
export type EtcdMembership = Pick<EtcdMembers, 'list' | 'addLearner' | 'promote' | 'remove'>;
export type ConnectEtcd = (endpoints: readonly string[], credentials: EtcdCredentials) => EtcdMembership;
export const connectEtcd: ConnectEtcd = (endpoints, credentials) => new EtcdMembers(endpoints, credentials);

/** The members of an etcd cluster, read and changed over its HTTP form. The first endpoint that answers is used. */
export class EtcdMembers {
  readonly #endpoints: readonly string[];
  readonly #credentials: EtcdCredentials;
  constructor(endpoints: readonly string[], credentials: EtcdCredentials) {
    this.#endpoints = endpoints;
    this.#credentials = credentials;
  }

  async list(): Promise<readonly EtcdClusterMember[]> {
    const { members = [] } = await this.#call<{ readonly members?: readonly MemberAnswer[] }>('list', {});
    return members.map(({ ID = '', name = '', peerURLs = [], clientURLs = [], isLearner = false }) => ({
      id: ID,
      name,
      peerURLs,
      clientURLs,
      isLearner,
    }));
  }

  /** Adds a member that copies the data first and has no vote until it is promoted. */
  async addLearner(peerUrl: string): Promise<void> {
    await this.#call('add', { peerURLs: [peerUrl], isLearner: true });
  }

  /** Throws while the learner is behind. */
  async promote(id: string): Promise<void> {
    await this.#call('promote', { ID: id });
  }

  async remove(id: string): Promise<void> {
    await this.#call('remove', { ID: id });
  }

  async #call<T>(action: string, body: object): Promise<T> {
    const failures: string[] = [];
    for (const endpoint of this.#endpoints) {
      const answer = await ask(`${endpoint}/v3/cluster/member/${action}`, {
        method: 'POST',
        body: JSON.stringify(body),
        tls: this.#credentials,
        timeoutMs: answerMsMax,
      }).catch((err: unknown) => (err as Error).message);
      if (typeof answer === 'string') failures.push(`${endpoint}: ${answer}`);
      else if (answer.status === 200) return JSON.parse(answer.text) as T;
      else throw new Error(`etcd refuses (member ${action}): ${refusal(answer.text)}`);
    }
    throw new Error(`no etcd member answers: ${failures.join('; ')}`);
  }
}

function refusal(text: string): string {
  return /"message":\s*"((?:[^"\\]|\\.)*)"/.exec(text)?.[1] ?? text;
}

/** The member at a peer URL, which names it before it has a name of its own. */
export function memberAt(members: readonly EtcdClusterMember[], peerUrl: string): EtcdClusterMember {
  const found = members.find(({ peerURLs }) => peerURLs.includes(peerUrl));
  if (found === undefined) throw new KubeadmError('failed', `etcd has no member at ${peerUrl}`);
  return found;
}
