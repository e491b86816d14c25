import { argumentsOf, noArguments, durationArgument, readBlockOptions, numberArgument, zoneList } from './arguments.ts';
import type { Line } from './blocks.ts';
import { CorefileError } from './corefile-error.ts';

export interface KeepOptions {
  readonly entriesMax: number;
  readonly ttlMax: number;
  readonly ttlMin: number;
  /** Zones whose answers of this kind are not cached. */
  readonly disabled: readonly string[];
}

export interface CacheOptions {
  readonly zones: readonly string[];
  readonly success: KeepOptions;
  readonly denial: KeepOptions;
  readonly failureMs: number;
  /** Time for which an expired answer may still be served; 0: never. */
  readonly staleMs: number;
  /**
   * immediate: the expired answer is served at once and refreshed in the background. verify: it is served only when the
   * refresh fails.
   */
  readonly staleMode: 'immediate' | 'verify';
  /** How long `verify` waits for the refresh; 0: until it ends. */
  readonly staleVerifyMs: number;
  /** The TTL of an expired answer. */
  readonly staleTtl: number;
  /** Time after a failed refresh in which an expired answer is served without another; 0: none. */
  readonly staleRecheckMs: number;
  readonly keepTtl: boolean;
}

const entriesMax = 9984;
const ttlMin = 5;
const dayMax = 86_400;
const failureMsMax = 300_000;

function staleOptions(option: Line): Partial<CacheOptions> {
  const staleMode = option.args[1]?.toLowerCase() ?? 'immediate';
  const form = 'serve_stale [DURATION [immediate|verify [VERIFY_TIMEOUT] [TTL [FAILURE_RECHECK]]]]';
  const [time = '1h', mode, ...rest] = argumentsOf(option, 0, staleMode === 'verify' ? 5 : 4, form);
  if (staleMode !== 'verify' && staleMode !== 'immediate') {
    throw new CorefileError(option, `"serve_stale ${time} ${mode}": the mode must be immediate or verify`);
  }
  const durations = rest.map((text) => durationArgument(option, text));
  const [staleVerifyMs = 0, ttlMs = 0, staleRecheckMs = 0] = staleMode === 'verify' ? durations : [0, ...durations];
  if (ttlMs % 1000 !== 0) throw new CorefileError(option, 'the TTL of stale answers must be a whole number of seconds');
  if (staleRecheckMs > failureMsMax) throw new CorefileError(option, 'a failure must be checked again within 5m');
  return { staleMs: durationArgument(option, time), staleMode, staleVerifyMs, staleTtl: ttlMs / 1000, staleRecheckMs };
}

export function cacheOptions(line: Line, blockZones: readonly string[]): CacheOptions {
  const [first] = line.args;
  const ttl = first !== undefined && /^\d+$/.test(first) ? numberArgument(line, first, 1, dayMax) : undefined;
  let options: CacheOptions = {
    zones: zoneList(line, line.args.slice(ttl === undefined ? 0 : 1), blockZones),
    success: { entriesMax, ttlMax: ttl ?? 3600, ttlMin, disabled: [] },
    denial: { entriesMax, ttlMax: ttl ?? 1800, ttlMin, disabled: [] },
    failureMs: 5000,
    staleMs: 0,
    staleMode: 'immediate',
    staleVerifyMs: 0,
    staleTtl: 0,
    staleRecheckMs: 0,
    keepTtl: false,
  };
  const keep = (kind: 'success' | 'denial', change: Partial<KeepOptions>): void => {
    options = { ...options, [kind]: { ...options[kind], ...change } };
  };
  const sizes =
    (kind: 'success' | 'denial') =>
    (option: Line): void => {
      const [capacity = '', longest, shortest] = argumentsOf(option, 1, 3, `${kind} CAPACITY [TTL] [MINTTL]`);
      keep(kind, {
        entriesMax: numberArgument(option, capacity, 1, 10_000_000),
        ...(longest !== undefined && { ttlMax: numberArgument(option, longest, 0, dayMax) }),
        ...(shortest !== undefined && { ttlMin: numberArgument(option, shortest, 0, dayMax) }),
      });
    };
  readBlockOptions(line, {
    success: sizes('success'),
    denial: sizes('denial'),
    disable: (option) => {
      const [kind = '', ...zones] = argumentsOf(option, 1, Infinity, 'disable success|denial [ZONE...]');
      if (kind !== 'success' && kind !== 'denial')
        throw new CorefileError(option, `"disable ${kind}": use success or denial`);
      keep(kind, { disabled: [...options[kind].disabled, ...zoneList(option, zones, [''])] });
    },
    servfail: (option) => {
      const failureMs = durationArgument(option, argumentsOf(option, 1, 1, 'servfail DURATION')[0] ?? '');
      if (failureMs > failureMsMax) throw new CorefileError(option, 'failures can be cached for at most 5m');
      options = { ...options, failureMs };
    },
    serve_stale: (option) => {
      options = { ...options, ...staleOptions(option) };
    },
    keepttl: (option) => {
      noArguments(option);
      options = { ...options, keepTtl: true };
    },
  });
  return options;
}
