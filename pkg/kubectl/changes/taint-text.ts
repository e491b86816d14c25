interface ShownTaint {
  readonly key?: string | undefined;
  readonly value?: string | undefined;
  readonly effect?: string | undefined;
}

/** Formats a taint as key=value:effect, omitting empty parts. */
export function formatTaint({ key = '', value = '', effect = '' }: ShownTaint): string {
  return `${key}${value === '' ? '' : `=${value}`}${effect === '' ? '' : `:${effect}`}`;
}
