import type { RpcMember } from '../../../pkg/etcd/rpc/member.ts';
import { runRpc, type UnaryRpc } from '../../../pkg/etcd/rpc/unary.ts';
import type { Answered, CallerHeaders, Way } from './client-listeners.ts';
import type { Process } from './member.ts';
import type { ClientEnvironment } from './environment.ts';
import { Life } from './world.ts';

export type Answer<T> =
  | { readonly kind: 'answered'; readonly value: T }
  | { readonly kind: 'refused'; readonly code: string }
  | { readonly kind: 'unreached' }
  | { readonly kind: 'unknown' };

/** Errors that guarantee that the request had no effect. */
const definite = new Set([
  'compacted',
  'futureRevision',
  'noSpace',
  'keyNotFound',
  'leaseNotFound',
  'tooManyRequests',
  'leaseExists',
  'notLeader',
  'noLeader',
  'notForLearners',
]);

/** The certificate name of clients with full permissions. It matters only with auth enabled. */
export const administrator = (): { readonly token: undefined; readonly commonName: string } => ({
  token: undefined,
  commonName: 'root',
});
const uncancelled = { signal: new AbortController().signal };

/** A client process that calls one member, and switches to another when that fails. */
export class Caller {
  readonly number: number;
  readonly life: Life;
  readonly cluster: ClientEnvironment;
  member: number;
  constructor(cluster: ClientEnvironment, number: number) {
    this.cluster = cluster;
    this.number = number;
    this.life = new Life(number, 1);
    cluster.admit(this.life);
    this.member = cluster.someMember();
  }

  /** Calls an RPC. `done` is called exactly once, at the latest after the timeout. */
  call<Q, T>(kind: string, rpc: UnaryRpc<Q, T>, request: Q, done: (answer: Answer<T>) => void): void {
    this.send(
      kind,
      (member) => runRpc(member, member.counters.count('unary', 'sim', kind), rpc, request, administrator, uncancelled),
      done,
    );
  }
  send<T>(
    kind: string,
    rpc: (member: RpcMember, process: Process) => Promise<T>,
    done: (answer: Answer<T>) => void,
    timeoutMs = this.cluster.world.int(800, 4000),
  ): void {
    const { world, network } = this.cluster;
    const target = this.member;
    let open = true;
    const finish = (answer: Answer<T>): void => {
      if (!open) return;
      open = false;
      timer.cancel();
      if (answer.kind !== 'answered') this.member = this.cluster.someMember();
      done(answer);
    };
    const back = (answer: Answer<T>): void =>
      network.call(
        target,
        this.number,
        `${kind} answer`,
        () => finish(answer),
        () => undefined,
      );
    const timer = world.after(timeoutMs, this.life, `${kind} timeout`, () => finish({ kind: 'unknown' }));
    network.call(
      this.number,
      target,
      kind,
      () => {
        const process = this.cluster.member(target)?.process;
        if (process === undefined) back({ kind: 'unreached' });
        else
          rpc(process.rpc, process).then(
            (value) => back({ kind: 'answered', value }),
            (cause: unknown) => back(this.#refusal(cause)),
          );
      },
      () => finish({ kind: 'unreached' }),
    );
  }
  /**
   * Makes a call through gRPC or the gateway, and gives up after a timeout. If the call arrived, `done` also gets the
   * process that received it.
   */
  tell(
    way: Way,
    path: string,
    request: object,
    headers: CallerHeaders,
    done: (answer: Answer<Answered>, process: Process | undefined) => void,
    timeoutMs?: number,
  ): void {
    const patience = new AbortController();
    let served: Process | undefined;
    this.send(
      path,
      (_, process) => {
        served = process;
        return process.clients().send(way, path, request, headers, patience.signal);
      },
      (answer) => {
        if (answer.kind === 'unknown' && served !== undefined)
          this.cluster.world.after(0, served.life, 'client gone', () => patience.abort());
        done(answer, served);
      },
      timeoutMs,
    );
  }
  #refusal<T>(cause: unknown): Answer<T> {
    const code = (cause as { code?: unknown }).code;
    if (typeof code !== 'string')
      this.cluster.world.fail('no-crash', `a request failed with an internal error: ${String(cause)}`, cause);
    return typeof code === 'string' && definite.has(code) ? { kind: 'refused', code } : { kind: 'unknown' };
  }
}
