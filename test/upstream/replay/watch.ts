import type { IncomingMessage } from 'node:http';
import { sleep, type Clock } from '../../../pkg/base/clock.ts';
import { isJsonObject, jsonObjects, type JsonObject } from '../../../pkg/base/json.ts';
import { parsed } from './api-connection.ts';
import type { Watch } from './recording.ts';

const pollMs = 10;

/** Reads the events of a watch as they arrive. */
export class WatchReader {
  readonly #response: IncomingMessage;
  readonly #watch: Watch;
  readonly #clock: Clock;
  #closed = false;
  #text = '';
  /** The length of the text that has been parsed. */
  #read = 0;
  readonly #events: JsonObject[] = [];

  constructor(response: IncomingMessage, watch: Watch, clock: Clock) {
    this.#response = response;
    this.#watch = watch;
    this.#clock = clock;
    response.setEncoding('utf8');
    response.on('data', (text: string) => {
      this.#text += text;
      this.#readLines();
    });
    response.once('end', () => (this.#closed = true));
    response.once('error', () => (this.#closed = true));
  }

  /** Whether the server ended the watch. */
  get closed(): boolean {
    return this.#closed;
  }

  /** The whole body, for a response that is not a watch. */
  get text(): string {
    return this.#text;
  }

  /** The events, without periodic bookmarks. */
  get events(): readonly JsonObject[] {
    return this.#events;
  }

  async untilCount(count: number, timeoutMs: number): Promise<void> {
    await this.#until(() => this.#events.length >= count, timeoutMs);
  }

  async untilClosed(timeoutMs: number): Promise<void> {
    await this.#until(() => false, timeoutMs);
  }

  stop(): void {
    this.#response.destroy();
  }

  #readLines(): void {
    const end = this.#text.lastIndexOf('\n') + 1;
    if (end <= this.#read) return;
    const lines = this.#text.slice(this.#read, end).split('\n');
    this.#read = end;
    for (const line of lines.filter((one) => one.trim() !== '')) {
      const event = parsed(line);
      if (!isJsonObject(event)) this.#events.push({ unparsable: line });
      else if (event['type'] !== 'BOOKMARK' || this.#watch.bookmarks === 'keep' || endsInitialEvents(event))
        this.#events.push(event);
    }
  }

  async #until(reached: () => boolean, timeoutMs: number): Promise<void> {
    const deadlineMs = this.#clock.monotonicMs() + timeoutMs;
    while (!this.#closed && !reached() && this.#clock.monotonicMs() < deadlineMs) await sleep(this.#clock, pollMs);
  }
}

/** The object of an event, and in a Table the objects of its rows. */
function objectsOf({ object }: JsonObject): readonly JsonObject[] {
  if (!isJsonObject(object)) return [];
  return [object, ...jsonObjects(object['rows']).map((row) => row['object'])].filter(isJsonObject);
}

function endsInitialEvents(event: JsonObject): boolean {
  return objectsOf(event).some(({ metadata }) => {
    const annotations = isJsonObject(metadata) ? metadata['annotations'] : undefined;
    return isJsonObject(annotations) && annotations['k8s.io/initial-events-end'] !== undefined;
  });
}
