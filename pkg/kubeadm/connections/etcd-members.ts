import { KubeadmError } from '../config/kubeadm-error.ts';
import { sendRequest } from './send-request.ts';

/** PEM-encoded credentials of an etcd client. */
export interface EtcdCredentials {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface EtcdClusterMember {
  /** A 64-bit ID in decimal. */
  readonly id: string;
  /** Empty until the member has started for the first time. */
  readonly name: string;
  readonly peerURLs: readonly string[];
  readonly clientURLs: readonly string[];
  readonly isLearner: boolean;
}

interface MemberResponse {
  readonly ID?: string;
  readonly name?: string;
  readonly peerURLs?: readonly string[];
  readonly clientURLs?: readonly string[];
  readonly isLearner?: boolean;
}

const responseMsMax = 5000;

/** Lists and changes the members of an etcd cluster. */
export type EtcdMembership = Pick<EtcdMembers, 'list' | 'addLearner' | 'promote' | 'remove'>;
export type ConnectEtcd = (endpoints: readonly string[], credentials: EtcdCredentials) => EtcdMembership;
export const connectEtcd: ConnectEtcd = (endpoints, credentials) => new EtcdMembers(endpoints, credentials);

/** A client of etcd's membership API over its HTTP gateway. It uses the first endpoint that responds. */
export class EtcdMembers {
  readonly #endpoints: readonly string[];
  readonly #credentials: EtcdCredentials;
  constructor(endpoints: readonly string[], credentials: EtcdCredentials) {
    this.#endpoints = endpoints;
    this.#credentials = credentials;
  }

  async list(): Promise<readonly EtcdClusterMember[]> {
    const { members = [] } = await this.#call<{ readonly members?: readonly MemberResponse[] }>('list', {});
    return members.map(({ ID = '', name = '', peerURLs = [], clientURLs = [], isLearner = false }) => ({
      id: ID,
      name,
      peerURLs,
      clientURLs,
      isLearner,
    }));
  }

  /** Adds a member that replicates the data but does not vote until it is promoted. */
  async addLearner(peerUrl: string): Promise<void> {
    await this.#call('add', { peerURLs: [peerUrl], isLearner: true });
  }

  /** Throws if the learner has not caught up. */
  async promote(id: string): Promise<void> {
    await this.#call('promote', { ID: id });
  }

  async remove(id: string): Promise<void> {
    await this.#call('remove', { ID: id });
  }

  async #call<T>(action: string, body: object): Promise<T> {
    const failures: string[] = [];
    for (const endpoint of this.#endpoints) {
      const reply = await sendRequest(`${endpoint}/v3/cluster/member/${action}`, {
        method: 'POST',
        body: JSON.stringify(body),
        tls: this.#credentials,
        timeoutMs: responseMsMax,
      }).catch((err: unknown) => (err as Error).message);
      if (typeof reply === 'string') failures.push(`${endpoint}: ${reply}`);
      else if (reply.status === 200) return JSON.parse(reply.text) as T;
      else throw new Error(`etcd rejected the request (member ${action}): ${errorDetail(reply.text)}`);
    }
    throw new Error(`no etcd member responded: ${failures.join('; ')}`);
  }
}

function errorDetail(text: string): string {
  return /"message":\s*"((?:[^"\\]|\\.)*)"/.exec(text)?.[1] ?? text;
}

/** Finds a member by peer URL, because a member has no name until it has started. */
export function memberAt(members: readonly EtcdClusterMember[], peerUrl: string): EtcdClusterMember {
  const found = members.find(({ peerURLs }) => peerURLs.includes(peerUrl));
  if (found === undefined) throw new KubeadmError('failed', `etcd has no member at ${peerUrl}`);
  return found;
}
