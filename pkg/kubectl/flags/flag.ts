/** One flag of a command. */
export interface Flag {
  /** `list` and `many` flags can be repeated. Only `list` splits values at commas. */
  readonly type: 'bool' | 'text' | 'int' | 'duration' | 'list' | 'many';
  readonly short?: string | undefined;
  /** The implied value of a bare flag, such as `--dry-run`. Such a flag does not consume the next argument. */
  readonly impliedValue?: string | undefined;
  /** The deprecation message. */
  readonly deprecated?: string;
}

export type FlagTable = Readonly<Record<string, Flag>>;

export const on = (short?: string): Flag => ({ type: 'bool', short, impliedValue: 'true' });
export const text = (short?: string, impliedValue?: string): Flag => ({ type: 'text', short, impliedValue });
export const int = (short?: string): Flag => ({ type: 'int', short });
export const duration = (): Flag => ({ type: 'duration' });
export const list = (short?: string): Flag => ({ type: 'list', short });
export const many = (short?: string): Flag => ({ type: 'many', short });
