import type { Clock } from '../../base/clock.ts';
import { raftStatePath, type RaftState, type StoreMember, type EtcdClusterStatus } from '../status/raft-state.ts';
import type { MemberListRequest, MemberListResponse } from '../../generated/grpc/etcd.ts';
import { endpointPort, urlOf } from './endpoints.ts';
import { MemberCalls, type TlsOptions } from './member-calls.ts';
import { memberStatus } from './member-status.ts';
import { method } from './wire.ts';

/** The timeout for one member. A partitioned member never responds. */
const responseTimeoutMs = 1000;
/** Callers within this time share one result. */
const resultCacheMs = 200;

export interface StoreMembersOptions {
  /** http:// or https:// addresses of members. At least one must respond for the others to be discovered. */
  readonly endpoints: readonly string[];
  readonly tls?: TlsOptions;
  readonly clock: Clock;
}

interface KnownMember {
  readonly id: string;
  readonly name: string;
  readonly isLearner: boolean;
  readonly url: string;
}

const hexadecimal = (id: unknown): string => {
  const number = BigInt(String(id ?? 0));
  return number === 0n ? '' : number.toString(16);
};

/** Collects every etcd member's view of the cluster, including members without a leader. It polls only on demand. */
export class StoreMembers {
  readonly #options: StoreMembersOptions;
  /** By address. */
  readonly #calls = new Map<string, MemberCalls>();
  #known: readonly KnownMember[] = [];
  #last: { readonly requestedAtMs: number; readonly view: Promise<EtcdClusterStatus> } | undefined;
  constructor(options: StoreMembersOptions) {
    this.#options = options;
  }

  look(): Promise<EtcdClusterStatus> {
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.#last === undefined || nowMs - this.#last.requestedAtMs >= resultCacheMs)
      this.#last = { requestedAtMs: nowMs, view: this.#check() };
    return this.#last.view;
  }

  close(): void {
    for (const calls of this.#calls.values()) calls.close();
  }

  async #check(): Promise<EtcdClusterStatus> {
    this.#known = (await this.#list()) ?? this.#known;
    const members = await Promise.all(this.#known.map((member) => this.#request(member)));
    return { at: this.#options.clock.nowMs(), members };
  }

  #callsOf(address: string): MemberCalls {
    const { tls, clock } = this.#options;
    let calls = this.#calls.get(address);
    if (calls === undefined) {
      calls = new MemberCalls(urlOf(address), endpointPort(address), tls, clock, {});
      this.#calls.set(address, calls);
    }
    return calls;
  }

  /** Uses the first member that responds. Undefined if none does. */
  async #list(): Promise<readonly KnownMember[] | undefined> {
    const { path, requestSerialize, responseDeserialize } = method<MemberListRequest, MemberListResponse>(
      'Cluster',
      'MemberList',
    );
    const request = requestSerialize({ linearizable: false });
    const addresses = new Set([...this.#options.endpoints, ...this.#known.map(({ url }) => url)]);
    for (const address of addresses) {
      const call = { path, request, timeoutMs: responseTimeoutMs, signal: undefined };
      const response = await this.#callsOf(address)
        .call(call)
        .catch(() => undefined);
      if (response === undefined) continue;
      return (responseDeserialize(response).members ?? [])
        .map(({ ID, name, clientURLs, isLearner }) => ({
          id: hexadecimal(ID),
          name: name ?? '',
          isLearner: isLearner ?? false,
          url: clientURLs?.[0] ?? '',
        }))
        .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }) || a.id.localeCompare(b.id));
    }
    return undefined;
  }

  async #request({ id, name, isLearner, url }: KnownMember): Promise<StoreMember> {
    // A member that has never started has no client URL yet.
    if (url === '') return { id, name, isLearner };
    const calls = this.#callsOf(url);
    const [status, raft] = await Promise.all([
      memberStatus({ calls }, responseTimeoutMs).catch(() => undefined),
      raftStateOf(calls).catch(() => undefined),
    ]);
    if (status === undefined) return { id, name, isLearner };
    const alarms = (status.errors ?? []).flatMap((text) => /alarm:(\w+)/.exec(text)?.[1] ?? []);
    return {
      id,
      name,
      isLearner,
      status: {
        version: status.version ?? '',
        leader: hexadecimal(status.leader),
        term: Number(status.raftTerm ?? 0),
        commit: Number(status.raftIndex ?? 0),
        applied: Number(status.raftAppliedIndex ?? 0),
        ...(alarms.length > 0 && { alarms }),
      },
      ...(raft !== undefined && { raft }),
    };
  }
}

async function raftStateOf(calls: MemberCalls): Promise<RaftState> {
  const call = { path: raftStatePath, request: Buffer.from('{}'), timeoutMs: responseTimeoutMs, signal: undefined };
  return JSON.parse((await calls.call(call)).toString()) as RaftState;
}
