import { connect as connectPlain, isIP, type Socket } from 'node:net';
import { afterIoTimeout, type Clock, type Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { connectVerified } from '../../base/pki/verify-peer.ts';
import { GrpcConnection, type CallStream } from '../../transport/grpc/grpc-connection.ts';
import type { CallOutcome } from '../../transport/grpc/client-call.ts';
import { EtcdError, fromStatus } from './errors.ts';

export interface TlsOptions {
  /** The PEM CA bundle for the members' certificates. */
  readonly ca: Buffer;
  /** PEM of the client certificate and its key; absent when there is none. */
  readonly cert?: Buffer;
  readonly key?: Buffer;
}

export interface MemberCall {
  readonly path: string;
  readonly request: Buffer;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

export interface CallStreamListener {
  readonly message: (message: Buffer) => void;
  /** Called once, also after `cancel`. */
  readonly ended: (reason: string) => void;
}

/** How long a member may take to accept a connection. */
const connectTimeoutMs = 2_000;
/**
 * The TLS handshake timeout. It is generous because the handshake is CPU-bound, and later calls can use the connection.
 */
const handshakeTimeoutMs = 60_000;
/** The pause after a failed attempt to connect, in which calls fail at once. */
const reconnectPauseMs = 100;
/** The ping timeout for a connection that was silent for a whole call. */
const pingTimeoutMs = 5_000;
/** A stream that has been silent for a whole interval makes the client send a ping. */
const silenceMs = 5_000;

/**
 * Calls to one member over one lazily opened connection. Watches share it, so the response to a write and its watch
 * event usually arrive in the same read. It avoids grpc-js, whose layers cost more than the work that they carry.
 */
export class MemberCalls {
  readonly #url: URL;
  readonly #port: number;
  readonly #tls: TlsOptions | undefined;
  readonly #clock: Clock;
  #connection: GrpcConnection | undefined;
  /** Settled when the connection is open. */
  #opening: Promise<GrpcConnection> | undefined;
  /** The last failure to connect; -Infinity: none. */
  #failedAtMs = -Infinity;
  #respondedAtMs = 0;
  #closed = false;
  /** The connection that was last pinged. */
  #probed: GrpcConnection | undefined;
  #probeTimer: Timer | undefined;
  readonly #metadata: Readonly<Record<string, string>>;
  /** By default, a partitioned member rejects calls. Status calls must work on it anyway. */
  constructor(
    url: URL,
    port: number,
    tls: TlsOptions | undefined,
    clock: Clock,
    metadata: Readonly<Record<string, string>> = { hasleader: 'true' },
  ) {
    this.#metadata = metadata;
    this.#url = url;
    this.#port = port;
    this.#tls = tls;
    this.#clock = clock;
  }

  /** Resolves to the encoded response. Throws EtcdError, which is not ambiguous when the call was never sent. */
  async call(call: MemberCall): Promise<Buffer> {
    const connection = this.#connection ?? (await this.#open());
    const { signal } = call;
    if (signal?.aborted === true)
      throw new EtcdError('cancelled', 'the call was cancelled before it was sent', false, { cause: signal.reason });
    return this.#send(connection, call);
  }
  /**
   * Starts a bidirectional call, which ends if the member stops responding. Throws EtcdError if there is no connection.
   */
  async stream(path: string, listener: CallStreamListener): Promise<CallStream> {
    const connection = this.#connection ?? (await this.#open());
    if (connection !== this.#connection) throw this.#unreachable();
    let isSilent = false;
    const check = (): void => {
      if (isSilent) this.#probe(connection);
      // etcd closes a connection that pings more than once in five seconds.
      isSilent = !isSilent;
      timer = relaxed(this.#clock).after(silenceMs, check);
    };
    let timer = relaxed(this.#clock).after(silenceMs, check);
    return connection.startStream(path, {
      message: (message) => {
        isSilent = false;
        listener.message(message);
      },
      done: (outcome) => {
        timer.cancel();
        const isClean = outcome.kind === 'message' || (outcome.kind === 'status' && outcome.code === 0);
        listener.ended(isClean ? 'the member closed the stream' : errorOf(outcome).message);
      },
    });
  }
  close(): void {
    this.#closed = true;
    this.#probeTimer?.cancel();
    this.#connection?.destroy('the client was closed');
  }

  #send(connection: GrpcConnection, { path, request, timeoutMs, signal }: MemberCall): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const sentAtMs = this.#clock.monotonicMs();
      let late = false;
      const cancel = connection.call(path, request, (outcome) => {
        timer.cancel();
        signal?.removeEventListener('abort', cancel);
        if (outcome.kind === 'message') {
          this.#respondedAtMs = sentAtMs;
          resolve(outcome.message);
        } else if (late) reject(new EtcdError('timeout', `no response within ${Math.round(timeoutMs)} ms`, true));
        else if (signal?.aborted === true)
          reject(new EtcdError('cancelled', 'the call was cancelled', true, { cause: signal.reason }));
        else reject(errorOf(outcome));
      });
      const timer = afterIoTimeout(this.#clock, timeoutMs, () => {
        late = true;
        cancel();
        if (this.#respondedAtMs < sentAtMs) this.#probe(connection);
      });
      signal?.addEventListener('abort', cancel, { once: true });
    });
  }
  /** Closes the connection if the peer has silently disappeared. */
  #probe(connection: GrpcConnection): void {
    // Calls time out together, and etcd closes connections that ping often.
    if (this.#probed === connection) return;
    this.#probed = connection;
    let hasResponded = false;
    connection.ping(() => {
      hasResponded = true;
    });
    this.#probeTimer = afterIoTimeout(this.#clock, pingTimeoutMs, () => {
      this.#probed = undefined;
      if (!hasResponded) connection.destroy('the member does not respond');
    });
  }

  #open(): Promise<GrpcConnection> {
    const opening = (this.#opening ??= this.#connect().finally(() => {
      this.#opening = undefined;
    }));
    return new Promise((resolve, reject) => {
      const timer = afterIoTimeout(this.#clock, connectTimeoutMs, () => reject(this.#unreachable()));
      void opening.then(resolve, reject).finally(() => timer.cancel());
    });
  }
  #connect(): Promise<GrpcConnection> {
    return new Promise((resolve, reject) => {
      const fail = (reason: string): void => {
        this.#failedAtMs = this.#clock.monotonicMs();
        reject(new EtcdError('unavailable', `no connection to etcd at ${this.#url.origin}: ${reason}`, false));
      };
      if (this.#closed) return reject(new EtcdError('cancelled', 'the etcd client was closed', false));
      if (this.#clock.monotonicMs() - this.#failedAtMs < reconnectPauseMs) return reject(this.#unreachable());
      const secure = this.#url.protocol === 'https:';
      const socket = this.#dial(secure);
      const limit = (ms: number): Timer => afterIoTimeout(this.#clock, ms, () => socket.destroy());
      let timer = limit(connectTimeoutMs);
      if (secure)
        socket.once('connect', () => {
          timer.cancel();
          timer = limit(handshakeTimeoutMs);
        });
      socket.setNoDelay(true);
      const connection = new GrpcConnection(socket, {
        origin: { scheme: secure ? 'https' : 'http', authority: this.#url.host },
        metadata: this.#metadata,
        onEnd: (reason) => {
          timer.cancel();
          if (this.#connection === connection) this.#connection = undefined;
          fail(reason);
        },
      });
      socket.once(secure ? 'secureConnect' : 'connect', () => {
        timer.cancel();
        if (this.#closed) return connection.destroy('the client was closed');
        this.#connection = connection;
        resolve(connection);
      });
    });
  }
  #unreachable(): EtcdError {
    return new EtcdError('unavailable', `no connection to etcd at ${this.#url.origin}`, false);
  }
  #dial(secure: boolean): Socket {
    const host = this.#url.hostname.replace(/^\[|\]$/g, '');
    const port = this.#port;
    if (!secure) return connectPlain({ host, port });
    return connectVerified({
      host,
      port,
      ...this.#tls,
      // An IP address cannot be sent as server name; Node compares the certificate with the host then.
      ...(isIP(host) === 0 ? { servername: host } : {}),
      ALPNProtocols: ['h2'],
    });
  }
}

function errorOf(outcome: Exclude<CallOutcome, { readonly kind: 'message' }>): EtcdError {
  return outcome.kind === 'status'
    ? fromStatus(outcome.code, outcome.details)
    : new EtcdError('unavailable', outcome.reason, outcome.sent);
}
