import { errorMessage } from '../../base/errors.ts';
import { noMember } from '../raft/types.ts';
import type { RpcMember } from './member.ts';
import { isLearner } from './unary.ts';

export interface EndpointQuery {
  readonly verbose: boolean;
  readonly excluded: readonly string[];
  /** Limits the checks to these; empty for all. */
  readonly only: readonly string[];
}

/** Returns '' when healthy, otherwise the reason. */
type Check = () => Promise<string>;

/** The health checks for probes. A live member can serve its own data; a ready one can also reach the leader. */
export class MemberHealthChecks {
  readonly #member: RpcMember;
  readonly #checks: Readonly<Record<'livez' | 'readyz', Readonly<Record<string, Check>>>>;
  constructor(member: RpcMember) {
    this.#member = member;
    const serializable: Check = async () => '';
    const linearizable: Check = () => this.#linearizable();
    this.#checks = {
      livez: { serializable_read: serializable },
      readyz: {
        data_corruption: async () => (this.#hasAlarm('CORRUPT') ? 'alarm activated: CORRUPT' : ''),
        serializable_read: serializable,
        linearizable_read: linearizable,
        non_learner: async () => (isLearner(member) ? 'not supported for learner' : ''),
      },
    };
  }

  /**
   * The check for /health: alarms that are not excluded, a leader, and a linearizable read. With `serializable`, only
   * the alarms.
   */
  async overall(serializable: boolean, excludedAlarms: readonly string[]): Promise<string> {
    const cause = await this.#overall(serializable, excludedAlarms);
    if (cause === '') this.#member.counters.healthSuccesses++;
    else this.#member.counters.healthFailures++;
    return cause;
  }

  async page(
    page: 'livez' | 'readyz',
    only: string | undefined,
    query: EndpointQuery,
  ): Promise<{ readonly code: number; readonly text: string }> {
    const checks = Object.entries(this.#checks[page]).filter(
      ([name]) =>
        (only === undefined || name === only) &&
        !query.excluded.includes(name) &&
        (query.only.length === 0 || query.only.includes(name)),
    );
    if (only !== undefined && this.#checks[page][only] === undefined)
      return { code: 404, text: '404 page not found\n' };
    const causes = await Promise.all(
      checks.map(async ([name, check]) => {
        const cause = await check();
        this.#member.counters.countCheck(page, name, cause === '');
        return { name, cause };
      }),
    );
    const failed = causes.some(({ cause }) => cause !== '');
    const lines = causes
      .map(({ name, cause }) => (cause === '' ? `[+]${name} ok\n` : `[-]${name} failed: ${cause}\n`))
      .join('');
    const text = failed ? `${lines}\n` : query.verbose ? `${lines}ok\n` : 'ok\n';
    return { code: failed ? 503 : 200, text };
  }

  async #overall(serializable: boolean, excludedAlarms: readonly string[]): Promise<string> {
    const { server } = this.#member;
    for (const kind of ['NOSPACE', 'CORRUPT']) {
      if (!excludedAlarms.includes(kind) && this.#hasAlarm(kind)) return `ALARM ${kind}`;
    }
    if (serializable) return '';
    if (server.status.leader === noMember) return 'RAFT NO LEADER';
    const cause = await this.#linearizable();
    return cause === '' ? '' : `RANGE ERROR:${cause}`;
  }
  #hasAlarm(kind: string): boolean {
    return [...this.#member.server.state.alarms].some((name) => name.endsWith(`/${kind}`));
  }
  async #linearizable(): Promise<string> {
    try {
      await this.#member.server.linearize();
      return '';
    } catch (cause) {
      return errorMessage(cause);
    }
  }
}
