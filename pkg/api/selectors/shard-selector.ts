/** The query parameter shardSelector, which selects objects by a hash of their UID or namespace. */
import type { JsonObject } from '../../base/json.ts';
import { metadataOf } from '../meta/accessors.ts';
import { SelectorError } from './label-selector.ts';

/** The start is inclusive, and the end exclusive. */
interface ShardRange {
  readonly path: string;
  readonly start: bigint;
  readonly end: bigint;
}

export interface ShardSelector {
  /** The selector in canonical form, which a list repeats in `metadata.shardInfo`. */
  readonly text: string;
  readonly matches: (object: JsonObject) => boolean;
}

const fieldsByPath = new Map<string, 'uid' | 'namespace'>([
  ['object.metadata.uid', 'uid'],
  ['object.metadata.namespace', 'namespace'],
]);

const rangesMax = 256;
const rangePattern = /^shardRange\s*\(\s*([\w.]+)\s*,\s*(['"])(\w*)\2\s*,\s*(['"])(\w*)\4\s*\)$/;

const invalidSelector = (reason: string): SelectorError =>
  new SelectorError('syntax', `invalid shard selector: ${reason}`);

const hex = (bound: bigint): string => `0x${bound.toString(16).padStart(16, '0')}`;

/** The 64-bit FNV-1a hash. UIDs and namespaces are ASCII. */
function hashOf(text: string): bigint {
  let hash = 0xcbf29ce484222325n;
  for (let index = 0; index < text.length; index++) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(text.charCodeAt(index))) * 0x100000001b3n);
  }
  return hash;
}

function parseBound(name: string, text: string): bigint {
  if (/^0x([\da-f]{16}|10{16})$/.test(text)) return BigInt(text);
  throw invalidSelector(`${name} must be a 0x-prefixed 16-digit hex value, got "${text}"`);
}

function parseRange(text: string): ShardRange {
  const [, path, , startText = '', , endText = ''] = rangePattern.exec(text.trim()) ?? [];
  if (path === undefined) throw invalidSelector('expected shardRange() call or || operator');
  if (!fieldsByPath.has(path)) {
    throw invalidSelector(`unsupported field path "${path}"; supported: ${[...fieldsByPath.keys()].join(', ')}`);
  }
  const start = parseBound('hexStart', startText);
  const end = parseBound('hexEnd', endText);
  if (start >= end) throw invalidSelector(`shard range start ${startText} must be less than end ${endText}`);
  return { path, start, end };
}

/** Parses calls of `shardRange(PATH, 'START', 'END')` that are joined by `||`. Throws SelectorError. */
export function parseShardSelector(text: string): ShardSelector {
  const terms = text.split('||');
  if (terms.length > rangesMax) throw invalidSelector(`may have at most ${rangesMax} ranges`);
  const ranges = terms.map(parseRange);
  const [path = '', otherPath] = new Set(ranges.map((range) => range.path));
  if (otherPath !== undefined) {
    throw invalidSelector(`all shard ranges must use the same field, got "${path}" and "${otherPath}"`);
  }
  const field = fieldsByPath.get(path) ?? 'uid';
  return {
    text: ranges.map(({ start, end }) => `shardRange(${path}, '${hex(start)}', '${hex(end)}')`).join(' || '),
    matches: (object) => {
      const value = metadataOf(object)[field];
      const hash = hashOf(typeof value === 'string' ? value : '');
      return ranges.some(({ start, end }) => start <= hash && hash < end);
    },
  };
}
