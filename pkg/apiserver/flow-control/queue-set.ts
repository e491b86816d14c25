import type { Clock } from '../../base/clock.ts';
import type { Cancellation } from '../../base/signals.ts';
import { DemandIntegrator } from './demand.ts';

/** The reason why a request was rejected. */
export type RejectionReason = 'queue-full' | 'concurrency-limit' | 'time-out' | 'cancelled';

export interface SeatRequest {
  /** Seats that the request occupies while it runs; at least 1. */
  readonly seats: number;
  /** The queues that the flow of the request may use. */
  readonly shard: readonly number[];
  readonly schema: string;
  readonly distinguisher: string;
  /** Details for the debug endpoints. */
  readonly about: object;
}

export interface QueuedRequest extends SeatRequest {
  readonly arrivedAtMs: number;
  readonly arrivedR: number;
  readonly queue: Queue;
  readonly decide: (rejection: RejectionReason | undefined) => void;
}

export interface Queue {
  readonly index: number;
  readonly waiting: QueuedRequest[];
  executing: number;
  seatsInUse: number;
  /** The virtual time at which the next request of the queue would start if all queues were served in parallel. */
  nextR: number;
}

export interface QueueSetOptions {
  /** 0: a full level rejects requests. */
  readonly queues: number;
  readonly lengthMax: number;
  /** The longest wait in a queue. */
  readonly waitMsMax: number;
}

/** The assumed duration of a request until it has finished. */
const assumedMs = 3;
const listedQueuesMax = 1024;

/**
 * The requests of one priority level. As many run as there are seats; the others wait in queues with fair queuing by
 * virtual time: each queue's clock (`nextR`) advances by the seat-milliseconds that its requests use, and the queue
 * whose next request would finish first by that clock is served next.
 *
 *   enter --seats free--> running --finished--> (seats free again: serve the next queue)
 *     \\--no seats--> waits in the shortest queue of its shard --dispatched--> running
 *                      \\--queue full, timeout, client disconnected--> rejected
 */
