/** What describes a cluster setting, and the types of values that a setting can have. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { OptionError } from '../../../base/option-error.ts';
import type { DriverName } from '../contracts/driver-features.ts';
import type { Fields } from './config-fields.ts';
import { choiceOf } from './spec-values.ts';

/** How a flag is written. */
export interface FlagSyntax {
  /** The placeholder in the help. A flag without one is boolean. */
  readonly value?: string;
  /** Makes a numeric value optional. This is the value when the flag is given alone. */
  readonly bare?: string;
  readonly repeats?: boolean;
  /** The shell completions of the value. */
  readonly completes?: readonly string[] | 'file';
}

/** `Value` is what the cluster's record stores, and `Field` is what a config file or the library takes. */
export interface SettingType<Value, Field = Value> {
  readonly syntax: FlagSyntax;
  /** Describes the field in the reference. */
  readonly shape: string;
  /** Parses each occurrence of the flag. Relative paths start at `directory`. */
  fromFlag(texts: readonly string[], directory: string, ofFile: Value | undefined): Value;
  /** Reads a field that has a value. */
  fromField(fields: Fields, name: string, directory: string): Value | undefined;
  /** Throws an OptionError for a value that is out of range. */
  check?(value: Value): void;
  /** Only carries the type of the field. */
  readonly example?: Field;
}

export interface Setting<Value = unknown, Field = unknown, Name extends string | false = string | false> {
  /** The flag of `coxswain create`, without its dashes. */
  readonly flag: string | false;
  readonly short?: string;
  /** The field of a config file, and the option of `startCluster()`, if that is not the setting's key. */
  readonly field?: Name;
  readonly type: SettingType<Value, Field>;
  /** A value, or a description of the one that resolve.ts computes from the host or from other settings. */
  readonly default: NoInfer<Value> | { readonly computed: string };
  readonly description: string;
  /** Replaces the description in the help of `coxswain start`. */
  readonly changeDescription?: string;
  /** The drivers that accept another value than the default. */
  readonly drivers: readonly DriverName[];
  /** The other drivers warn instead, because scripts pass the setting to all of them and it changes no cluster. */
  readonly isIgnorable?: true;
  /** Whether a quick cluster accepts another value than the default. */
  readonly withQuick: boolean;
  /** Whether a saved cluster determines it, so that it cannot be combined with --from. */
  readonly isSaved: boolean;
  /** Whether `coxswain start` can change it. */
  readonly isChangeable: boolean;
  /** Whether a fork takes it from the record of its source. */
  readonly isForked: boolean;
}

export function setting<Value, Field, const Name extends string | false = never>(
  row: Setting<Value, Field, Name>,
): Setting<Value, Field, NoInfer<Name>> {
  return row;
}

/** A single value. The last flag wins. */
export function scalar<Value>(
  syntax: FlagSyntax,
  shape: string,
  parse: (text: string) => Value,
): SettingType<Value, string> {
  return {
    syntax,
    shape,
    fromFlag: (texts) => parse(texts.at(-1) ?? ''),
    fromField: (fields, name) => fields.parsed(name, parse),
  };
}

export const boolean: SettingType<boolean> = {
  syntax: {},
  shape: 'Boolean',
  fromFlag: (texts) => texts.at(-1) === 'true',
  fromField: (fields, name) => fields.boolean(name),
};

export function integer(value: string, least: number, most: number): SettingType<number> {
  return {
    syntax: { value },
    shape: `${least} to ${most}`,
    fromFlag: (texts) => {
      const text = texts.at(-1) ?? '';
      if (!/^-?\d+$/.test(text)) throw new OptionError(`"${text}" is not an integer`);
      return Number(text);
    },
    fromField: (fields, name) => fields.number(name),
    check: (number) => {
      if (!Number.isInteger(number) || number < least || number > most)
        throw new OptionError(`must be ${least} to ${most}, not ${number}`);
    },
  };
}

export function oneOf<const Name extends string>(
  names: readonly Name[],
  parse = (text: string): Name => choiceOf(text, names),
): SettingType<Name> {
  const shape = names.map((name) => `"${name}"`).join(', ');
  const { syntax, fromFlag, fromField } = scalar({ value: 'NAME', completes: names }, shape, parse);
  return { syntax, shape, fromFlag, fromField };
}

/** This value of a repeatable flag empties its list. */
export const emptyList = 'none';

/** A repeatable flag, which extends the list of a config file. */
export function listOf<Item, Field = readonly string[]>(
  syntax: FlagSyntax,
  shape: string,
  parse: (text: string, directory: string) => Item,
  fromField: SettingType<readonly Item[]>['fromField'] = (fields, name, directory) =>
    fields.strings(name, (text) => parse(text, directory)),
): SettingType<readonly Item[], Field> {
  return {
    syntax: { ...syntax, repeats: true },
    shape,
    fromFlag: (texts, directory, ofFile = []) => {
      // A file of that name is still a path.
      const isPath = syntax.completes === 'file' && existsSync(path.join(directory, emptyList));
      const start = isPath ? 0 : texts.lastIndexOf(emptyList) + 1;
      return [...(start === 0 ? ofFile : []), ...texts.slice(start).map((text) => parse(text, directory))];
    },
    fromField,
  };
}

/** The type of a setting that has neither a flag nor a field, because only a kind file or command sets it. */
export function ofKindFile<Value>(): SettingType<Value> {
  const unreachable = (): never => {
    throw new Error('only a kind file sets this setting');
  };
  return { syntax: {}, shape: '', fromFlag: unreachable, fromField: unreachable };
}
