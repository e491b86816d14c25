/** One flag in a command's option table. Names match upstream. The description is shown by --help. */
export interface OptionRow {
  readonly name: string;
  readonly type: 'string' | 'int' | 'float' | 'bool' | 'duration' | 'list' | 'map';
  /** The default value, as typed on a command line. Without it, the option is unset by default. */
  readonly default?: string;
  readonly description: string;
  /** Returns a list of valid names, which continues the description. It is called only for --help. */
  readonly names?: () => string;
  readonly short?: string;
  /** A deprecated name of the flag, which upstream still accepts. */
  readonly formerName?: string;
  /** Accepted without effect, so that upstream's command lines work; --help says so. */
  readonly ignored?: boolean;
  /** The least and the greatest valid value, for `checkFlags`. Those of a duration are in milliseconds. */
  readonly range?: readonly [min: number, max: number];
  /** The valid values, for `checkFlags`. */
  readonly choices?: readonly string[];
  /** How `checkFlags` treats a value other than the default, if the flag has no effect. */
  readonly accepted?: { readonly as: 'harmless' | 'warned' | 'refused'; readonly why: string };
  /** The heading in --help. */
  readonly group?: string;
  /** Hidden from --help, for internal use. */
  readonly hidden?: boolean;
}

export interface OptionTable {
  readonly name: string;
  /** What --version prints. Default: the Kubernetes version. */
  readonly version?: string;
  readonly description: string;
  readonly rows: readonly OptionRow[];
  readonly usage?: string;
  /** The number of arguments that are not flags. Default: 0. */
  readonly argumentsMax?: number;
}
