/** One flag of a command. */
export interface Flag {
  /** `list`: commas separate values, and it may be repeated; `many`: it may be repeated, and commas are text. */
  readonly type: 'bool' | 'text' | 'int' | 'duration' | 'list' | 'many';
  readonly short?: string | undefined;
  /** The value when the flag stands alone, as in `--dry-run`; the next word is then no value. */
  readonly alone?: string | undefined;
  /** The end of the warning that the flag causes. */
  readonly deprecated?: string;
}

export type FlagTable = Readonly<Record<string, Flag>>;

export const on = (short?: string): Flag => ({ type: 'bool', short, alone: 'true' });
export const text = (short?: string, alone?: string): Flag => ({ type: 'text', short, alone });
export const int = (short?: string): Flag => ({ type: 'int', short });
export const duration = (): Flag => ({ type: 'duration' });
export const list = (short?: string): Flag => ({ type: 'list', short });
export const many = (short?: string): Flag => ({ type: 'many', short });
