import { canonicalIp } from '../../../api/addresses.ts';
import { canonicalName, isName } from '../names.ts';
import { argumentsOf, durationArgument, noArguments, numberArgument, readBlockOptions, zoneList } from './arguments.ts';
import type { Line } from './blocks.ts';
import { CorefileError } from './corefile-error.ts';

export interface HostRow {
  readonly address: string;
  readonly names: readonly string[];
}

export interface HostsOptions {
  readonly file: string;
  readonly zones: readonly string[];
  /** Entries in the Corefile itself; they override those of the file. */
  readonly rows: readonly HostRow[];
  readonly ttl: number;
  readonly reverse: boolean;
  /** Interval at which the file is reread; 0: it is read once. */
  readonly reloadMs: number;
  readonly fallthrough: readonly string[];
  /** Whether `fallthrough` also applies to a known name, for the types that a hosts file cannot have. */
  readonly fallsThroughOtherTypes: boolean;
}

const defaults = { file: '/etc/hosts', ttl: 3600, reloadMs: 5000 } as const;

export function hostsOptions(line: Line, blockZones: readonly string[]): HostsOptions {
  const [file = defaults.file, ...zones] = line.args;
  let options: HostsOptions = {
    file,
    zones: zoneList(line, zones, blockZones),
    rows: [],
    ttl: defaults.ttl,
    reverse: true,
    reloadMs: defaults.reloadMs,
    fallthrough: [],
    fallsThroughOtherTypes: false,
  };
  const set = (change: Partial<HostsOptions>): void => {
    options = { ...options, ...change };
  };
  const isRow = (option: Line): boolean => canonicalIp(option.name) !== undefined;
  set({
    rows: line.lines.filter(isRow).map((option) => {
      const names = argumentsOf(option, 1, Infinity, `${option.name} NAME...`);
      const bad = names.find((name) => !isName(name));
      if (bad !== undefined) throw new CorefileError(option, `"${bad}" is not a domain name`);
      return { address: canonicalIp(option.name) ?? '', names: names.map(canonicalName) };
    }),
  });
  readBlockOptions(
    { ...line, lines: line.lines.filter((option) => !isRow(option)) },
    {
      ttl: (option) =>
        set({ ttl: numberArgument(option, argumentsOf(option, 1, 1, 'ttl SECONDS')[0] ?? '', 1, 65_535) }),
      no_reverse: (option) => {
        noArguments(option);
        set({ reverse: false });
      },
      reload: (option) =>
        set({ reloadMs: durationArgument(option, argumentsOf(option, 1, 1, 'reload DURATION')[0] ?? '') }),
      fallthrough: (option) => set({ fallthrough: zoneList(option, option.args, ['']) }),
      fallthrough_unsupported: (option) => {
        noArguments(option);
        set({ fallsThroughOtherTypes: true });
      },
    },
  );
  if (options.fallsThroughOtherTypes && options.fallthrough.length === 0) {
    throw new CorefileError(line, 'fallthrough_unsupported needs the option fallthrough');
  }
  return options;
}

/** Parses a file in the format of /etc/hosts. Invalid lines are ignored, as in other resolvers. */
export function parseHosts(text: string): readonly HostRow[] {
  return text.split(/\r\n?|\n/).flatMap((row) => {
    const [first = '', ...names] = row
      .replace(/^\ufeff/, '')
      .replace(/#.*/, '')
      .trim()
      .split(/\s+/);
    const address = canonicalIp(first.replace(/%.*/, ''));
    const good = names.filter(isName).map(canonicalName);
    return address === undefined || good.length === 0 ? [] : [{ address, names: good }];
  });
}
