import type { Clock } from '../base/clock.ts';
import type { Transport } from '../client/transport.ts';

/** The input and output of a command: the streams of a process, or a terminal in the browser. */
export interface Terminal {
  readonly transport: Transport;
  /** Used to compute the ages of objects. */
  readonly clock: Clock;
  /** The namespace of the current context. */
  readonly namespace: string;
  /** Reads a text file. The path '-' means standard input. */
  readFile(path: string): Promise<string>;
  /** Reads a file as bytes. If unset, the result of `readFile` is encoded as UTF-8. */
  readBytes?(path: string): Promise<Uint8Array>;
  out(text: string): void;
  /** Writes binary output. */
  outBytes?(bytes: Uint8Array): void;
  err(text: string): void;
  /**
   * Resolves when the readers of the output have caught up. `out` and `err` buffer without a limit, so a command that
   * copies a stream awaits this after each chunk.
   */
  drained?(signal: AbortSignal): Promise<void>;
  /** For `exec -i` and `attach -i`. */
  readonly input?: AsyncIterable<Uint8Array>;
  readonly columns?: number;
  /** Set when running as a process, which enables log lines in upstream's klog format. */
  readonly processId?: number;
  /** If set, commands that write are rejected with this message before any request is sent. */
  readonly readOnly?: string;
}

/** A WebSocket with binary messages. */
export interface MessageSocket {
  /** Received only as fast as they are read. Throws ConnectionLost if the connection breaks. */
  readonly messages: AsyncIterable<Uint8Array>;
  /** A socket with backpressure resolves when it accepts the next message. It never rejects: `messages` does. */
  send(message: Uint8Array): void | Promise<void>;
  /** Disconnects, and discards unsent messages. */
  close(): void;
}

/** A file on PATH that is named like a plugin. */
export interface PluginFile {
  readonly file: string;
  readonly name: string;
  readonly isExecutable: boolean;
}

/** A local port and the pod port that it forwards to. */
export interface PortPair {
  /** 0 selects a free port. */
  readonly local: number;
  readonly remote: number;
}

export interface ForwardingListener {
  /** `host` is the address that is listening. If unset, the port is open on all loopback addresses. */
  opened(port: PortPair, host?: string): void;
  unopened(port: PortPair, why: string): void;
  used(port: PortPair): void;
  failed(port: PortPair, why: string): void;
}

/** The settings of `kubectl proxy`. */
export interface ProxyOptions {
  readonly address: string;
  /** 0 selects a free port. */
  readonly port: number;
  /** The path of a Unix socket, instead of address and port. */
  readonly socket: string | undefined;
  /** Whether the path of the server's URL is put in front of each request path. */
  readonly appendsServerPath: boolean;
  /** Maps a request path to the API server path. Returns undefined if it is outside the API prefix. */
  pathOf(path: string): string | undefined;
  accepts(method: string, path: string, host: string): boolean;
  opened(address: string): void;
}

/** Extracts a tar archive that arrives in chunks. */
export interface ArchiveExtractor {
  write(bytes: Uint8Array): void;
  /** The first error. Everything after it is discarded, so the caller should stop the transfer. */
  readonly error?: Error | undefined;
  /** Resolves when all files are written. Rejects with Failure. */
  end(): Promise<void>;
}

/** Packs and extracts local files as tar archives. */
export interface Archives {
  /** Packs a file or directory under `name`. Returns undefined if the path does not exist. */
  pack(path: string, name: string): AsyncIterable<Uint8Array> | undefined;
  /** Entry names must start with the prefix, which is stripped. */
  unpack(target: string, prefix: string, warn: (text: string) => void): ArchiveExtractor;
}

/** Settings from global flags. They apply to every request, including those of `exec`, `port-forward` and `proxy`. */
export interface RequestSettings {
  /** A list is sent as one header for each value. */
  readonly headers: Readonly<Record<string, string[]>>;
  /** Receives one line for each response. */
  readonly log?: ((line: string) => void) | undefined;
}

/** A terminal with optional capabilities. A command fails with an error if it needs a missing one. */
export interface ExtendedTerminal extends Terminal {
  /** Called before the first request. */
  readonly configureRequests?: (settings: RequestSettings) => void;
  /** The value of --context, if the kubeconfig has no such context. */
  readonly missingContext?: string | undefined;
  /** The value of --match-server-version. */
  readonly requiresSameVersion?: boolean;
  /** The working directory for relative paths. */
  readonly directory?: string;
  /** Whether local paths may have drive letters and backslashes. */
  readonly hasWindowsPaths?: boolean;
  /** Returns the file names in a directory, or undefined if the path is not a directory. */
  readonly listDirectory?: (path: string) => Promise<readonly string[] | undefined>;
  readonly pluginFiles?: () => readonly PluginFile[];
  /** Whether the path itself is a symbolic link. */
  readonly isLink?: (path: string) => Promise<boolean>;
  /** Resolves the symbolic links in the path of an existing file. */
  readonly realPath?: (path: string) => Promise<string>;
  /** Environment variables, for names without a value in env files. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Returns why a certificate and a private key in PEM are not a pair, or undefined. */
  readonly keyPairProblem?: (certificate: string, key: string) => Promise<string | undefined>;
  /** Opens text in an editor, and returns the result when the editor closes. */
  readonly edit?: (text: string, suffix: string) => Promise<string>;
  /** Saves an edit that the server has rejected, and returns the path of the file. */
  readonly keepText?: (text: string, suffix: string) => Promise<string>;
  /** Opens a stream to a running container. Rejects with StatusError if the server denies it. */
  readonly openSocket?: (path: string, protocol: string, signal: AbortSignal) => Promise<MessageSocket>;
  /**
   * Enters raw mode, and reports the terminal size now and after each resize. Returns a function that leaves raw mode.
   */
  readonly takeOver?: (onSize: (columns: number, rows: number) => void) => () => void;
  /**
   * Forwards local ports to a pod. Resolves when the signal aborts, and rejects if the connection to the pod is lost.
   */
  readonly forwardPorts?: (
    pod: { readonly namespace: string; readonly name: string },
    ports: readonly PortPair[],
    listener: ForwardingListener,
    signal: AbortSignal,
    /** The addresses to listen on. Defaults to `localhost`. */
    addresses?: readonly string[],
  ) => Promise<void>;
  /** Runs a proxy to the API server until the signal aborts. */
  readonly serveApi?: (buildContext: ProxyOptions, signal: AbortSignal) => Promise<void>;
  /** Loads tar support on demand. */
  readonly archives?: () => Promise<Archives>;
  /** The URL of the server, for display. */
  readonly serverAddress?: string;
  readonly kubeconfig?: {
    /** The path of the file, for display. */
    readonly file: string;
    /** Whether --kubeconfig names it. */
    readonly isExplicit?: boolean;
    /** The value of --context. */
    readonly context?: string | undefined;
    read(): Promise<string>;
    /** Like `read`, but resolves paths that are relative to their kubeconfig. */
    readResolved?(): Promise<string>;
    /** Returns how the kubeconfig refers to a file that the user has named. */
    reference?(path: string): string;
    write(text: string): Promise<void>;
  };
}
