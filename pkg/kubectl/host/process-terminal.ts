import { lstatSync, readdirSync, statSync } from 'node:fs';
import { readFile, realpath } from 'node:fs/promises';
import type { Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { failOnBrokenPipe } from '../../base/broken-pipe.ts';
import { compareUtf8 } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { drained } from '../../base/drained.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { attempt, errorMessage } from '../../base/errors.ts';
import { jsonText } from '../../base/json-text.ts';
import { untilAborted } from '../../base/signals.ts';
import { Failure } from '../failure.ts';
import { kubeconfigObject, kubeconfigText } from '../kubeconfig/kubeconfig.ts';
import type { ExtendedTerminal } from '../terminal.ts';
import type { LazyTransport } from './connection.ts';
import { editText, saveEditedCopy } from './editor.ts';
import type { KubeconfigFiles } from './kubeconfig-files.ts';
import { pluginFiles } from './plugins.ts';

export interface ProcessStreams {
  readonly stdin: Readable & { readonly isTTY?: boolean };
  readonly stdout: Writable & { readonly columns?: number };
  readonly stderr: Writable;
}

/** The maximum number of attempts to download a manifest. */
const attemptsMax = 3;

async function download(url: string): Promise<Uint8Array> {
  for (let tries = 1; ; tries++) {
    const reply = await fetch(url).catch((cause: unknown) => {
      if (tries < attemptsMax) return undefined;
      throw new Failure(
        `The connection to the server ${new URL(url).host} was refused - did you specify the right host or port?`,
        1,
        { cause },
      );
    });
    if (reply?.ok === true) return new Uint8Array(await reply.arrayBuffer());
    if (reply !== undefined && (reply.status < 500 || tries >= attemptsMax))
      throw new Failure(
        `error: unable to read URL ${JSON.stringify(url)}, server reported ${reply.status} ${reply.statusText}, status code=${reply.status}`,
      );
  }
}

function isDirectory(path: string): boolean {
  // Reading the path will report an error.
  return attempt(() => statSync(path).isDirectory()) ?? false;
}

function takeOver(onSize: (columns: number, rows: number) => void): () => void {
  const reportSize = (): void => onSize(process.stdout.columns, process.stdout.rows);
  process.stdin.setRawMode(true);
  process.stdout.on('resize', reportSize);
  reportSize();
  return () => {
    process.stdin.setRawMode(false);
    process.stdout.off('resize', reportSize);
  };
}

/** Returns a terminal that uses the streams, files and editor of this process. */
export function processTerminal(
  {
    transport,
    clock,
    namespace,
    context,
  }: {
    readonly transport: LazyTransport;
    readonly clock: Clock;
    readonly namespace: string;
    readonly context?: string | undefined;
  },
  files: KubeconfigFiles,
  { stdin, stdout, stderr }: ProcessStreams = process,
): ExtendedTerminal {
  const readBytes = (path: string): Promise<Uint8Array> =>
    path === '-' ? buffer(stdin) : /^https?:\/\//.test(path) ? download(path) : readFile(path);
  return {
    transport,
    clock,
    namespace,
    configureRequests: (settings) => transport.configure(settings),
    readBytes,
    readFile: async (path) => {
      const bytes = await readBytes(path);
      try {
        return decodeText(bytes);
      } catch (err) {
        throw new Failure(`error: ${path}: ${errorMessage(err)}`);
      }
    },
    environment: process.env,
    pluginFiles: () => pluginFiles(process.env['PATH'] ?? ''),
    realPath: realpath,
    isLink: async (path) => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true,
    keyPairProblem: async (certificate, key) =>
      (await import('../../base/crypto/key-pair.ts')).keyPairErrors(certificate, key)[0],
    out: (text) => void stdout.write(text),
    outBytes: (bytes) => void stdout.write(bytes),
    err: (text) => void stderr.write(text),
    drained: async (signal) => {
      for (const output of [stdout, stderr]) {
        if (output.writableNeedDrain) await untilAborted(drained(output), signal);
      }
    },
    input: stdin,
    ...(stdout.columns !== undefined && { columns: stdout.columns }),
    processId: process.pid,
    directory: process.cwd(),
    hasWindowsPaths: process.platform === 'win32',
    listDirectory: async (path) => (isDirectory(path) ? readdirSync(path).sort(compareUtf8) : undefined),
    edit: editText,
    keepText: saveEditedCopy,
    kubeconfig: {
      file: files.name,
      isExplicit: files.isExplicit,
      context,
      read: async () => jsonText(kubeconfigObject(files.readAsWritten())),
      readResolved: async () => kubeconfigText(files.read()),
      reference: (path) => files.reference(path),
      write: async (text) => files.write(text),
    },
    forwardPorts: async (...forwarding) => {
      const { forwardPorts } = await import('./port-forwarder.ts');
      await forwardPorts(transport, ...forwarding);
    },
    serveApi: async (buildContext, signal) => {
      const { serveApi } = await import('./proxy-server.ts');
      await serveApi(transport, buildContext, signal);
    },
    archives: async () => (await import('./archives.ts')).archives,
    openSocket: (path, protocol, signal) => {
      failOnBrokenPipe(stdout);
      return transport.openSocket(path, protocol, signal);
    },
    ...(transport.address !== undefined && { serverAddress: transport.address }),
    ...(stdin.isTTY === true && { takeOver }),
  };
}
