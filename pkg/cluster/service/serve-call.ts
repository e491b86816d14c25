/** The container's side of call-protocol.ts. */
import { createReadStream } from 'node:fs';
import { rm, stat } from 'node:fs/promises';
import { Readable, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { must } from '../../base/assert.ts';
import { errorMessage } from '../../base/errors.ts';
import { OptionError } from '../../base/option-error.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { Progress } from '../model/contracts/progress.ts';
import { type Caller, type CallEvent, type CallRequest, LineReader } from './call-protocol.ts';

export interface ServedCaller extends Caller {
  readonly signal: AbortSignal;
  readonly onInterrupt: (listener: () => void) => () => void;
}

export interface CallServer {
  /** Returns the methods, which report to this caller. */
  readonly methodsFor: (caller: ServedCaller) => object;
  /** A path for a file that is on its way to the caller. */
  readonly outgoingFile: string;
  /** Set for a TCP connection, which can lose the response if it is closed with unread data. */
  readonly drainsInput?: boolean;
}

function errorEvent(err: unknown): CallEvent {
  if (err instanceof OptionError) return { type: 'bad-option', text: err.advice };
  if (err instanceof ClusterError) return { type: 'error', code: err.code, text: err.message, fix: err.advice };
  const fix = "read the log of the cluster's container, and try again";
  return { type: 'error', code: 'command-failed', text: errorMessage(err), fix };
}

/** The latest listener gets each further line of the input. A caller that goes away aborts the signal. */
function watchInterruptions(reader: LineReader | undefined): Pick<ServedCaller, 'signal' | 'onInterrupt'> {
  const interruption = new AbortController();
  const abort = (): void => interruption.abort(new ClusterError('not-up', 'interrupted', 'run the command again'));
  const listeners = [abort];
  const watch = async (lines: LineReader): Promise<void> => {
    while ((await lines.line()) !== undefined) listeners.at(-1)?.();
    abort();
  };
  if (reader !== undefined) void watch(reader);
  return {
    signal: interruption.signal,
    onInterrupt: (listener) => {
      listeners.push(listener);
      return () => void listeners.splice(listeners.indexOf(listener), 1);
    },
  };
}

/** Serves one call, and leaves both streams open. */
export async function serveCall(input: Readable, output: Writable, server: CallServer): Promise<void> {
  // A step must not be left half done because the caller has gone.
  output.on('error', () => undefined);
  const send = (event: CallEvent): void => void output.write(`${JSON.stringify(event)}\n`);
  const reader = new LineReader(input);
  const line = await reader.line();
  if (line === undefined) return;
  const { method, params, isTerminal, hasBody = false, returnsFile = false } = JSON.parse(line) as CallRequest;
  const methods = server.methodsFor({
    progress: new Progress((text) => send({ type: 'progress', text }), undefined, isTerminal),
    print: (text) => send({ type: 'print', text }),
    ...watchInterruptions(hasBody ? undefined : reader),
  }) as Readonly<Record<string, (params: object, body?: Readable) => Promise<unknown>>>;

  const file = server.outgoingFile;
  try {
    const run = must(methods[method], 'the caller names a known method');
    const body = hasBody ? Readable.from(reader.rest(), { objectMode: false }) : undefined;
    const value = await run(returnsFile ? { ...params, file } : params, body);
    send({ type: 'result', value, fileBytes: returnsFile ? (await stat(file)).size : undefined });
    // The caller notices a file that is cut short.
    if (returnsFile) await pipeline(createReadStream(file), output, { end: false }).catch(() => undefined);
  } catch (err) {
    send(errorEvent(err));
  } finally {
    if (returnsFile) await rm(file, { force: true });
  }
  if (server.drainsInput === true) await reader.discardRest();
}