export class QueueSet {
  readonly options: QueueSetOptions;
  readonly #clock: Clock;
  /** A queue is created at its first use, because a level can have ten million. */
  readonly #queues = new Map<number, Queue>();
  /** The queues with requests that wait or run. */
  readonly #busy = new Set<Queue>();
  readonly demand: DemandIntegrator;
  #limit: number;
  #currentR = 0;
  #syncedMs: number;
  #enqueues = 0;
  #lastServed = 0;
  #seatsInUse = 0;
  #seatsWaiting = 0;
  #executing = 0;
  #waiting = 0;
  constructor(options: QueueSetOptions, limit: number, clock: Clock) {
    this.options = options;
    this.#clock = clock;
    this.#limit = limit;
    this.#syncedMs = clock.monotonicMs();
    this.demand = new DemandIntegrator(this.#syncedMs);
  }

  /** The first queues, and all others that have been used. */
  get queues(): readonly Queue[] {
    for (let index = 0; index < Math.min(this.options.queues, listedQueuesMax); index++) this.#queue(index);
    return [...this.#queues.values()].sort((a, b) => a.index - b.index);
  }

  #queue(index: number): Queue {
    return this.#queues.getOrInsertComputed(index, () => ({
      index,
      waiting: [],
      executing: 0,
      seatsInUse: 0,
      nextR: 0,
    }));
  }

  get executing(): number {
    return this.#executing;
  }
  get waiting(): number {
    return this.#waiting;
  }
  get seatsInUse(): number {
    return this.#seatsInUse;
  }
  get limit(): number {
    return this.#limit;
  }

  /**
   * Changes the number of seats. More seats may start waiting requests at once; fewer take effect as requests finish.
   */
  setLimit(limit: number): void {
    this.#sync();
    this.#limit = limit;
    this.#serve();
  }

  /** Occupies seats without a check, for exempt levels. Returns the function that releases them. */
  occupy(seats: number): () => void {
    this.#sync();
    return this.#begin(seats, undefined);
  }

  /** Resolves to the function that releases the seats, or to the reason for a rejection. */
  enter(work: SeatRequest, cancellation: Pick<Cancellation, 'signal'>): Promise<(() => void) | RejectionReason> {
    this.#sync();
    if (this.options.queues === 0) {
      return Promise.resolve(this.#fits(work.seats) ? this.#begin(work.seats, undefined) : 'concurrency-limit');
    }
    const queue = this.#pick(work.shard);
    if (this.#seatsInUse >= this.#limit && queue.waiting.length >= this.options.lengthMax)
      return Promise.resolve('queue-full');
    if (queue.waiting.length === 0 && queue.executing === 0) queue.nextR = this.#currentR;
    this.#busy.add(queue);
    if (this.#waiting === 0 && this.#seatsInUse < this.#limit && this.#fits(work.seats)) {
      this.#charge(queue, work.seats);
      return Promise.resolve(this.#begin(work.seats, queue));
    }
    const { signal } = cancellation;
    return new Promise((resolve) => {
      const decide = (rejection: RejectionReason | undefined): void => {
        timer.cancel();
        signal.removeEventListener('abort', gone);
        resolve(rejection ?? this.#begin(work.seats, queue));
      };
      const waiting: QueuedRequest = {
        ...work,
        arrivedAtMs: this.#clock.nowMs(),
        arrivedR: this.#currentR,
        queue,
        decide,
      };
      const gone = (): void => this.#leave(waiting, 'cancelled');
      const timer = this.#clock.after(this.options.waitMsMax, () => this.#leave(waiting, 'time-out'));
      signal.addEventListener('abort', gone, { once: true });
      queue.waiting.push(waiting);
      this.#waiting++;
      this.#seatsWaiting += work.seats;
      this.#note();
      this.#serve();
      if (signal.aborted) gone();
    });
  }

  /** Returns the queue of the shard with the fewest waiting seats; ties are broken round-robin. */
  #pick(shard: readonly number[]): Queue {
    const offset = this.#enqueues++ % shard.length;
    let best: Queue | undefined;
    let least = Infinity;
    for (let i = 0; i < shard.length; i++) {
      const queue = this.#queue(shard[(offset + i) % shard.length] as number);
      const work = queue.waiting.reduce((sum, { seats }) => sum + seats, 0);
      if (work === 0) return queue;
      if (work < least) [best, least] = [queue, work];
    }
    return best as Queue;
  }

  #leave(waiting: QueuedRequest, rejection: RejectionReason): void {
    const { queue } = waiting;
    const at = queue.waiting.indexOf(waiting);
    if (at < 0) return;
    this.#sync();
    this.#remove(queue, at);
    this.#bound(queue);
    this.#rest(queue);
    this.#note();
    waiting.decide(rejection);
  }

  #remove(queue: Queue, at: number): void {
    const [removed] = queue.waiting.splice(at, 1);
    this.#waiting--;
    this.#seatsWaiting -= removed?.seats ?? 0;
  }

  /** A request that needs more seats than the level has runs when the level is idle. */
  #fits(seats: number): boolean {
    return seats > this.#limit ? this.#seatsInUse === 0 : this.#seatsInUse + seats <= this.#limit;
  }

  #serve(): void {
    while (this.#waiting > 0 && this.#seatsInUse < this.#limit) {
      const queue = this.#next();
      const first = queue?.waiting[0];
      if (queue === undefined || first === undefined || !this.#fits(first.seats)) return;
      this.#remove(queue, 0);
      this.#charge(queue, first.seats);
      this.#bound(queue);
      first.decide(undefined);
    }
  }

  /** Records that a request from the queue has started. */
  #charge(queue: Queue, seats: number): void {
    this.#lastServed = queue.index;
    queue.nextR += seats * assumedMs;
  }

  /** Returns the queue whose first request would finish first in virtual time. */
  #next(): Queue | undefined {
    let best: Queue | undefined;
    let earliest = Infinity;
    const { queues } = this.options;
    // Ties are broken round-robin.
    const turn = ({ index }: Queue): number => (index - this.#lastServed - 1 + queues) % queues;
    for (const queue of this.#busy) {
      const first = queue.waiting[0];
      if (first === undefined) continue;
      const end = queue.nextR + first.seats * assumedMs;
      if (best === undefined || end < earliest || (end === earliest && turn(queue) < turn(best)))
        [best, earliest] = [queue, end];
    }
    return best;
  }

  #begin(seats: number, queue: Queue | undefined): () => void {
    const beganMs = this.#clock.monotonicMs();
    this.#executing++;
    this.#seatsInUse += seats;
    if (queue !== undefined) {
      queue.executing++;
      queue.seatsInUse += seats;
    }
    this.#note();
    let ended = false;
    return () => {
      if (ended) return;
      ended = true;
      this.#sync();
      this.#executing--;
      this.#seatsInUse -= seats;
      if (queue !== undefined) {
        queue.executing--;
        queue.seatsInUse -= seats;
        // Correct the assumed duration.
        queue.nextR += seats * (this.#clock.monotonicMs() - beganMs - assumedMs);
        this.#bound(queue);
        this.#rest(queue);
      }
      this.#note();
      this.#serve();
    };
  }

  #rest(queue: Queue): void {
    if (queue.waiting.length === 0 && queue.executing === 0) this.#busy.delete(queue);
  }

  /** A queue must not accumulate credit for the time in which it was idle. */
  #bound(queue: Queue): void {
    const first = queue.waiting[0];
    if (first !== undefined && queue.nextR < first.arrivedR) queue.nextR = first.arrivedR;
  }

  /** Advances the virtual time by the seats that each busy queue gets. */
  #sync(): void {
    const nowMs = this.#clock.monotonicMs();
    const spanMs = nowMs - this.#syncedMs;
    this.#syncedMs = nowMs;
    if (spanMs === 0) return;
    if (this.#busy.size === 0) return;
    const wanted = this.#seatsInUse + this.#seatsWaiting;
    this.#currentR += (spanMs * Math.min(wanted, this.#limit)) / this.#busy.size;
  }

  #note(): void {
    this.demand.set(this.#seatsInUse + this.#seatsWaiting, this.#clock.monotonicMs());
  }
}
