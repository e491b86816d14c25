/** Text from the input. Unlike a string literal, it compares as a number if it looks like one. */
export class InputText {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

export type AwkValue = string | number | InputText;

/** The value of an unset variable: both the empty string and zero. */
export const uninitialized = new InputText('');

const numeric = /^\s*[-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?\s*$/i;

export function awkText(value: AwkValue): string {
  if (typeof value !== 'number') return typeof value === 'string' ? value : value.text;
  return String(Number.isInteger(value) ? value : Number(value.toPrecision(6)));
}

export const toNumber = (value: AwkValue): number =>
  typeof value === 'number' ? value : Number.parseFloat(awkText(value)) || 0;

const isNumeric = (value: AwkValue): boolean =>
  typeof value === 'number' || value === uninitialized || (value instanceof InputText && numeric.test(value.text));

export const isTrue = (value: AwkValue): boolean => (isNumeric(value) ? toNumber(value) !== 0 : awkText(value) !== '');

export function compareAwkValues(left: AwkValue, right: AwkValue): number {
  if (isNumeric(left) && isNumeric(right)) return toNumber(left) - toNumber(right);
  return Number(awkText(left) > awkText(right)) - Number(awkText(left) < awkText(right));
}
