import { zoneOffsets } from '../../base/time-zones/zone-offsets.ts';

export interface LocalTime {
  readonly year: number;
  /** 1 is January. */
  readonly month: number;
  readonly day: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
  /** 0 is Sunday. */
  readonly weekDay: number;
}

/** UTC offsets change only on quarter-hour boundaries. */
const blockMs = 900_000;
/** The limit on cached offsets per zone. */
const blocksMax = 10_000;

/** Local time in one time zone, whose offset from UTC may change. */
export class ZoneClock {
  readonly #readOffsetMs: (ms: number) => number;
  readonly #offsets = new Map<number, number>();

  private constructor(readOffsetMs: (ms: number) => number) {
    this.#readOffsetMs = readOffsetMs;
  }

  static readonly #known = new Map<string | undefined, ZoneClock>();

  /** `zone` is an IANA name; undefined means this process's own time zone. Throws RangeError when it is unknown. */
  static of(zone: string | undefined): ZoneClock {
    return this.#known.getOrInsertComputed(
      zone,
      () => new ZoneClock(zone === undefined ? (ms) => -new Date(ms).getTimezoneOffset() * 60_000 : offsetReader(zone)),
    );
  }

  offsetMs(ms: number): number {
    const block = Math.floor(ms / blockMs);
    let offset = this.#offsets.get(block);
    if (offset === undefined) {
      offset = this.#readOffsetMs(block * blockMs);
      if (this.#offsets.size >= blocksMax) this.#offsets.clear();
      this.#offsets.set(block, offset);
    }
    return offset;
  }

  read(ms: number): LocalTime {
    const date = new Date(ms + this.offsetMs(ms));
    return {
      year: date.getUTCFullYear(),
      month: date.getUTCMonth() + 1,
      day: date.getUTCDate(),
      hour: date.getUTCHours(),
      minute: date.getUTCMinutes(),
      second: date.getUTCSeconds(),
      weekDay: date.getUTCDay(),
    };
  }

  /**
   * Converts a local time to an instant. Fields beyond their range carry over: month 13 is next January. A time that is
   * repeated or skipped by daylight saving is resolved as in Go.
   */
  write({
    year,
    month,
    day,
    hour = 0,
    minute = 0,
    second = 0,
  }: Partial<LocalTime> & Pick<LocalTime, 'year' | 'month' | 'day'>): number {
    const asUtc = Date.UTC(year, month - 1, day, hour, minute, second);
    const guess = this.offsetMs(asUtc);
    return guess === 0 ? asUtc : asUtc - this.offsetMs(asUtc - guess);
  }

  /** RFC 3339 with the zone's offset. */
  format(ms: number): string {
    const minutes = this.offsetMs(ms) / 60_000;
    const local = new Date(ms + minutes * 60_000).toISOString().slice(0, 19);
    if (minutes === 0) return `${local}Z`;
    const two = (value: number): string => String(Math.trunc(Math.abs(value))).padStart(2, '0');
    return `${local}${minutes < 0 ? '-' : '+'}${two(minutes / 60)}:${two(minutes % 60)}`;
  }
}

function offsetReader(zone: string): (ms: number) => number {
  const offsets = zoneOffsets(zone);
  if (offsets === undefined) throw new RangeError(`unknown time zone ${zone}`);
  return (ms) => offsets(ms / 1000) * 1000;
}
