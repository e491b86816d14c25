/** A command that a client ran in a pod on a fake node. */
export interface ExecCall {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly command: readonly string[];
}

/** The result of the commands that match. A field that is absent matches every command. */
export interface ExecRule {
  readonly namespace?: string;
  readonly pod?: string;
  readonly container?: string;
  /** Matches if the command line, joined with spaces, contains this text. */
  readonly command?: string;
  readonly stdout?: string;
  readonly stderr?: string;
  /** Default: 0. */
  readonly exitCode?: number;
}

/** The oldest calls are dropped when their command lines exceed this total length. */
const callBytesMax = 4 * 2 ** 20;
const sizeOf = ({ command }: ExecCall): number => 256 + command.join(' ').length;

/** Scripts the results of `exec` in pods on fake nodes. A command that matches no rule fails. */
export class FakeExec {
  #rules: ExecRule[] = [];
  #calls: ExecCall[] = [];
  #callBytes = 0;

  /** The commands that were run, oldest first. */
  get calls(): readonly ExecCall[] {
    return [...this.#calls];
  }

  /** Adds a rule. If several rules match a command, the newest one applies. */
  respond(rule: ExecRule = {}): void {
    this.#rules.push(rule);
  }

  /** Removes all rules and recorded calls. */
  clear(): void {
    [this.#rules, this.#calls, this.#callBytes] = [[], [], 0];
  }

  /** Records a call and returns its rule. */
  run(call: ExecCall): ExecRule | undefined {
    this.#calls.push(call);
    this.#callBytes += sizeOf(call);
    while (this.#callBytes > callBytesMax) this.#callBytes -= sizeOf(this.#calls.shift() ?? call);
    return this.#rules.findLast(
      (rule) =>
        (['namespace', 'pod', 'container'] as const).every((field) => (rule[field] ?? call[field]) === call[field]) &&
        call.command.join(' ').includes(rule.command ?? ''),
    );
  }
}
