/** The caller's side of call-protocol.ts. */
import { createWriteStream } from 'node:fs';
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { OptionError } from '../../base/option-error.ts';
import { onAbort } from '../../base/signals.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { reportFullDisk } from '../model/state/disk-full.ts';
import { replaceSavedFile } from '../saved-files/cluster-directory.ts';
import { type Caller, type CallEvent, type CallRequest, LineReader } from './call-protocol.ts';

export interface CallResponse extends Disposable {
  readonly output: Readable;
  /** Returns the error for an output that has ended too early. */
  explainEnd(): Promise<Error>;
}

/** Opens a connection for one call, and sends `input` through it. */
export type Connect = (input: Readable) => Promise<CallResponse>;

export interface Call {
  readonly method: string;
  readonly params: object;
  readonly body?: Readable | undefined;
  /** Receives the file that the method writes. */
  readonly file?: string | undefined;
}

/** Shows the events until the last one, and returns that. */
async function readEvents(reader: LineReader, caller: Caller | undefined): Promise<CallEvent | undefined> {
  for (let line = await reader.line(); line !== undefined; line = await reader.line()) {
    if (!line.startsWith('{')) continue;
    const event = JSON.parse(line) as CallEvent;
    if (event.type === 'progress') caller?.progress.write(event.text);
    else if (event.type === 'print') caller?.print(event.text);
    else return event;
  }
  return undefined;
}

function receiveFile(reader: LineReader, response: CallResponse, file: string, bytes?: number): Promise<void> {
  return replaceSavedFile(file, async (partial) => {
    const copy = createWriteStream(partial, { flags: 'wx', mode: 0o600, flush: true });
    await reportFullDisk(file, pipeline(reader.rest(), copy));
    if (copy.bytesWritten !== bytes) throw await response.explainEnd();
  });
}

function onInterruption({ onInterrupt, signal }: Partial<Caller>, listener: () => void): (() => void) | undefined {
  return onInterrupt?.(listener) ?? (signal && onAbort(signal, listener));
}

/** Returns the result of a method in a container, and throws the error that it reports. */
export async function sendCall(connect: Connect, call: Call, caller?: Caller): Promise<unknown> {
  const { method, params, body, file } = call;
  const isTerminal = caller?.progress.isTerminal === true;
  const request: CallRequest = {
    method,
    params,
    isTerminal,
    hasBody: body !== undefined,
    returnsFile: file !== undefined,
  };
  const input = new PassThrough();
  input.write(`${JSON.stringify(request)}\n`);
  // The receiver rejects a body that ends early.
  const endInput = (): void => {
    body?.unpipe(input);
    input.end();
  };
  body?.on('error', endInput).pipe(input);
  using response = await connect(input);
  const reader = new LineReader(response.output);
  const release = onInterruption(caller ?? {}, body === undefined ? () => input.write('\n') : endInput);
  const last = await readEvents(reader, caller).finally(release);
  endInput();

  if (last === undefined) throw await response.explainEnd();
  if (last.type === 'error') throw new ClusterError(last.code, last.text, last.fix);
  if (last.type !== 'result') throw new OptionError(last.text);
  if (file !== undefined) {
    const receive = (): Promise<void> => receiveFile(reader, response, file, last.fileBytes);
    await (caller?.progress.phase('file copied to the host', receive) ?? receive());
  }
  return last.value;
}
