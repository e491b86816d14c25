import type { Clock } from '../base/clock.ts';
import type { Transport } from '../client/transport.ts';

/** Where a command reads and writes: a program's streams, or a page. */
export interface Terminal {
  readonly transport: Transport;
  /** Ages of objects are counted by this clock. */
  readonly clock: Clock;
  /** Of the current context. */
  readonly namespace: string;
  /** The text of a file that the user named; '-' is standard input. */
  readFile(path: string): Promise<string>;
  /** The same file as bytes. Without it, files are the UTF-8 form of what `readFile` returns. */
  readBytes?(path: string): Promise<Uint8Array>;
  out(text: string): void;
  /** For answers that are no text. */
  outBytes?(bytes: Uint8Array): void;
  err(text: string): void;
  /** For `exec -i` and `attach -i`. */
  readonly input?: AsyncIterable<Uint8Array>;
  readonly columns?: number;
  /** Of a program, which logs as upstream's does when it cannot reach its server. */
  readonly processId?: number;
  /** If set, commands that write are refused with this sentence, before any request. */
  readonly readOnly?: string;
}

/** A WebSocket: each message is one piece of bytes. */
export interface MessageSocket {
  readonly messages: AsyncIterable<Uint8Array>;
  send(message: Uint8Array): void;
  close(): void;
}

/** A port of the user's computer, and the pod's that it leads to. */
export interface PortPair {
  /** 0: any that is free. */
  readonly local: number;
  readonly remote: number;
}

export interface ForwardingListener {
  /** `host` is one address of several; without it, all of this computer's own. */
  opened(port: PortPair, host?: string): void;
  unopened(port: PortPair, why: string): void;
  used(port: PortPair): void;
  failed(port: PortPair, why: string): void;
}

/** How `kubectl proxy` serves the API at this computer. */
export interface ProxyOptions {
  readonly address: string;
  /** 0: any that is free. */
  readonly port: number;
  /** The path of a Unix socket, instead of address and port. */
  readonly socket: string | undefined;
  /** The path that a request has at the API; undefined when there is nothing. */
  pathOf(path: string): string | undefined;
  accepts(method: string, path: string, host: string): boolean;
  opened(address: string): void;
}

/** Takes a tar archive piece by piece. */
export interface ArchiveExtractor {
  write(bytes: Uint8Array): void;
  /** Resolves when all files are written. Rejects with Failure. */
  end(): Promise<void>;
}

/** Files of the user's computer, as tar archives. */
export interface Archives {
  /** A file or folder, called `name` in the archive. Undefined when there is none. */
  pack(path: string, name: string): AsyncIterable<Uint8Array> | undefined;
  /** Names have to begin with the prefix, and lose it. */
  unpack(target: string, prefix: string, warn: (text: string) => void): ArchiveExtractor;
}

/** What the global flags ask of every request, also of the streams of `exec`, `port-forward` and `proxy`. */
export interface RequestSettings {
  /** A list is sent as one header for each value. */
  readonly headers: Readonly<Record<string, string[]>>;
  /** Takes one line for each response. */
  readonly log?: ((line: string) => void) | undefined;
}

/** What only some terminals have. A command that needs a missing one fails with a message. */
export interface ExtendedTerminal extends Terminal {
  /** Called before the first request. */
  readonly configureRequests?: (settings: RequestSettings) => void;
  /** The value of --context, if the kubeconfig has no such context. */
  readonly missingContext?: string | undefined;
  /** The value of --match-server-version. */
  readonly requiresSameVersion?: boolean;
  /** Where paths of files begin that are not absolute. */
  readonly directory?: string;
  /** The files of a directory, by name; undefined when the path is none. */
  readonly listDirectory?: (path: string) => Promise<readonly string[] | undefined>;
  /** Whether the path itself is a symbolic link. */
  readonly isLink?: (path: string) => Promise<boolean>;
  /** Resolves the symbolic links in the path of an existing file. */
  readonly realPath?: (path: string) => Promise<string>;
  /** Environment variables, for names without a value in env files. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Returns why a certificate and a private key in PEM are not a pair, or undefined. */
  readonly keyPairProblem?: (certificate: string, key: string) => Promise<string | undefined>;
  /** Lets the user change a text, and returns it when the editor is closed. */
  readonly edit?: (text: string, suffix: string) => Promise<string>;
  /** Saves an edit that the server has rejected, and returns the path of the file. */
  readonly keepText?: (text: string, suffix: string) => Promise<string>;
  /** Joins a running container. Rejects with Refusal when the server refuses. */
  readonly openSocket?: (path: string, protocol: string, signal: AbortSignal) => Promise<MessageSocket>;
  /** Passes every key on unread, and reports the size at once and after each change; returns what ends that. */
  readonly takeOver?: (onSize: (columns: number, rows: number) => void) => () => void;
  /** Lets ports of the user's computer lead to a pod's. Resolves when the signal has closed them; rejects when the pod is gone. */
  readonly forwardPorts?: (
    pod: { readonly namespace: string; readonly name: string },
    ports: readonly PortPair[],
    notes: ForwardingListener,
    signal: AbortSignal,
    /** Where the ports are opened; `localhost` by default. */
    addresses?: readonly string[],
  ) => Promise<void>;
  /** Serves the API of the server until the signal. */
  readonly serveApi?: (site: ProxyOptions, signal: AbortSignal) => Promise<void>;
  /** Loaded when a command needs them. */
  readonly archives?: () => Promise<Archives>;
  /** Where the server is, to show it. */
  readonly serverAddress?: string;
  readonly kubeconfig?: {
    /** Its name, to show it. */
    readonly file: string;
    /** Whether --kubeconfig names it. */
    readonly isExplicit?: boolean;
    /** The value of --context. */
    readonly context?: string | undefined;
    read(): Promise<string>;
    /** As `read`, with absolute paths in place of those that are relative to their kubeconfig. */
    readResolved?(): Promise<string>;
    /** Returns how the kubeconfig refers to a file that the user has named. */
    reference?(path: string): string;
    write(text: string): Promise<void>;
  };
}
