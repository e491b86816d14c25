import type { Random } from '../../../base/random.ts';
import { failedReply, type Query, type Resolve } from '../message.ts';
import type { Plugin } from './plugin.ts';

/**
 * Detects forwarding loops: forwards one query for a random name, and reports a loop when that query arrives here. A
 * server in a loop would answer nothing and be overloaded.
 */
export class LoopCheck {
  readonly #name: string;
  readonly #found: () => void;
  #sent = false;
  constructor(zone: string, random: Random, found: () => void) {
    const labels = [random.bytes(8).toString('hex'), random.bytes(8).toString('hex'), ...(zone === '' ? [] : [zone])];
    this.#name = labels.join('.');
    this.#found = found;
  }

  readonly plugin: Plugin = (next) => (query) => {
    if (query.question.type !== 'HINFO' || query.name !== this.#name) return next(query);
    if (!this.#sent) {
      this.#sent = true;
      return next(query);
    }
    this.#found();
    return failedReply('REFUSED');
  };

  /** Sends the query. Called once, when the server is listening. */
  async run(resolve: Resolve): Promise<void> {
    const query: Query = {
      question: { name: this.#name, type: 'HINFO', class: 'IN' },
      name: this.#name,
      transport: 'udp',
      client: '',
      recursionDesired: true,
      checkingDisabled: false,
      dnssecOk: false,
    };
    await resolve(query);
  }
}
