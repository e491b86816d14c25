import { type FunctionDeclaration, type Implementation, type Library, declare, overload } from '../functions.ts';
import { typeValueOf } from '../type-names.ts';
import {
  type CelType,
  boolType,
  bytesType,
  doubleType,
  durationType,
  intType,
  parameterType,
  stringType,
  timestampType,
  typeOf,
  uintType,
} from '../types.ts';
import { toBool, toBytes, toDouble, toDuration, toInt, toText, toTimestamp, toUint } from '../value/conversions.ts';
import type { CelValue, Outcome } from '../values.ts';

const sources = {
  bool: boolType,
  bytes: bytesType,
  double: doubleType,
  duration: durationType,
  int64: intType,
  string: stringType,
  timestamp: timestampType,
  uint64: uintType,
} as const satisfies Record<string, CelType>;

type Source = keyof typeof sources;

function conversion(
  name: string,
  suffix: string,
  result: CelType,
  implementation: (value: CelValue) => Outcome,
  from: readonly Source[],
): FunctionDeclaration {
  return declare(
    name,
    ...from.map((source) =>
      overload(`${source}_to_${suffix}`, [sources[source]], result, implementation as Implementation),
    ),
  );
}

/** Conversion functions, named after types. Calls with literals are computed at compile time. */
export const conversionLibrary: Library = [
  conversion('bool', 'bool', boolType, toBool, ['bool', 'string']),
  conversion('bytes', 'bytes', bytesType, toBytes, ['bytes', 'string']),
  conversion('double', 'double', doubleType, toDouble, ['double', 'int64', 'string', 'uint64']),
  conversion('duration', 'duration', durationType, toDuration, ['duration', 'int64', 'string']),
  conversion('int', 'int64', intType, toInt, ['int64', 'double', 'duration', 'string', 'timestamp', 'uint64']),
  conversion('string', 'string', stringType, toText, [
    'string',
    'bool',
    'bytes',
    'double',
    'duration',
    'int64',
    'timestamp',
    'uint64',
  ]),
  conversion('timestamp', 'timestamp', timestampType, toTimestamp, ['timestamp', 'int64', 'string']),
  conversion('uint', 'uint64', uintType, toUint, ['uint64', 'double', 'int64', 'string']),
  declare(
    'type',
    overload('type_convert_type', [parameterType('A')], typeOf(parameterType('A')), (value) =>
      typeValueOf(value as CelValue),
    ),
  ),
];

/** Conversions that are computed at compile time when the argument is a literal. */
export const foldedFunctions: ReadonlySet<string> = new Set([
  'bool',
  'bytes',
  'double',
  'duration',
  'dyn',
  'int',
  'string',
  'timestamp',
  'type',
  'uint',
]);
