import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough, Readable, Transform } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { formatAdvice } from '../../base/advice.ts';
import { OptionError } from '../../base/option-error.ts';
import { aborted } from '../../base/signals.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { Progress } from '../model/contracts/progress.ts';
import { type Connect, sendCall } from './send-call.ts';
import { serveCall, type ServedCaller } from './serve-call.ts';

const binary = Buffer.from(Array.from({ length: 300_000 }, (_, index) => index % 256));

function methodsFor({ progress, print, signal }: ServedCaller) {
  return {
    async greet({ name }: { name: string }) {
      progress.write('working\n');
      print(`hello ${name}`);
      return { length: name.length };
    },
    count: async (_: object, body: Readable) => (await buffer(body)).equals(binary),
    write: async ({ file }: { file: string }) => writeFileSync(file, binary),
    refuse: () => Promise.reject(new ClusterError('bad-file', 'no such image', 'load it')),
    reject: () => Promise.reject(new OptionError('bad name')),
    async wait() {
      print('waiting');
      await aborted(signal);
      signal.throwIfAborted();
    },
  };
}

/** The response arrives in pieces of this size, and is cut off after `bytesMax`. */
function connection({ pieceBytes = 7_001, bytesMax = Infinity } = {}): { connect: Connect; inside: string } {
  const inside = temporaryDirectory('inside-');
  const connect: Connect = async (input) => {
    let left = bytesMax;
    const response = new PassThrough();
    const output = new Transform({
      transform(chunk: Buffer, _encoding, done) {
        const kept = chunk.subarray(0, Math.min(left, chunk.length));
        left -= kept.length;
        for (let at = 0; at < kept.length; at += pieceBytes) this.push(kept.subarray(at, at + pieceBytes));
        done();
      },
    });
    const outgoingFile = path.join(inside, 'outgoing');
    void serveCall(input, response, { methodsFor, outgoingFile }).finally(() => response.end());
    return {
      output: response.pipe(output),
      explainEnd: async () => new Error('the container has stopped'),
      [Symbol.dispose]: () => undefined,
    };
  };
  return { connect, inside };
}

function recordingCaller(onPrint = (): void => undefined) {
  const lines: string[] = [];
  const progress = new Progress((text) => lines.push(formatAdvice(text)));
  const print = (text: Parameters<typeof formatAdvice>[0]): void => {
    lines.push(formatAdvice(text));
    onPrint();
  };
  return { lines, caller: { progress, print } };
}

test.each([1, 5, 10_000])('the output and the result arrive in pieces of %i bytes', async (pieceBytes) => {
  const { lines, caller } = recordingCaller();
  const call = { method: 'greet', params: { name: 'wörld\n' } };
  expect(await sendCall(connection({ pieceBytes }).connect, call, caller)).toEqual({ length: 6 });
  expect(lines).toEqual(['working\n', 'hello wörld\n']);
});

test('a body arrives whole', async () => {
  expect(await sendCall(connection().connect, { method: 'count', params: {}, body: Readable.from([binary]) })).toBe(
    true,
  );
});

test('an error keeps its class, code and fix', async () => {
  const { connect } = connection();
  const refusal = sendCall(connect, { method: 'refuse', params: {} });
  await expect(refusal).rejects.toMatchObject({ code: 'bad-file', message: 'no such image', fix: 'load it' });
  await expect(sendCall(connect, { method: 'reject', params: {} })).rejects.toBeInstanceOf(OptionError);
});

test("the caller's signal interrupts the method", async () => {
  const interruption = new AbortController();
  const { caller } = recordingCaller(() => interruption.abort());
  const call = sendCall(
    connection().connect,
    { method: 'wait', params: {} },
    { ...caller, signal: interruption.signal },
  );
  await expect(call).rejects.toThrow('interrupted');
});

test('a file is moved to the caller', async () => {
  const { connect, inside } = connection();
  const file = path.join(temporaryDirectory('outside-'), 'saved.tar');
  await sendCall(connect, { method: 'write', params: { file }, file });
  expect(readFileSync(file).equals(binary)).toBe(true);
  expect(readdirSync(inside)).toEqual([]);
});

test.each([10, 1_000])('a response that ends after %i bytes leaves the former file', async (bytesMax) => {
  const directory = temporaryDirectory('outside-');
  const file = path.join(directory, 'saved.tar');
  writeFileSync(file, 'former');
  const call = sendCall(connection({ bytesMax }).connect, { method: 'write', params: { file }, file });
  await expect(call).rejects.toThrow('the container has stopped');
  expect(readFileSync(file, 'utf8')).toBe('former');
  expect(readdirSync(directory)).toEqual(['saved.tar']);
});
