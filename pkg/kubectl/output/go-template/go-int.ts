/** An integer that the template produces, such as an index. Numbers in objects come from JSON and are float64 in Go. */
export class GoInt {
  readonly value: number;
  constructor(value: number) {
    this.value = value;
  }
}
