/** A number with its source text. */
export class RawNumber {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }

  toNumber(): number {
    return Number(this.text);
  }

  /** Returns the exact value of a whole number of at most 64 bits, else the nearest double. */
  toValue(): number | bigint {
    const number = this.toNumber();
    if (Number.isSafeInteger(number) || !/^-?\d{1,19}$/.test(this.text)) return number;
    const whole = BigInt(this.text);
    return BigInt.asIntN(64, whole) === whole ? whole : number;
  }
}
