import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { afterIoTimeout, type Clock, type Timer } from '../../base/clock.ts';
import { messageBuffer } from '../../base/http/web-socket.ts';
import { parseJsonObject } from '../../base/json.ts';
import { PacedWriter } from '../../base/paced-writer.ts';
import { SpdyClient, type SpdyStream, type StreamEvents } from '../../transport/spdy/client.ts';
import {
  commandChannels,
  type CommandStatus,
  exitStatus,
  failureStatus,
  inputGraceMs,
  type Streams,
} from '../../transport/streaming/remote-streams.ts';
import type { Upgraded } from '../contracts/outgoing.ts';
import type { ExecOptions } from './pod-location.ts';
import { WebSocketSender, type WebSocketClient } from './web-socket-sender.ts';

/** The close code of a WebSocket that ended without a close frame. */
const abnormalClosure = 1006;
/** The Status of a failed command repeats its arguments, which can take a megabyte. */
const statusBytesMax = 4 * 1024 * 1024;
/**
 * containerd gives up on a command whose streams it has not accepted 30 seconds after the upgrade. It then still replies
 * to them, and leaves the connection open. Its time starts before ours, so this limit is shorter.
 */
const acceptMsMax = 25_000;
const notAccepted = `the container runtime has not responded within ${acceptMsMax / 1000} s; the node may be overloaded`;

interface Input {
  readonly stream: SpdyStream;
  readonly writer: PacedWriter;
}

/**
 * Connects a WebSocket client of `v5.channel.k8s.io` with a runtime's SPDY server. Each channel is one SPDY stream.
 * Runtimes serve all earlier versions themselves.
 */
export class CommandTranslator {
  /** Resolves when the connection to the node has closed. */
  readonly closed: Promise<void>;
  readonly #client: WebSocket;
  readonly #backendSocket: Duplex;
  readonly #spdy: SpdyClient;
  readonly #sender: WebSocketSender;
  readonly #inputs = new Map<number, Input>();
  readonly #acceptTimer: Timer;
  #unacceptedStreams = 0;
  #openOutputs = 0;
  #statusBytes = Buffer.alloc(0);
  #hasInput = false;
  #hasEnded = false;
  #graceTimer: Timer | undefined;

  constructor(connection: WebSocketClient, backend: Upgraded, streams: ExecOptions, clock: Clock) {
    const client = connection.webSocket;
    this.#client = client;
    this.#backendSocket = backend.socket;
    this.closed = new Promise((resolve) => backend.socket.once('close', () => resolve()));
    this.#acceptTimer = afterIoTimeout(clock, acceptMsMax, () => this.#end(failureStatus(notAccepted)));
    this.#spdy = new SpdyClient(backend.socket, backend.head, () => this.#end());
    this.#sender = new WebSocketSender(connection, this.#spdy);
    this.#openOutput('error');
    if (streams.stdin) this.#openInput('stdin');
    if (streams.stdout) this.#openOutput('stdout');
    if (streams.stderr && !streams.tty) this.#openOutput('stderr');
    if (streams.tty) this.#openInput('resize');
    this.#sender.send(readyMessage(streams));
    client.on('message', (message) => this.#receive(messageBuffer(message)));
    client.on('error', () => undefined);
    const mayExit = streams.command.length > 0 && !streams.tty;
    client.on('close', (code) => this.#continueWithoutClient(code !== abnormalClosure && mayExit, clock));
    client.resume();
  }

  #open(type: string, events: StreamEvents): SpdyStream {
    const onReply = (): void => {
      this.#unacceptedStreams--;
      if (this.#unacceptedStreams === 0) this.#acceptTimer.cancel();
    };
    this.#unacceptedStreams++;
    return this.#spdy.open({ streamtype: type }, { ...events, onReply });
  }

  #openInput(type: 'stdin' | 'resize'): void {
    const stream = this.#open(type, { onData: () => undefined, onEnd: () => undefined });
    const writer = new PacedWriter(this.#backendSocket, this.#client, (payload, done) => stream.write(payload, done));
    this.#inputs.set(commandChannels[type], { stream, writer });
  }

  #openOutput(type: 'stdout' | 'stderr' | 'error'): void {
    const onData = (payload: Buffer): void => {
      if (type !== 'error') {
        this.#sender.send(Buffer.concat([Buffer.of(commandChannels[type]), payload]));
      } else if (this.#statusBytes.length < statusBytesMax) {
        this.#statusBytes = Buffer.concat([this.#statusBytes, payload]);
      }
    };
    const onEnd = (): void => {
      this.#openOutputs--;
      if (this.#openOutputs === 0) this.#end();
    };
    this.#openOutputs++;
    this.#open(type, { onData, onEnd });
  }

  /** As upstream does, this ignores messages for a channel that is not open. */
  #receive(message: Buffer): void {
    if (message.length < 2) return;
    const channel = message.readUInt8(0);
    if (channel === commandChannels.close) {
      this.#endInput(message.readUInt8(1));
      return;
    }
    if (channel === commandChannels.stdin) this.#hasInput = true;
    this.#inputs.get(channel)?.writer.write(message.subarray(1));
  }

  #endInput(channel: number): void {
    this.#inputs.get(channel)?.stream.end();
    this.#inputs.delete(channel);
  }

  /**
   * containerd kills a command when its connection closes. As on upstream, a command therefore keeps the connection
   * after its client has closed normally. A terminal, an attached process, or a command whose client was cut off may
   * never exit, and only gets time to read its input.
   */
  #continueWithoutClient(waitsForExit: boolean, clock: Clock): void {
    if (this.#hasEnded) return;
    this.#endInput(commandChannels.stdin);
    if (waitsForExit) return;
    if (this.#hasInput) this.#graceTimer = clock.after(inputGraceMs, () => this.#spdy.close());
    else this.#spdy.close();
  }

  /** The Status follows all output, because some clients stop reading when they get it. */
  #end(failure?: CommandStatus): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#acceptTimer.cancel();
    this.#graceTimer?.cancel();
    this.#sender.send(statusMessage(failure ?? translatedStatus(this.#statusBytes.toString())));
    this.#sender.end();
    this.#spdy.close();
  }
}

/** Tells a client why its command could not be started, and closes the WebSocket. */
export function reportStartFailure(client: WebSocket, streams: Streams, reason: string): void {
  client.on('error', () => undefined);
  client.send(readyMessage(streams));
  client.send(statusMessage(failureStatus(reason)));
  client.resume();
  client.close(1000);
}

/** An empty message on the first output channel tells the client that the streams are open. */
function readyMessage({ stdout, stderr }: Streams): Buffer {
  if (stdout) return Buffer.of(commandChannels.stdout);
  return Buffer.of(stderr ? commandChannels.stderr : commandChannels.error);
}

function statusMessage(status: CommandStatus): Buffer {
  return Buffer.concat([Buffer.of(commandChannels.error), Buffer.from(JSON.stringify(status))]);
}

/** Upstream keeps only the exit code or the message of the runtime's Status. */
function translatedStatus(text: string): CommandStatus {
  const status = parseJsonObject(text) as CommandStatus | undefined;
  if (status === undefined) return failureStatus('the connection to the node closed before the command ended');
  if (status.status === 'Success') return exitStatus(0);
  const causes = status.details?.causes;
  const exitCode = Array.isArray(causes) ? Number(causes.find((cause) => cause?.reason === 'ExitCode')?.message) : 0;
  return exitCode > 0 ? exitStatus(exitCode) : failureStatus(status.message ?? text);
}
