import type { JsonObject, JsonValue } from '../../../pkg/base/json.ts';

/** A request or a watch. `${name}` refers to a variable: see variables.ts. */
interface RecordedRequest {
  readonly path: string;
  /** A user of the server, `anonymous`, or `token:` and a token; admin if absent. */
  readonly as?: string;
  /** Null removes a header that is sent otherwise. */
  readonly headers?: Readonly<Record<string, string | null>>;
  /** Variables for later steps, each with the JSON pointer to its value in the response. */
  readonly capture?: Readonly<Record<string, string>>;
  /** JSON pointers that are not compared. */
  readonly ignore?: readonly string[];
}

/** Repeat the request until this holds. Without `pointer`, only the status counts. */
export interface Wait {
  readonly status?: number;
  readonly pointer?: string;
  readonly equals?: JsonValue;
  readonly length?: number;
  readonly exists?: boolean;
  readonly timeoutMs?: number;
  readonly intervalMs?: number;
}

export interface RequestStep extends RecordedRequest {
  readonly id?: string;
  readonly method: string;
  readonly body?: JsonValue;
  /** Sent verbatim, for bodies that are not JSON. */
  readonly bodyText?: string;
  readonly timeoutMs?: number;
  readonly wait?: Wait;
  /** Pointers to the only parts that are compared. */
  readonly only?: readonly string[];
  readonly noBody?: boolean;
  /** Pointers to lists without an order. */
  readonly unordered?: readonly string[];
  readonly compareHeaders?: readonly string[];
  /** A regular expression for a response that is not JSON. */
  readonly textPattern?: string;
  readonly unchecked?: boolean;
  readonly expect?: Answer;
}

export interface Watch extends RecordedRequest {
  /** Number of events that precede the inner steps. */
  readonly initial?: number;
  /** Number of all events. */
  readonly count?: number;
  readonly untilClose?: boolean;
  readonly unordered?: boolean;
  readonly bookmarks?: 'keep';
  readonly timeoutMs?: number;
  /** How long surplus events are awaited. */
  readonly settleMs?: number;
  /** Wait after each inner step. */
  readonly paceMs?: number;
}

export interface WatchStep {
  readonly id?: string;
  readonly watch: Watch;
  readonly steps?: readonly Step[];
  readonly unchecked?: boolean;
  readonly expect?: Answer;
}

export interface Pause {
  readonly id?: string;
  readonly sleepMs: number;
}

export type Step = RequestStep | WatchStep | Pause;

/** The compared parts of a response, normalized. */
export interface Answer {
  readonly status?: number;
  /** The condition of `wait` did not hold in time. */
  readonly timedOut?: boolean;
  readonly contentType?: string;
  readonly warnings?: readonly string[];
  readonly retryAfter?: string;
  readonly headers?: JsonObject;
  readonly body?: JsonValue;
  readonly text?: string;
  readonly events?: readonly JsonValue[];
  readonly closed?: boolean;
  /** In recordings only: pointers into the body that are not compared. */
  readonly ignore?: readonly string[];
}

/** The scheduling constraints of a recording. */
export interface Turn {
  readonly serial?: boolean;
  /** Runs after all others, because changing the API pauses the quota controller and the garbage collector. */
  readonly late?: boolean;
}

/** An HTTP conversation. */
export interface Scenario extends Turn {
  readonly name: string;
  readonly area: string;
  readonly needs?: readonly string[];
  /** False: no namespace is created. */
  readonly namespace?: boolean;
  readonly namespaceLabels?: JsonObject;
  readonly managedFields?: boolean;
  readonly ignore?: readonly string[];
  readonly steps: readonly Step[];
}

/** The output of a command. */
export interface Output {
  readonly code: number | string;
  readonly stdout: string;
  readonly stderr: string;
}

/** By the minor version of kubectl, such as "1.36". */
export type ByVersion<T> = Readonly<Record<string, T>>;

export interface Command {
  readonly id?: string;
  readonly args: readonly string[];
  readonly stdin?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  /** Repeat until the output contains this text, and not `untilNot`. */
  readonly until?: string;
  readonly untilNot?: string;
  readonly untilMs?: number;
  readonly maxLines?: number;
  readonly sortLines?: boolean;
  /** Regular expressions for parts that are not compared. */
  readonly strip?: readonly string[];
  readonly noOutput?: boolean;
  readonly unchecked?: boolean;
  readonly expect?: ByVersion<Output>;
}

/** Commands of kubectl in a directory with some files. */
export interface Transcript extends Turn {
  readonly name: string;
  readonly area: string;
  readonly files?: Readonly<Record<string, string>>;
  readonly commands: readonly (Command | Pause)[];
  readonly cleanup?: readonly (readonly string[])[];
  /** Object names that are followed by generated suffixes in the output. */
  readonly generated?: readonly string[];
}

/** kubectl's result for one manifest. `names` lists the objects that it created. */
export interface Verdict {
  readonly dryRun?: Output;
  readonly apply?: Output;
  readonly again?: Output;
  readonly names?: Output;
}

/** By the name of the manifest. */
export type Verdicts = Readonly<Record<string, ByVersion<Verdict>>>;
